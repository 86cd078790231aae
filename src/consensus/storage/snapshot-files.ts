/**
 * Stores a snapshot as a file. It starts with a header block of checksummed JSON, which `head -c 4096` shows as text.
 * The content follows in blocks of one size, each with its own checksum, so that any part can be read and verified on
 * its own. A snapshot is written under a temporary name, synced and renamed, so a file with the final name is always
 * complete. The content can be any bytes.
 */
import { assert } from '../../base/errors/assert.ts';
import type { SnapshotDescription } from '../raft/messages.ts';
import { isSnapshotDescription } from '../raft/well-formed.ts';
import { checksum } from './checksum.ts';
import { corruptLog } from './corrupt-log.ts';
import { isStorageFailure, type Disk, type DiskFile } from './disk.ts';
import { parseContent } from './json-file.ts';
import { isStorageIdentity, sameIdentity, type StorageIdentity } from './storage.ts';

const FORMAT = 1;
const HEADER_BYTES = 4096;
const HEADER_CONTENT_BYTES = HEADER_BYTES - Uint32Array.BYTES_PER_ELEMENT;
const BLOCK_BYTES = 1 << 16;
/** Little-endian: checksum u32, length of the content u32, block number u32, and a u32 that is 1 in the last block. */
const BLOCK_HEAD_BYTES = 16;
const CONTENT_BYTES = BLOCK_BYTES - BLOCK_HEAD_BYTES;
/** Syncing in between keeps the last sync short. */
const SYNC_EVERY_BLOCKS = 16;
const NAME = /^snapshot-(\d{16})-(\d+)$/;
const TEMPORARY = 'snapshot.tmp';

export interface SnapshotHeader {
  readonly identity: StorageIdentity;
  readonly description: SnapshotDescription;
}

export interface SnapshotWriter {
  write(bytes: Uint8Array): void;
  /**
   * When this returns, the snapshot is on the disk under its name, and older ones are deleted. `deleted`: the path of
   * one that was deleted before but is still open. Windows may list it until it is closed, and refuses a second
   * deletion.
   */
  finish(deleted?: string): void;
  /** Removes everything written so far. Call it after any failure, which it never hides by one of its own. */
  abandon(): void;
}

export function snapshotPath(folder: string, { index, term }: SnapshotDescription): string {
  return `${folder}/snapshot-${String(index).padStart(16, '0')}-${term}`;
}

/** The names of the snapshots in a folder, the newest last. */
function snapshotNames(disk: Disk, folder: string): string[] {
  return disk.list(folder).filter((name) => NAME.test(name));
}

/**
 * The index of the newest snapshot, from its file name alone, since another thread may be replacing it. 0 if there is
 * none.
 */
export function newestSnapshotIndex(disk: Disk, folder: string): number {
  return Number(NAME.exec(snapshotNames(disk, folder).at(-1) ?? '')?.[1] ?? 0);
}

export interface FoundSnapshot extends SnapshotHeader {
  readonly path: string;
}

/**
 * The newest snapshot. Null if there is none. With an identity, a snapshot of another node or incarnation is
 * `CorruptLog`.
 */
export function newestSnapshot(disk: Disk, folder: string, identity: StorageIdentity | null): FoundSnapshot | null {
  const name = snapshotNames(disk, folder).at(-1);
  if (name === undefined) return null;
  const path = `${folder}/${name}`;
  const snapshot = openSnapshotFile(disk, path);
  snapshot.close();
  const { header } = snapshot;
  if (snapshotPath(folder, header.description) !== path) {
    throw corruptLog(path, 0, `it is the snapshot of entry ${header.description.index} under another name`);
  }
  if (identity !== null && !sameIdentity(header.identity, identity)) {
    const { clusterId, member } = header.identity;
    const owner = `node ${member.id}, incarnation ${member.incarnation}, of cluster ${clusterId}`;
    throw corruptLog(path, 0, `it belongs to ${owner}`);
  }
  return { path, ...header };
}

/** Like `newestSnapshot`, but reads and verifies every block. */
export function verifiedSnapshot(disk: Disk, folder: string, identity: StorageIdentity | null): FoundSnapshot | null {
  const newest = newestSnapshot(disk, folder, identity);
  if (newest !== null) verifySnapshot(disk, newest.path);
  return newest;
}

