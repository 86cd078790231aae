/** What an operator is told to do about a replica or a replay that differs from the acknowledged run. */
import { ADVICE } from '../../base/errors/advice.ts';
import { invalid, type ClusterError, type ErrorValue } from '../../base/errors/errors.ts';
import { capitalized } from '../../base/text/words.ts';
import { describeDifference, type ResultDifference } from './result-difference.ts';

const RESTART = 'Correct the code, and restart all replicas: stop them all cleanly before you start any.';
const RESTART_NODES =
  'Keep this process running, since it has no data folder and its end erases the state. ' +
  'Correct the code, stop all nodes, and only then start them.';

/** What follows the description of a divergence. `storage`: where the state outlives the process. */
export function adviseOnDivergence(storage: 'none' | 'folder' | 'sharedLog'): string {
  const section = 'For the usual causes and other ways out, see "Diverged replicas" in the guide operate.md.';
  return `${storage === 'none' ? RESTART_NODES : RESTART} ${section}`;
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

export function refuseReplay(difference: ResultDifference): ClusterError {
  return invalid(
    `The start is refused, since its replay of the log differs: ${describeDifference(difference)}. Nothing was saved. ` +
      'Start the former code as it was, and stop it cleanly. ' +
      `If the code is not deterministic, ${ADVICE.startUncompared}, which can lose or change results. ` +
      'See "A refused start" in the guide operate.md.',
    { reason: 'replayDiffers', method: 'apply', index: difference.index },
  );
}

export function isRefusedReplay(error: Pick<ErrorValue, 'details'> | null): boolean {
  return error?.details?.['reason'] === 'replayDiffers';
}
