/** Names the method of a user's state machine that does not return, so that a timeout is not blamed on the engine. */
import type { Stall } from '../consensus/state-machine/stall-detector.ts';
import { ClusterError } from '../base/errors/errors.ts';

/** The `details` of a start that a stall has ended. */
export interface NamedStall extends Stall {
  /** Only for `apply` of a definition. */
  readonly command?: string | null;
}

/** Says where by `node` if that is given, and otherwise by the log index. */
export function describeStall(
  { method, index, command = null, node }: NamedStall & { readonly node?: number },
  remedy = 'Check it for an endless loop or slow work.',
): string {
  const what = command === null ? `${method}()` : `command "${command}"`;
  const inLog = method === 'apply' ? ` at log index ${index}` : '';
  return `The state machine's ${what} has not returned${node === undefined ? inLog : ` on node ${node}`}. ${remedy}`;
}

/** Adds the stall to the error of a start. The stalled thread cannot respond, so `readCommand` asks the log. */
export async function withStall(
  { code, message, details }: ClusterError,
  stall: Stall,
  readCommand: () => Promise<string | null>,
): Promise<ClusterError> {
  const named = { ...stall, command: stall.method === 'apply' ? await readCommand().catch(() => null) : null };
  return new ClusterError(code, `${describeStall(named)} ${message}`, { ...details, reason: 'stalled', ...named });
}
