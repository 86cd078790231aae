/** What a node finds on its disk when it starts, and where it writes from then on. */
import type { Configuration } from '../raft/messages.ts';
import type { Disk } from './disk.ts';
import { openLogFiles } from './log-files.ts';
import { newestSnapshotIndex, verifiedSnapshot } from './snapshot-files.ts';
import type { LogStorage, NodeFiles, NodeMemory, OpenedStorage } from './storage.ts';

type Disks = Readonly<Record<keyof NodeMemory, Disk>>;

/** `bootstrap`: the configuration in force before the first entry. Throws `CorruptLog` and `StorageFailed`. */
export function openStorage(
  disks: Disks,
  { folder, identity, durability }: Omit<NodeFiles, 'memory' | 'lock'>,
  bootstrap: Configuration,
): OpenedStorage {
  // The metadata-store owns the snapshot's content. But a node that has lost what it acknowledged must not vote.
  const newest = verifiedSnapshot(disks.snapshots, folder, identity);
  const snapshot = newest?.description ?? { index: 0, term: 0, configuration: bootstrap };
  const opened = openLogFiles({ disk: disks.log, folder, identity, durability }, snapshot);
  return durability === 'memory' ? { ...opened, storage: keptFromSnapshot(opened.storage, disks, folder) } : opened;
}

/**
 * Limits log compaction to the stored snapshot, since the state machine's latest snapshot may exist only in its own
 * thread.
 */
function keptFromSnapshot(storage: LogStorage, { snapshots }: Disks, folder: string): LogStorage {
  return {
    persist(persist) {
      storage.persist(persist);
    },
    compact(firstIndex) {
      storage.compact(Math.min(firstIndex, newestSnapshotIndex(snapshots, folder) + 1));
    },
    close() {
      storage.close();
    },
  };
}
