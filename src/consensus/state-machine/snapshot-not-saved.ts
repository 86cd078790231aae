/** How a store tells its host, and the host its user, that a snapshot was not saved. */
import { ClusterError, isError, type ErrorValue } from '../../base/errors/errors.ts';
import { refuseDiverged } from './divergence-advice.ts';
import { describeDifference, type ResultDifference } from './result-difference.ts';

/** The cause of the one warning for all snapshots that fail after a write or at a stop. */
export const FAILED_SNAPSHOT = 'failed snapshot';

const CODES = ['StorageFailed', 'InvalidArgument'] as const;

/**
 * Ends a call for a snapshot. It is no `ClusterError`, which would end the store. Only the name and the
 * message of an error reach the host, so its name is the code.
 */
export class SnapshotNotSaved extends Error {
  constructor({ code, message }: ErrorValue) {
    super(message);
    this.name = code;
  }
}

/** In the host. Other errors stay as they are. */
export function reviveSnapshotError(error: unknown): unknown {
  const code = CODES.find((each) => isError(error) && error.name === each);
  return code === undefined ? error : new ClusterError(code, (error as Error).message);
}

export function refuseSnapshot(difference: ResultDifference, advice: string): ClusterError {
  const description = `no snapshot was saved, since this replica has diverged: ${describeDifference(difference)}`;
  return refuseDiverged(description, difference, advice);
}
