/**
 * Gives a node that is about to start the newest snapshot of the other nodes, so that it replays no entry that one of
 * them has saved. A snapshot covers only committed entries, so this equals the leader's InstallSnapshot: the log is
 * kept if it contains the snapshot's last entry, and is reset otherwise (`openLogFiles`).
 */
import { ClusterError } from '../../base/errors/errors.ts';
import type { Configuration, SnapshotDescription } from '../raft/messages.ts';
import type { Disk } from './disk.ts';
import { createSnapshotWriter, newestSnapshot, readSnapshotContent, type FoundSnapshot } from './snapshot-files.ts';
import type { StorageIdentity } from './storage.ts';

export interface SnapshotFolder {
  readonly disk: Disk;
  readonly folder: string;
}

export interface AdoptingNode extends SnapshotFolder {
  readonly identity: StorageIdentity;
  /** Its own snapshot may be wrong, so it also takes one at an equal index. */
  readonly isDiverged?: boolean | undefined;
}

export interface AdoptedSnapshot {
  readonly description: SnapshotDescription;
  readonly bytes: Uint8Array;
}

/**
 * Returns null if no other node has a newer snapshot that is intact. `bootstrap`: the configuration in force before the
 * first entry. Throws `CorruptLog` and `StorageFailed` only for the node's own folder.
 */
export function adoptNewestSnapshot(
  { disk, folder, identity, isDiverged }: AdoptingNode,
  others: readonly SnapshotFolder[],
  bootstrap: Configuration,
): AdoptedSnapshot | null {
  const ownIndex = newestSnapshot(disk, folder, identity)?.description.index ?? 0;
  const leastIndex = isDiverged === true ? ownIndex : ownIndex + 1;
  const newer = others
    .flatMap((other) => findSnapshot(other) ?? [])
    .filter((found) => found.identity.clusterId === identity.clusterId && found.description.index >= leastIndex)
    .sort((one, other) => other.description.index - one.description.index);
  for (const found of newer) {
    const bytes = unlessUnreadable(() => readSnapshotContent(found.disk, found.path));
    if (bytes === null) continue;
    // A node that joined later does not know the first configuration.
    const isKnown = found.description.configuration.voters.length > 0;
    const description = isKnown ? found.description : { ...found.description, configuration: bootstrap };
    const writer = createSnapshotWriter(disk, folder, { identity, description });
    try {
      writer.write(bytes);
      writer.finish();
    } catch (error) {
      writer.abandon();
      throw error;
    }
    return { description, bytes };
  }
  return null;
}

function findSnapshot({ disk, folder }: SnapshotFolder): (FoundSnapshot & { readonly disk: Disk }) | null {
  const found = unlessUnreadable(() => newestSnapshot(disk, folder, null));
  return found === null ? null : { ...found, disk };
}

/** The other node reports its own damage. It may also be running, and have replaced the file. */
function unlessUnreadable<Result>(read: () => Result): Result | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof ClusterError) return null;
    throw error;
  }
}
