/** The thread that makes, fills or deletes the folder of a node or a broker, so that the host waits for no disk. */
import { ClusterError, toErrorValue } from '../src/base/errors/errors.ts';
import type { FolderWorkActor, Outcome } from '../src/cluster/hosts/cluster-actors.ts';
import { NodeFolders, type ClusterPlace } from '../src/consensus/storage/node-folders.ts';
import { createNodeDisk } from '../src/consensus/storage/node-disk.ts';
import { wipeLogs } from '../src/kafka/broker/log/checkpoints.ts';
import { serveActor } from '../src/runtime/serve.ts';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.ts';

export default function folderWork(task: ActorTask<FolderWorkActor>): Promise<ActorOutcome> {
  return serveActor(task, ({ config: lock, warn }) => {
    const disk = createNodeDisk({ lock });
    const foldersIn = (place: ClusterPlace): NodeFolders => new NodeFolders(disk, place, warn);
    return {
      prepareNode: (place, request) => attempt(() => foldersIn(place).prepare(request)),
      removeNode: (place, id) => attempt(() => foldersIn(place).remove(id)),
      removeLeftover: (place, id) => attempt(() => foldersIn(place).removeLeftover(id)),
      wipeBroker: (folder) => attempt(() => wipeLogs(disk, folder)),
      stop: () => undefined,
    };
  });
}

function attempt<Value>(work: () => Value): Outcome<Value> {
  try {
    return { value: work() };
  } catch (error) {
    if (error instanceof ClusterError) return { error: toErrorValue(error) };
    throw error;
  }
}
