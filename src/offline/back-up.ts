/** Backs up the present state of a data folder, which it only reads. */
import { replaceFile, type WrittenFile } from './replace-file.ts';
import { replayInThread, type ReplayConfig, type ReplayThreadOptions } from './replay-thread.ts';
import type { BackupReport } from './write-backup.ts';

export interface BackupSource extends ReplayConfig {
  readonly dataDir: string;
}

export interface BackupConfig extends BackupSource {
  readonly folder: string;
}

/** Has no time limit. Rejects like `readMetadata` and `replaceFile`, and with `Aborted`. */
export function backUp(source: BackupSource, file: string, options: ReplayThreadOptions): Promise<BackupReport> {
  return replaceFile(file, (folder) => {
    const config: BackupConfig = { ...source, folder };
    return replayInThread<WrittenFile<BackupReport>>('backup', config, options);
  });
}
