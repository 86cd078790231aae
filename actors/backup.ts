/** The thread that replays the log of a stopped cluster for a backup. The host ends it once it has the result. */
import { loadUserMachine } from '../src/consensus/state-machine/load-user-machine.js';
import type { BackupActor, BackupMessage } from '../src/offline/back-up.js';
import { writeBackup } from '../src/offline/write-backup.js';
import { serveActor } from '../src/runtime/serve.js';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.js';
import { importUserModule } from '../src/runtime/user-module.js';

const PROGRESS_INTERVAL_MS = 100;

export default function backup(task: ActorTask<BackupActor>): Promise<ActorOutcome> {
  return serveActor(task, async (context) => {
    const { dataDir, stateMachine, folder } = context.config;
    const post = (message: BackupMessage): void => context.port('host').postMessage(message);
    const warn = (cause: string, message: string): void => post({ kind: 'warning', cause, message });
    let nextProgressAt = 0;
    const onProgress = (index: number, lastIndex: number): void => {
      if (index < lastIndex && performance.now() < nextProgressAt) return;
      nextProgressAt = performance.now() + PROGRESS_INTERVAL_MS;
      post({ kind: 'progress', index, lastIndex });
    };
    const own = stateMachine && {
      name: stateMachine.name,
      machine: await loadUserMachine(stateMachine.module, importUserModule(stateMachine.module)),
    };
    own?.machine.definition?.warnWith(warn);
    post({ kind: 'written', ...(await writeBackup(dataDir, folder, { own, warn, onProgress })) });
    return { stop: () => undefined };
  });
}
