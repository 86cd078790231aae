/** Replaces a backup file atomically, so that a failure leaves any earlier one intact. */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { ClusterError, invalid, isError } from '../errors/errors.js';
import { causeOf, codeOf } from '../errors/system-errors.js';
import { removeAll, renamePath, syncFolder } from '../platform/files.js';
import { absolutePath } from './absolute-path.js';

export interface WrittenFile<Report> {
  /** A complete and synced file. */
  readonly path: string;
  readonly report: Report;
}

/**
 * `write` gets an empty folder beside the target, which is always removed. Rejects with `InvalidArgument` if the target
 * is something other than a file, such as a device, and with `StorageFailed`.
 */
export async function replaceFile<Report>(
  file: string,
  write: (folder: string) => Promise<WrittenFile<Report>>,
): Promise<Report> {
  const target = absolutePath(file, 'file');
  let folder: string | undefined;
  try {
    if (fs.statSync(target, { throwIfNoEntry: false })?.isFile() === false)
      throw invalid(`${target} exists and is not a file, so it cannot be replaced.`);
    folder = fs.mkdtempSync(join(dirname(target), 'unfinished-snapshot-'));
    const { path, report } = await write(folder);
    renamePath(path, target);
    syncFolder(dirname(target));
    return report;
  } catch (error) {
    // Only the errors of the file system have this field.
    if (!isError(error) || !('syscall' in error)) throw error;
    const cause = codeOf(error) ?? String(error);
    throw new ClusterError('StorageFailed', `Could not write ${target}: ${causeOf(error)}.`, { file: target, cause });
  } finally {
    if (folder !== undefined) removeAll(folder);
  }
}
