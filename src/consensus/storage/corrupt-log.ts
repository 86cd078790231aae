/** The one error for files that no longer hold what was once safely stored in them. */
import { ClusterError } from '../../base/errors/errors.ts';
import { asSentence } from '../../base/text/words.ts';

/** `details`: file, offset (bytes from the file's start), reason. */
export function corruptLog(file: string, offset: number, reason: string): ClusterError {
  return new ClusterError('CorruptLog', `${file} is damaged at offset ${offset}: ${asSentence(reason)}`, {
    file,
    offset,
    reason,
  });
}
