/** The thread that replays the log of a stopped cluster, and writes the state to a file. */
import type { BackupConfig } from '../src/offline/back-up.ts';
import type { ReplayActor } from '../src/offline/replay-thread.ts';
import { writeBackup } from '../src/offline/write-backup.ts';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.ts';
import { serveReplay } from './replay.ts';

export default function backup(task: ActorTask<ReplayActor<BackupConfig>>): Promise<ActorOutcome> {
  return serveReplay(task, async ({ config, createOwn, warn, onProgress }) =>
    writeBackup(config.dataDir, config.folder, { own: (await createOwn?.()) ?? null, warn, onProgress }),
  );
}
