/** The thread that replays the source of a migration between a data folder and etcd. */
import { readSource, type SourceConfig } from '../src/etcd/migration/read-source.js';
import type { ReplayActor } from '../src/offline/replay-thread.js';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.js';
import { serveReplay } from './replay.js';

export default function migration(task: ActorTask<ReplayActor<SourceConfig>>): Promise<ActorOutcome> {
  return serveReplay(task, ({ config, createOwn, warn }) => readSource(config, createOwn, warn));
}
