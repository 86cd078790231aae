/** What an operator is told to do about a replica or a replay that differs from the acknowledged run. */
import { invalid, type ClusterError, type ErrorValue } from '../../base/errors/errors.ts';
import { capitalized } from '../../base/text/words.ts';
import { describeDifference, type ResultDifference } from './result-difference.ts';

/**
 * What follows the description of a divergence. `storage`: where the state outlives the process. Without a sound
 * replica, no snapshot has the acknowledged state, so only the former code can compute it.
 */
export function adviseOnDivergence(storage: 'none' | 'folder' | 'sharedLog', hasSoundReplica = true): string {
  const repair = hasSoundReplica ? 'Correct the code' : 'If the code has changed, restore it';
  const step =
    storage === 'none'
      ? `Keep this process running: its end erases the state. ${repair}, stop all nodes, and only then start them.`
      : `${repair}, stop all replicas cleanly, and only then start them.`;
  return `${step} See "Diverged replicas" in the guide operate.md.`;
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
      'If nothing has changed, recompute the state, which can lose writes. ' +
      'See "A refused start" in the guide operate.md.',
    { reason: 'replayDiffers', method: 'apply', index: difference.index },
  );
}

export function isRefusedReplay(error: Pick<ErrorValue, 'details'> | null): boolean {
  return error?.details?.['reason'] === 'replayDiffers';
}