export function createSnapshotWriter(disk: Disk, folder: string, header: SnapshotHeader): SnapshotWriter {
  const path = snapshotPath(folder, header.description);
  const temporary = `${folder}/${TEMPORARY}`;
  const file = disk.open(temporary, 'create');
  let isOpen = true;
  const close = (): void => {
    if (!isOpen) return;
    isOpen = false;
    file.close();
  };
  const encoder = createSnapshotEncoder(header, (bytes, offset) => {
    file.write([bytes], offset);
    const blocks = (offset - HEADER_BYTES) / BLOCK_BYTES + 1;
    if (offset > 0 && blocks % SYNC_EVERY_BLOCKS === 0) file.sync();
  });
  return {
    write: (bytes) => encoder.write(bytes),
    finish(deleted) {
      encoder.finish();
      file.sync();
      close();
      disk.rename(temporary, path);
      disk.syncFolder(folder);
      for (const name of snapshotNames(disk, folder)) {
        if (`${folder}/${name}` === deleted) continue;
        if (`${folder}/${name}` < path) disk.remove(`${folder}/${name}`);
      }
    },
    abandon() {
      try {
        close();
        disk.remove(temporary);
      } catch (error) {
        // The next snapshot replaces the file.
        if (!isStorageFailure(error)) throw error;
      }
    },
  };
}

/**
 * Passes the header and the blocks of a snapshot file to `emit`, in order. The bytes are valid only during that call.
 */
export function createSnapshotEncoder(
  header: SnapshotHeader,
  emit: (bytes: Uint8Array, offset: number) => void,
): Pick<SnapshotWriter, 'write' | 'finish'> {
  const { bytes: headerBytes, seed } = encodeHeader(header);
  const block = new Uint8Array(BLOCK_BYTES);
  let number = 0;
  let filled = 0;
  const flush = (last: boolean): void => {
    if (number === 0) emit(headerBytes, 0);
    emit(encodeBlock(block, { filled, number, last, seed }), HEADER_BYTES + number * BLOCK_BYTES);
    number += 1;
    filled = 0;
  };
  return {
    write(bytes) {
      for (let taken = 0; taken < bytes.length;) {
        if (filled === CONTENT_BYTES) flush(false);
        const part = bytes.subarray(taken, taken + CONTENT_BYTES - filled);
        block.set(part, BLOCK_HEAD_BYTES + filled);
        filled += part.length;
        taken += part.length;
      }
    },
    finish: () => flush(true),
  };
}

export interface SnapshotFile {
  readonly path: string;
  readonly header: SnapshotHeader;
  readonly contentBytes: number;
  /** Returns fewer bytes at the end of the content. Throws `CorruptLog` if the content was changed. */
  read(offset: number, length: number): Uint8Array;
  /** The content from `offset` up to `end`, or up to the end of its block. It is faster, since it checks nothing. */
  readUnverified(offset: number, end: number): Uint8Array;
  close(): void;
}

/** Throws `CorruptLog` if the file is not a complete snapshot. */
export function openSnapshotFile(disk: Disk, path: string): SnapshotFile {
  const file = disk.open(path, 'read');
  try {
    const { header, seed } = readHeader(file);
    const blocks = Math.ceil((file.size() - HEADER_BYTES) / BLOCK_BYTES);
    const readBlock = (number: number): Uint8Array => decodeBlock(file, number, number === blocks - 1, seed);
    if (blocks < 1) throw corruptLog(path, HEADER_BYTES, 'the file is truncated');
    const contentBytes = (blocks - 1) * CONTENT_BYTES + readBlock(blocks - 1).length;
    return {
      path,
      header,
      contentBytes,
      read(offset, length) {
        const end = Math.min(offset + length, contentBytes);
        const bytes = new Uint8Array(Math.max(0, end - offset));
        for (let at = offset; at < end;) {
          const number = Math.floor(at / CONTENT_BYTES);
          const part = readBlock(number).subarray(at - number * CONTENT_BYTES, end - number * CONTENT_BYTES);
          bytes.set(part, at - offset);
          at += part.length;
        }
        return bytes;
      },
      readUnverified(offset, end) {
        const blockStart = HEADER_BYTES + Math.floor(offset / CONTENT_BYTES) * BLOCK_BYTES;
        const inBlock = offset % CONTENT_BYTES;
        return file.read(blockStart + BLOCK_HEAD_BYTES + inBlock, Math.min(CONTENT_BYTES - inBlock, end - offset));
      },
      close() {
        file.close();
      },
    };
  } catch (error) {
    file.close();
    throw error;
  }
}

