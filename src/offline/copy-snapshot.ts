/**
 * Copies a snapshot's content under another header, so that the state of one node becomes that of another node or
 * cluster.
 */
import type { Disk } from '../consensus/storage/disk.ts';
import {
  createSnapshotWriter,
  openSnapshotFile,
  type SnapshotFile,
  type SnapshotHeader,
} from '../consensus/storage/snapshot-files.ts';

const PART_BYTES = 1 << 20;

/** Verifies what it copies. Throws `CorruptLog` and `StorageFailed`. */
export function copySnapshot(disk: Disk, path: string, folder: string, header: SnapshotHeader): void {
  const from = openSnapshotFile(disk, path);
  try {
    saveContent(disk, folder, header, partsOf(from));
  } finally {
    from.close();
  }
}

/** Writes the whole file or nothing. Throws `StorageFailed`, and any error from producing a part. */
export function saveContent(disk: Disk, folder: string, header: SnapshotHeader, parts: Iterable<Uint8Array>): void {
  const to = createSnapshotWriter(disk, folder, header);
  try {
    for (const part of parts) to.write(part);
  } catch (error) {
    to.abandon();
    throw error;
  }
  to.finish();
}

function* partsOf(file: SnapshotFile): Generator<Uint8Array, void, void> {
  for (let offset = 0; offset < file.contentBytes; offset += PART_BYTES) yield file.read(offset, PART_BYTES);
}
