/**
 * Backs up the present state of a data folder, which it only reads. The log is replayed in a thread, as on a node, so
 * the caller can show progress, and can end even a command that never returns.
 */
import { MessageChannel } from 'node:worker_threads';
import { ClusterError } from '../base/errors/errors.js';
import { createActorSystem } from '../runtime/actor-system.js';
import { endError } from '../runtime/end-error.js';
import { replaceFile, type WrittenFile } from './replace-file.js';
import type { BackupReport } from './write-backup.js';

export interface BackupSource {
  readonly dataDir: string;
  /** The URL of the user's module, and the name that ties data to it. Null for the metadata. */
  readonly stateMachine: { readonly module: string; readonly name: string } | null;
}

export interface BackupOptions {
  readonly signal: AbortSignal;
  /** The replay has applied the log up to `index`. */
  readonly onProgress: (index: number, lastIndex: number) => void;
}

export interface BackupActor {
  config: BackupSource & { readonly folder: string };
  ports: 'host';
  control: object;
}

/** Warnings share the port with the result, so that none arrives after it. */
export type BackupMessage =
  | { readonly kind: 'progress'; readonly index: number; readonly lastIndex: number }
  | { readonly kind: 'warning'; readonly cause: string; readonly message: string }
  | ({ readonly kind: 'written' } & WrittenFile<BackupReport>);

const NAME = 'the backup';

/** Has no time limit. Rejects like `readMetadata` and `replaceFile`, and with `Aborted`. */
export function backUp(source: BackupSource, file: string, options: BackupOptions): Promise<BackupReport> {
  return replaceFile(file, (folder) => writeInThread({ ...source, folder }, options));
}

async function writeInThread(
  config: BackupActor['config'],
  { signal, onProgress }: BackupOptions,
): Promise<WrittenFile<BackupReport>> {
  const system = createActorSystem<{ backup: BackupActor }>(null);
  const { port1: messages, port2: host } = new MessageChannel();
  const runsUserModule = config.stateMachine !== null;
  // The actor has no control methods, so no call can time out.
  const actor = system.spawn('backup', { name: NAME, config, ports: { host }, runsUserModule, callTimeoutMs: 0 });
  const kill = (): void => void actor.kill();
  let written: WrittenFile<BackupReport> | undefined;
  messages.on('message', (message: BackupMessage) => {
    if (message.kind === 'progress') onProgress(message.index, message.lastIndex);
    else if (message.kind === 'warning') system.warnOnce(message.cause, message.message);
    else {
      written = message;
      kill();
    }
  });
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();
  const end = await actor.ended;
  signal.removeEventListener('abort', kill);
  if (signal.aborted) throw new ClusterError('Aborted', 'The backup was aborted.');
  if (written === undefined) throw endError(NAME, end);
  return written;
}
