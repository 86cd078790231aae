/** The snapshots of one node in its folder: only the newest, and the previous one while a new one is being written. */
import { must } from '../../base/errors/assert.ts';
import type { SnapshotDescription, SnapshotRead } from '../raft/messages.ts';
import { diskFailure, type Disk } from './disk.ts';
import { leavesReserve, RESERVED_BYTES, roomIn } from './log-reserve.ts';
import {
  createSnapshotWriter,
  newestSnapshot,
  openSnapshotFile,
  readSnapshotContent,
  snapshotPath,
  type FoundSnapshot,
  type SnapshotFile,
} from './snapshot-files.ts';
import type { NewSnapshot, SnapshotPart, SnapshotStore } from './snapshot-store.ts';
import type { StorageIdentity } from './storage.ts';

export interface OpenedSnapshots {
  readonly store: SnapshotStore;
  readonly newest: {
    readonly path: string;
    readonly description: SnapshotDescription;
    readonly content: Uint8Array;
  } | null;
}

/** Throws `CorruptLog` and `StorageFailed`, and so do all methods of the returned store. */
export function openFileSnapshots(disk: Disk, folder: string, identity: StorageIdentity): OpenedSnapshots {
  const newest = newestSnapshot(disk, folder, identity);
  const store = createStore(disk, folder, identity, newest);
  return { store, newest: newest === null ? null : { ...newest, content: readSnapshotContent(disk, newest.path) } };
}

function createStore(
  disk: Disk,
  folder: string,
  identity: StorageIdentity,
  found: FoundSnapshot | null,
): SnapshotStore {
  let newest = found;
  let sending: SnapshotFile | null = null;

  const closeSending = (): void => {
    sending?.close();
    sending = null;
  };
  const fileFor = (index: number): SnapshotFile => {
    if (sending?.header.description.index === index) return sending;
    closeSending();
    sending = openSnapshotFile(disk, must(newest, 'a snapshot to send').path);
    return sending;
  };

  return {
    get index() {
      return newest?.description.index ?? 0;
    },
    *keep(snapshot: NewSnapshot) {
      const { description } = snapshot;
      // With less room than the reserve, the log would otherwise never be trimmed again, and would fill the disk.
      const reservedBytes =
        snapshot.trimsLog === true ? Math.min(RESERVED_BYTES, roomIn(disk, folder) / 2) : RESERVED_BYTES;
      const writer = createSnapshotWriter(disk, folder, { identity, description });
      let whole = false;
      try {
        for (const slice of snapshot.serialize()) {
          if (snapshot.isOptional === true && !leavesReserve(disk, folder, slice.length, reservedBytes))
            throw diskFailure('write', snapshotPath(folder, description), 'ENOSPC');
          writer.write(slice);
          yield;
        }
        writer.finish(sending?.path === newest?.path ? undefined : sending?.path);
        whole = true;
      } finally {
        if (!whole) writer.abandon();
      }
      newest = { path: snapshotPath(folder, description), identity, description };
    },
    read({ index, offset, length }: SnapshotRead): SnapshotPart {
      const file = fileFor(index);
      const found = file.header.description.index;
      const start = found === index ? offset : 0;
      const bytes = file.read(start, length);
      const done = start + bytes.length === file.contentBytes;
      if (done) closeSending();
      return { index: found, offset: start, bytes, done };
    },
    close: closeSending,
  };
}
