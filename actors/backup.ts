/** The thread that replays the log of a stopped cluster, and writes the state to a file. */
import type { BackupConfig } from '../src/offline/back-up.js';
import type { ReplayActor } from '../src/offline/replay-thread.js';
import { writeBackup } from '../src/offline/write-backup.js';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.js';
import { serveReplay } from './replay.js';

export default function backup(task: ActorTask<ReplayActor<BackupConfig>>): Promise<ActorOutcome> {
  return serveReplay(task, async ({ config, createOwn, warn, onProgress }) =>
    writeBackup(config.dataDir, config.folder, { own: (await createOwn?.()) ?? null, warn, onProgress }),
  );
}
