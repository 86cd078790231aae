/**
 * Runs work on the folder of a node or a broker in a thread of its own, which ends with the work. A disk that stalls
 * then holds up neither the host's thread nor the work on another folder.
 */
import { ClusterError, toClusterError } from '../../base/errors/errors.ts';
import { MAX_DELAY_MS } from '../../consensus/client/start-options.ts';
import type { HeldLock } from '../../consensus/storage/lock-file.ts';
import type { Actor, ActorSystem } from '../../runtime/actor-system.ts';
import { endError } from '../../runtime/end-error.ts';
import type { FolderWorkActor, Outcome } from './cluster-actors.ts';

export type FolderSystem = Pick<ActorSystem<{ 'folder-work': FolderWorkActor }>, 'spawn'>;

const NAME = 'the work on the data folder';

/** Has no time limit. Closing the system ends the thread, which leaves the folder as a crash would. */
export async function inFolderThread<Result>(
  system: FolderSystem,
  lock: HeldLock,
  work: (thread: Actor<FolderWorkActor>) => Promise<Result>,
): Promise<Result> {
  const thread = system.spawn('folder-work', { name: NAME, config: lock, ports: {}, callTimeoutMs: MAX_DELAY_MS });
  try {
    return await work(thread);
  } catch (error) {
    throw error instanceof ClusterError && error.code === 'Stopped' ? endError(NAME, await thread.ended) : error;
  } finally {
    void thread.release();
  }
}

export function valueOf<Value>(outcome: Outcome<Value>): Value {
  if ('error' in outcome) throw toClusterError(outcome.error);
  return outcome.value;
}
