/**
 * Why a store on a shared log has not saved the snapshot that a call asked for. It is no `ClusterError`, which would end
 * the store. Only the name and the message of an error reach the host, so its name is the code.
 */
import { ClusterError, isError, type ErrorValue } from '../errors/errors.js';

const CODES = ['StorageFailed', 'InvalidArgument'] as const;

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
