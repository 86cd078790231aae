/** The one error for files that no longer hold what was once safely stored in them. */
import { ClusterError } from '../../errors/errors.js';

/** `details`: file, offset (bytes from the file's start), reason. */
export function corruptLog(file: string, offset: number, reason: string): ClusterError {
  return new ClusterError('CorruptLog', `${file} is damaged at offset ${offset}: ${reason}.`, { file, offset, reason });
}
