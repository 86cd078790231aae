/** Starts one gate as a process, under a watchdog, and forwards its messages. */
import { fork, type ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { pause, within } from '../support/runtime/pause.ts';
import { inTypeScript } from '../support/runner/test-process.ts';
import type { GateMessage } from './gate-process.ts';
import type { GateOptions, GateRow } from './gate.ts';

export interface GateRun extends GateOptions {
  /** The name in its file name, `NAME-gate.ts`. */
  readonly name: string;
  /** The gate is ended after this time. */
  readonly limitMs: number;
}

/** The time that a gate gets to end its test processes. A gate that is busy in its main thread has none. */
const GRACE_MS = 2_000;

const live = new Set<ChildProcess>();

/** Ends every running gate, with all processes that it started. */
export async function stopGates(): Promise<void> {
  await Promise.all([...live].map(stop));
}

async function stop(child: ChildProcess): Promise<void> {
  signalGroup(child, 'SIGTERM');
  await pause(GRACE_MS);
  signalGroup(child, 'SIGKILL');
}

/** Returns the gate's rows. If it ended without any, returns a single one with the reason. */
export async function runGate({ name, limitMs, size, progress, tell }: GateRun): Promise<readonly GateRow[]> {
  const program = fileURLToPath(new URL('gate-process.ts', import.meta.url));
  const gate = new URL(`${name}-gate.ts`, import.meta.url).href;
  // The gate has its own process group, so that everything it starts ends with it. Its own output is not part of the
  // table.
  const child = fork(program, [gate, size], {
    detached: true,
    // With source maps, no thread of a cluster would use the code cache.
    execArgv: [],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  live.add(child);
  const rows: GateRow[] = [];
  let problem = `ended within ${limitMs / 60_000} minutes without a result`;
  child.on('message', (message: GateMessage) => {
    if (message.kind === 'rows') rows.push(...message.rows);
    else if (message.kind === 'progress') progress(message.line);
    else tell(inTypeScript(message.line));
    if (message.kind === 'broken') problem = message.line.split('\n')[0] ?? '';
  });
  const closed = new Promise((resolve) => {
    child.on('error', resolve).on('close', resolve);
  });
  await within(closed, limitMs, 'late');
  // Without rows, the gate hangs or has crashed, and a test runner that it started may still run.
  if (rows.length === 0) await stop(child);
  else signalGroup(child, 'SIGKILL');
  live.delete(child);
  if (rows.length > 0) return rows;
  return [{ gate: name, goal: 'runs to its end', reached: problem, anchor: '', passed: false }];
}

function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch {
    // the group has ended already
  }
}
