/**
 * One gate in a process of its own, started by `main.ts`. The address of its module and its options are arguments, and
 * its output is sent as messages. A gate that throws is reported as one that did not run.
 */
import { killTestProcesses } from '../support/runner/test-process.ts';
import type { Gate, GateRow, Size } from './gate.ts';

/** Messages from the process. `rows` is the last one. */
export type GateMessage =
  | { readonly kind: 'progress' | 'tell' | 'broken'; readonly line: string }
  | { readonly kind: 'rows'; readonly rows: readonly GateRow[] };

/** Resolves once this message, and so all before it, has left the process. */
function say(message: GateMessage): Promise<void> {
  return new Promise((resolve) => process.send?.(message, undefined, undefined, () => resolve()));
}

// Test processes have their own process groups, so they would outlive the gate.
process.once('SIGTERM', () => {
  killTestProcesses();
  process.exit(143);
});

const [, , address = '', size] = process.argv;
try {
  const { gate } = (await import(address)) as { readonly gate: Gate };
  const rows = await gate({
    size: size as Size,
    progress: (line) => void say({ kind: 'progress', line }),
    tell: (line) => void say({ kind: 'tell', line }),
  });
  await say({ kind: 'rows', rows });
} catch (error) {
  await say({ kind: 'broken', line: error instanceof Error ? (error.stack ?? error.message) : String(error) });
}
process.disconnect?.();
