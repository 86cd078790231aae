/** What an operator is told to do about a replica or a replay that differs from the acknowledged run. */
import { invalid, type ClusterError, type ErrorValue } from '../../base/errors/errors.ts';
import { capitalized } from '../../base/text/words.ts';
import { describeDifference, type ResultDifference } from './result-difference.ts';

const RESTART = 'Correct the code, stop all replicas cleanly, and only then start them.';
const RESTART_NODES =
  'Keep this process running: its end erases the state. Correct the code, stop all nodes, and only then start them.';

/** What follows the description of a divergence. `storage`: where the state outlives the process. */
export function adviseOnDivergence(storage: 'none' | 'folder' | 'sharedLog'): string {
  return `${storage === 'none' ? RESTART_NODES : RESTART} See "Diverged replicas" in the guide operate.md.`;
}

/** For a process on etcd that has diverged while it ran. It knows nothing of the others. */
export function describeDivergedProcess(difference: ResultDifference): string {
  return `this process has diverged, and refuses calls: ${describeDifference(difference)}`;
}

/** `description`: what has diverged. The status also names the sound replicas. */
export function refuseDiverged(description: string, { index }: ResultDifference, advice: string): ClusterError {
  return invalid(`${capitalized(description)}. ${advice}`, { reason: 'diverged', index });
}

export function refuseReplay(difference: ResultDifference): ClusterError {
  return invalid(
    `The start is refused, since its replay of the log differs: ${describeDifference(difference)}. ` +
      'Start the former code in its former environment, and stop it cleanly. ' +
      'If nothing has changed, recompute the state, which can lose results. ' +
      'See "A refused start" in the guide operate.md.',
    { reason: 'replayDiffers', method: 'apply', index: difference.index },
  );
}

export function isRefusedReplay(error: Pick<ErrorValue, 'details'> | null): boolean {
  return error?.details?.['reason'] === 'replayDiffers';
}
