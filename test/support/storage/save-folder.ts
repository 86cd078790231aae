/** Backs up a stopped folder in this thread, as `conclave snapshot save --data` does in another. */
import { replaceFile } from '../../../src/offline/replace-file.ts';
import type { ReplayOptions } from '../../../src/offline/stored-state.ts';
import { writeBackup } from '../../../src/offline/write-backup.ts';

export function saveFolder(dataDir: string, file: string, options: ReplayOptions = {}) {
  return replaceFile(file, (folder) => writeBackup(dataDir, folder, options));
}
