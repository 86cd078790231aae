/** The thread that replays the source of a migration between a data folder and etcd. */
import { readSource, type SourceConfig } from '../src/etcd/migration/read-source.ts';
import type { ReplayActor } from '../src/offline/replay-thread.ts';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.ts';
import { serveReplay } from './replay.ts';

export default function migration(task: ActorTask<ReplayActor<SourceConfig>>): Promise<ActorOutcome> {
  return serveReplay(task, ({ config, createOwn, warn }) => readSource(config, createOwn, warn));
}
