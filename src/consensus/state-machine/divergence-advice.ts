/** What an operator is told to do about a replica or a replay that differs from the acknowledged run. */
import { ADVICE } from '../../base/errors/advice.ts';
import { invalid, type ClusterError, type ErrorValue } from '../../base/errors/errors.ts';
import { capitalized } from '../../base/text/words.ts';
import { describeDifference, type ResultDifference } from './result-difference.ts';

const CAUSES =
  "The usual causes are a library that makes ids, a module's variable or cache, a state() that differs, and another time zone or version of Node or of a library.";
const RESTART = 'Correct the code, and restart all replicas: stop them all cleanly before you start any.';
const RESTART_NODES =
  'Keep this process running, since it has no data folder and its end erases the state. ' +
  'Correct the code, stop all nodes, and only then start them.';
const FORCE =
  'Only if wrong code has acknowledged that entry, and this process has the right state: ' +
  `stop all others, and run ${ADVICE.forceMethod} here. That discards results that callers have seen.`;

/** What follows the description of a divergence. `storage`: where the state outlives the process. */
export function adviseOnDivergence(storage: 'none' | 'folder' | 'sharedLog'): string {
  const advice = `${CAUSES} ${storage === 'none' ? RESTART_NODES : RESTART} ${ADVICE.compareResults}`;
  return storage === 'sharedLog' ? `${advice} ${FORCE}` : advice;
}

/** For a process on etcd that has diverged while it ran. It knows nothing of the others. */
export function describeDivergedProcess(difference: ResultDifference): string {
  const sound = 'the sound replicas are the processes that are still ready';
  return `this process has diverged, and refuses calls: ${describeDifference(difference)}; ${sound}`;
}

/** `description`: what has diverged, as in the status. */
export function refuseDiverged(description: string, { index }: ResultDifference, advice: string): ClusterError {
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
