/**
 * Records how far a node's log is known to be stored, and which entry is the last one there. The mark is written after
 * each sync but never synced itself. It outlives the process, so any data missing below it was lost. After a power
 * failure an older mark may remain, and then the records themselves show what was synced (`log-scan.ts`).
 *
 * The mark is kept in two files. `synced` in the node's folder moves with the log. `synced-node-1` beside the folder
 * stays if somebody restores an older copy of the folder, and so shows that the copy lacks acknowledged data. It is
 * valid only in the data folder where it was written: in a copy of the whole data folder, it may be newer than the
 * copied logs.
 */
import { splitPath } from '../../base/platform/paths.ts';
import type { LogPosition } from '../raft/log.ts';
import { checksum } from './checksum.ts';
import { closingOnFailure, type Disk } from './disk.ts';
import { getUint64, setUint64 } from './uint64.ts';

const MAGIC = 0x4b52414d;
/** A sector, which a disk writes as a whole. */
const SLOT_BYTES = 512;
/** Marks of synced positions use the first two slots in turn, so that a torn write leaves the other one intact. */
const SYNCED_SLOTS = 2;
/** In the file beside the folder, a third slot marks what was written but not synced. */
const WRITTEN_SLOT = 2;
/** Magic u32, checksum of the rest u32, position u64, index u64, term u64; little-endian. */
const MARK_BYTES = 32;

const encoder = new TextEncoder();

/** All records before this position are stored, and this is the log's last entry in them. */
export interface SyncedPosition {
  readonly position: number;
  readonly last: LogPosition;
}

export interface SyncedMark {
  /** Records that the log is synced up to this position. */
  advance(mark: SyncedPosition): void;
  /** Records that the log is written up to this position, which is safe until the machine fails. */
  noteWritten(mark: SyncedPosition): void;
  close(): void;
}

function markInside(folder: string): string {
  return `${folder}/synced`;
}

function markBeside(folder: string): string {
  return `${parentOf(folder)}/synced-${nameOf(folder)}`;
}

/** Creates the mark's file in a node's folder. */
export function createSyncedMark(disk: Disk, folder: string): void {
  createMarkFile(disk, markInside(folder), SYNCED_SLOTS);
}

/** Must run before another log replaces the one in this folder. */
export function removeMarkBeside(disk: Disk, folder: string): void {
  disk.remove(markBeside(folder));
}

/** The synced position according to the folder itself. Null if the file does not exist or has no intact slot. */
export function readSyncedMark(disk: Disk, folder: string, seed: number): SyncedPosition | null {
  return readMarkFile(disk, markInside(folder), [seed]);
}

/**
 * The stored position, synced or not, according to the file beside the folder. An older copy of the folder does not
 * bring that file with it.
 */
export function readMarkBeside(disk: Disk, folder: string, seed: number): SyncedPosition | null {
  return readMarkFile(disk, markBeside(folder), Object.values(seedsBeside(disk, folder, seed)));
}

/**
 * The mark of a log that is being created. Nothing was acknowledged from it yet, so there is no mark beside the folder.
 */
export function openMarkInside(disk: Disk, folder: string, seed: number): SyncedMark {
  if (!exists(disk, markInside(folder))) createSyncedMark(disk, folder);
  const file = disk.open(markInside(folder), 'write');
  let slot = 0;
  return {
    advance(mark) {
      slot = (slot + 1) % SYNCED_SLOTS;
      file.write([encodeMark(mark, seed)], slot * SLOT_BYTES);
    },
    noteWritten: () => undefined,
    close() {
      file.close();
    },
  };
}

/** The marks of a running node. */
export function openSyncedMark(disk: Disk, folder: string, seed: number): SyncedMark {
  const seeds = seedsBeside(disk, folder, seed);
  if (!exists(disk, markBeside(folder))) {
    createMarkFile(disk, markBeside(folder), WRITTEN_SLOT + 1);
    disk.syncFolder(parentOf(folder));
  }
  const inside = openMarkInside(disk, folder, seed);
  const beside = closingOnFailure(inside, () => disk.open(markBeside(folder), 'write'));
  let slot = 0;
  return {
    advance(mark) {
      inside.advance(mark);
      slot = (slot + 1) % SYNCED_SLOTS;
      beside.write([encodeMark(mark, seeds.synced)], slot * SLOT_BYTES);
    },
    noteWritten(mark) {
      beside.write([encodeMark(mark, seeds.written)], WRITTEN_SLOT * SLOT_BYTES);
    },
    close() {
      inside.close();
      beside.close();
    },
  };
}

/** Every data folder has its own seeds, even a copy. The seed for unsynced data also changes at each boot. */
function seedsBeside(disk: Disk, folder: string, seed: number): { readonly synced: number; readonly written: number } {
  const synced = checksum(encoder.encode(disk.folderId(parentOf(folder))), seed);
  return { synced, written: checksum(encoder.encode(disk.bootId), synced) };
}

function parentOf(path: string): string {
  return splitPath(path).folder;
}

function nameOf(path: string): string {
  return splitPath(path).name;
}

function exists(disk: Disk, path: string): boolean {
  return disk.list(parentOf(path)).includes(nameOf(path));
}

function createMarkFile(disk: Disk, path: string, slots: number): void {
  const file = disk.open(path, 'create');
  try {
    file.truncate(slots * SLOT_BYTES);
    file.sync();
  } finally {
    file.close();
  }
}

function readMarkFile(disk: Disk, path: string, seeds: readonly number[]): SyncedPosition | null {
  if (!exists(disk, path)) return null;
  const file = disk.open(path, 'read');
  try {
    const bytes = file.read(0, (WRITTEN_SLOT + 1) * SLOT_BYTES);
    let highest: SyncedPosition | null = null;
    for (let start = 0; start + MARK_BYTES <= bytes.length; start += SLOT_BYTES) {
      for (const seed of seeds) {
        const mark = decodeMark(bytes.subarray(start, start + MARK_BYTES), seed);
        if (mark !== null && mark.position >= (highest?.position ?? 0)) highest = mark;
      }
    }
    return highest;
  } finally {
    file.close();
  }
}

function encodeMark({ position, last }: SyncedPosition, seed: number): Uint8Array {
  const bytes = new Uint8Array(MARK_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, MAGIC, true);
  setUint64(view, 8, position);
  setUint64(view, 16, last.index);
  setUint64(view, 24, last.term);
  view.setUint32(4, checksum(bytes.subarray(8), seed), true);
  return bytes;
}

function decodeMark(bytes: Uint8Array, seed: number): SyncedPosition | null {
  const view = new DataView(bytes.buffer, bytes.byteOffset, MARK_BYTES);
  if (view.getUint32(0, true) !== MAGIC || view.getUint32(4, true) !== checksum(bytes.subarray(8), seed)) return null;
  return { position: getUint64(view, 8), last: { index: getUint64(view, 16), term: getUint64(view, 24) } };
}