/** Reads every block. Throws `CorruptLog`. */
export function verifySnapshot(disk: Disk, path: string): SnapshotHeader {
  const file = openSnapshotFile(disk, path);
  try {
    for (let offset = 0; offset < file.contentBytes; offset += CONTENT_BYTES) file.read(offset, CONTENT_BYTES);
    return file.header;
  } finally {
    file.close();
  }
}

/** The whole content, verified. */
export function readSnapshotContent(disk: Disk, path: string): Uint8Array {
  const file = openSnapshotFile(disk, path);
  try {
    return file.read(0, file.contentBytes);
  } finally {
    file.close();
  }
}

/** `seed` is for the checksums of the blocks, so that blocks of another snapshot do not verify. */
function encodeHeader(header: SnapshotHeader): { bytes: Uint8Array; seed: number } {
  const text = new TextEncoder().encode(`${JSON.stringify({ format: FORMAT, ...header })}\n`);
  assert(text.length <= HEADER_CONTENT_BYTES, `header of ${text.length} bytes`);
  const bytes = new Uint8Array(HEADER_BYTES).fill(0x20);
  bytes.set(text);
  const seed = checksum(bytes.subarray(0, HEADER_CONTENT_BYTES));
  new DataView(bytes.buffer).setUint32(HEADER_CONTENT_BYTES, seed, true);
  return { bytes, seed };
}

function readHeader(file: DiskFile): { header: SnapshotHeader; seed: number } {
  const bytes = file.read(0, HEADER_BYTES);
  if (bytes.length < HEADER_BYTES) throw corruptLog(file.path, bytes.length, 'the file ends within its header');
  const seed = checksum(bytes.subarray(0, HEADER_CONTENT_BYTES));
  if (new DataView(bytes.buffer, bytes.byteOffset).getUint32(HEADER_CONTENT_BYTES, true) !== seed) {
    throw corruptLog(file.path, 0, 'the checksum of its header does not match');
  }
  const text = new TextDecoder().decode(bytes.subarray(0, HEADER_CONTENT_BYTES));
  const { format, identity, description } = parseContent(text) ?? {};
  if (format !== FORMAT) throw corruptLog(file.path, 0, `unsupported format; expected ${FORMAT}`);
  if (!isStorageIdentity(identity) || !isSnapshotDescription(description)) {
    throw corruptLog(file.path, 0, 'its header is not that of a snapshot');
  }
  return { header: { identity, description }, seed };
}

function encodeBlock(
  block: Uint8Array,
  { filled, number, last, seed }: { filled: number; number: number; last: boolean; seed: number },
): Uint8Array {
  const bytes = block.subarray(0, BLOCK_HEAD_BYTES + filled);
  const view = new DataView(block.buffer);
  view.setUint32(4, filled, true);
  view.setUint32(8, number, true);
  view.setUint32(12, last ? 1 : 0, true);
  view.setUint32(0, checksum(bytes.subarray(4), seed), true);
  return bytes;
}

function decodeBlock(file: DiskFile, number: number, last: boolean, seed: number): Uint8Array {
  const offset = HEADER_BYTES + number * BLOCK_BYTES;
  const bytes = file.read(offset, BLOCK_BYTES);
  const refuse = (reason: string) => corruptLog(file.path, offset, reason);
  if (bytes.length < BLOCK_HEAD_BYTES) throw refuse('the file is truncated');
  const view = new DataView(bytes.buffer, bytes.byteOffset, BLOCK_HEAD_BYTES);
  if (view.getUint32(0, true) !== checksum(bytes.subarray(4), seed))
    throw refuse('the checksum of a block does not match');
  if (view.getUint32(8, true) !== number) throw refuse(`block ${number} is out of place`);
  if ((view.getUint32(12, true) === 1) !== last) throw refuse('the file is truncated');
  const content = bytes.subarray(BLOCK_HEAD_BYTES);
  if (view.getUint32(4, true) !== content.length || (!last && content.length < CONTENT_BYTES)) {
    throw refuse('a block does not match its declared length');
  }
  return content;
}
