/**
 * A segment: one file of the log, with a header block and records. It is created under a temporary name, synced and
 * renamed, so a file with a segment's name is always complete. That happens only once everything before it is synced,
 * so only the last segment may end in data that was never safe. The header is a checksummed block of JSON, readable
 * with `head -c 512`.
 */
import { assert } from '../../base/errors/assert.ts';
import type { LogPosition } from '../raft/log.ts';
import type { Member } from '../raft/messages.ts';
import { isLogPosition, isMember, isIndexOrTerm } from '../raft/well-formed.ts';
import { checksum } from './checksum.ts';
import type { Disk, DiskFile } from './disk.ts';
import { parseContent } from './json-file.ts';
import { isStorageIdentity, type Durability, type StorageIdentity } from './storage.ts';

const FORMAT = 1;
export const SEGMENT_HEADER_BYTES = 512;
const HEADER_CONTENT_BYTES = SEGMENT_HEADER_BYTES - Uint32Array.BYTES_PER_ELEMENT;
const NAME = /^log-\d{8}$/;
const TEMPORARY = '.tmp';

export interface SegmentHeader {
  readonly identity: StorageIdentity;
  /** Segments are numbered from 1 without gaps. */
  readonly number: number;
  /** The position of its first record. */
  readonly startPosition: number;
  /** The index and term of the log's last entry when the segment was created. */
  readonly base: LogPosition;
  readonly term: number;
  readonly vote: Member | null;
  /** Its records have no checksums for their bodies. */
  readonly inMemory?: true;
}

export interface DecodedHeader {
  readonly header: SegmentHeader;
  /** The checksum that the first record links to. */
  readonly checksum: number;
}

export function segmentPath(folder: string, number: number): string {
  return `${folder}/log-${String(number).padStart(8, '0')}`;
}

/** The numbers of the existing segments, in ascending order. */
export function segmentNumbers(disk: Disk, folder: string): number[] {
  return disk
    .list(folder)
    .filter((name) => NAME.test(name))
    .map((name) => Number(name.slice(-8)));
}

/** Removes unfinished segments that a crash left. */
export function removeUnfinishedSegments(disk: Disk, folder: string): void {
  for (const name of disk.list(folder)) {
    if (name.startsWith('log-') && name.endsWith(TEMPORARY)) disk.remove(`${folder}/${name}`);
  }
}

export function headerFor(durability: Durability, header: SegmentHeader): SegmentHeader {
  return durability === 'memory' ? { ...header, inMemory: true } : header;
}

/** Returns the open file. Its header, its size and its name are on the disk. `bytes`: space for records. */
export function createSegment(
  disk: Disk,
  folder: string,
  header: SegmentHeader,
  bytes: number,
): { file: DiskFile; checksum: number } {
  const path = segmentPath(folder, header.number);
  const block = encodeHeader(header);
  const file = disk.open(path + TEMPORARY, 'create');
  try {
    file.write([block.bytes], 0);
    // Preallocate the file, so that later syncs need not update its size.
    file.truncate(SEGMENT_HEADER_BYTES + bytes);
    file.sync();
    disk.rename(path + TEMPORARY, path);
    disk.syncFolder(folder);
  } finally {
    file.close();
  }
  return { file: disk.open(path, 'write'), checksum: block.checksum };
}

function encodeHeader(header: SegmentHeader): { bytes: Uint8Array; checksum: number } {
  const text = Buffer.from(JSON.stringify({ format: FORMAT, ...header }) + '\n');
  assert(text.length <= HEADER_CONTENT_BYTES, `header of ${text.length} bytes`);
  const bytes = new Uint8Array(SEGMENT_HEADER_BYTES).fill(0x20);
  bytes.set(text, 0);
  const view = new DataView(bytes.buffer);
  const sum = checksum(bytes.subarray(0, HEADER_CONTENT_BYTES));
  view.setUint32(HEADER_CONTENT_BYTES, sum, true);
  return { bytes, checksum: sum };
}

/** Decodes a segment's header. Returns the reason as a string if the block is not one. */
export function decodeHeader(bytes: Uint8Array): DecodedHeader | string {
  if (bytes.length < SEGMENT_HEADER_BYTES) return 'the file ends within its header';
  const sum = new DataView(bytes.buffer, bytes.byteOffset).getUint32(HEADER_CONTENT_BYTES, true);
  const content = bytes.subarray(0, HEADER_CONTENT_BYTES);
  if (checksum(content) !== sum) return 'the checksum of its header does not match';
  const { format, ...header } = parseContent(Buffer.from(content).toString()) ?? {};
  if (format !== FORMAT) return `unsupported format; expected ${FORMAT}`;
  return isSegmentHeader(header) ? { header, checksum: sum } : 'its header is not that of a segment';
}

function isSegmentHeader(content: object): content is SegmentHeader {
  const { identity, number, startPosition, base, term, vote } = content as Record<keyof SegmentHeader, unknown>;
  return (
    isStorageIdentity(identity) &&
    [number, startPosition, term].every(isIndexOrTerm) &&
    isLogPosition(base) &&
    (vote === null || isMember(vote))
  );
}
