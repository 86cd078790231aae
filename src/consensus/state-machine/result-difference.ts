/** An entry whose result or writes differ from the acknowledged ones, and the words for it. */
import { ADVICE } from '../../base/errors/advice.ts';
import { invalid, type ClusterError, type ErrorValue } from '../../base/errors/errors.ts';
import { capitalized } from '../../base/text/words.ts';

/** The first entry of a replica, or of a replay, whose result or writes differ from the acknowledged ones. */
export interface ResultDifference {
  readonly index: number;
  /** Null for a state machine with bytes, for a difference of whole states, and if the entry is no longer known. */
  readonly command: string | null;
  /** Only if `verify()` has found it: the place in the state, such as `state.codes.ann`. It may have begun earlier. */
  readonly path?: string;
}

/** What follows the description of a divergence, on both engines. */
export const DIVERGENCE_ADVICE =
  "The usual causes are a library that makes ids, a module's variable or cache, and another version of a library or of Node. " +
  `Correct the code, and restart all replicas: stop them all cleanly before you start any. ${ADVICE.compareResults}`;

/** For the reasons of a status on either engine. Undefined unless a replica has diverged. */
export function adviseOnDivergence(reasons: readonly { readonly reason: string }[]): string | undefined {
  return reasons.some(({ reason }) => reason === 'diverged' || reason === 'divergedNodes')
    ? DIVERGENCE_ADVICE
    : undefined;
}

export function describeDifference({ index, command, path }: ResultDifference): string {
  if (path !== undefined) return `${path} differs from the leader's at log index ${index}`;
  const name = command === 'migrate' ? 'migrate()' : `the command "${command}"`;
  return `${command === null ? 'the entry' : name} at log index ${index} has another result or other writes than where it was acknowledged`;
}

/** For a process on etcd that has diverged while it ran. It knows nothing of the others. */
export function describeDivergedProcess(difference: ResultDifference): string {
  const sound = 'the sound replicas are the processes that are still ready';
  return `this process has diverged, and refuses calls: ${describeDifference(difference)}; ${sound}`;
}

/** The advice on etcd, with its override. */
export const ETCD_DIVERGENCE_ADVICE =
  `${DIVERGENCE_ADVICE} Only if wrong code has acknowledged that entry, and this process has the right state: ` +
  `stop all others, and run ${ADVICE.forceMethod} here. That discards results that callers have seen.`;

/** `description`: what has diverged, as in the status. */
export function refuseDiverged(
  description: string,
  { index }: ResultDifference,
  advice = DIVERGENCE_ADVICE,
): ClusterError {
  return invalid(`${capitalized(description)}. ${advice}`, { reason: 'diverged', index });
}

export function refuseReplay(difference: ResultDifference, source: 'folder' | 'etcd'): ClusterError {
  const save = source === 'folder' ? 'send a command' : `run ${ADVICE.forceMethod} while no other process runs`;
  return invalid(
    `The start is refused, since its replay of the log differs: ${describeDifference(difference)}. Nothing was saved. ` +
      'If the code, a library or the environment has changed, such as the time zone, keep the acknowledged state: start the former code as it was, and stop it cleanly. ' +
      `If this error returns afterwards, start the former code again, ${save}, and then stop it. ` +
      "If nothing has changed, the code is not deterministic, as with a library that makes ids or a module's variable, and no start may be able to repeat that run. " +
      `To go on without the acknowledged state, correct the code, ${ADVICE.startUncompared}, ${save}, and stop cleanly. ` +
      `That recomputes the state from the log, which can lose or change acknowledged results, so first copy the ${source === 'folder' ? 'data folder' : 'data of etcd'}.`,
    { reason: 'replayDiffers', method: 'apply', index: difference.index },
  );
}

export function isRefusedReplay(error: Pick<ErrorValue, 'details'> | null): boolean {
  return error?.details?.['reason'] === 'replayDiffers';
}
