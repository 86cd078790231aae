/**
 * One file of a partition's log, in the format of Apache Kafka: record batches one after another, named by the offset
 * of the first. The index is kept in memory and rebuilt when the file is opened. It is sparse, except at the end of the
 * file, where most reads happen: there it contains every batch. The checksums of a file that an earlier run has
 * written are verified once, before its messages are first read. Reads throw `CorruptLog` if it is damaged.
 */
import { ClusterError } from '../../../base/errors/errors.ts';
import { HEADER_BYTES, hasRightChecksum, readHeader, type BatchHeader } from '../../protocol/record-batch.ts';
import type { Disk, DiskFile } from '../../../consensus/storage/disk.ts';
import { countBefore } from './binary-search.ts';

const INDEX_EVERY_BYTES = 4_096;
/** The size of the first read when scanning for a batch. It is small, since the batch is usually near. */
const FIRST_SCAN_BYTES = 8_192;
const MAX_SCAN_BYTES = 1024 * 1024;
export const MAGIC_AT = 16;
export const MAGIC = 2;
const NAME = /^(\d{20})\.log$/;

interface IndexEntry {
  readonly offset: number;
  readonly position: number;
  /** The size of the batch at this position. */
  readonly bytes: number;
  /** The latest timestamp of all batches before this position. */
  readonly maxTimestamp: number;
}

/** A range of complete batches in the file. */
export interface Extent {
  readonly position: number;
  readonly length: number;
}

export interface StoredBatch extends BatchHeader {
  readonly position: number;
}

/** In the format of Kafka's file names. */
export function offsetName(offset: number): string {
  return String(offset).padStart(20, '0');
}

/** Parses the base offset from a segment's file name. Returns null for other files. */
export function baseOffsetIn(name: string): number | null {
  const [, digits] = NAME.exec(name) ?? [];
  return digits === undefined ? null : Number(digits);
}

/**
 * Whether a batch may follow the previous one. The checksum covers neither a batch's offset nor its epoch, so only
 * their order reveals corruption.
 */
export function mayFollow(
  batch: BatchHeader,
  { endOffset, lastEpoch }: Pick<Segment, 'endOffset' | 'lastEpoch'>,
): boolean {
  return batch.baseOffset >= endOffset && batch.leaderEpoch >= lastEpoch;
}

export function isIntact(batch: Uint8Array): boolean {
  return batch[MAGIC_AT] === MAGIC && hasRightChecksum(batch);
}

export class Segment {
  readonly baseOffset: number;
  /**
   * Since when this broker incarnation has held the segment unchanged, in Unix ms. Null until retention next checks it.
   */
  heldSinceMs: number | null = null;
  #file: DiskFile;
  #isVerified = true;
  #lastEpoch = -1;
  #index: IndexEntry[] = [];
  /** The number of permanent index entries. Later entries cover the last few batches. */
  #kept = 0;
  #bytes = 0;
  #endOffset: number;
  #maxTimestamp = -1;
  #firstTimestamp = Number.POSITIVE_INFINITY;

  private constructor(baseOffset: number, file: DiskFile) {
    this.baseOffset = baseOffset;
    this.#endOffset = baseOffset;
    this.#file = file;
  }

  static create(disk: Disk, folder: string, baseOffset: number, ending = 'log'): Segment {
    return new Segment(baseOffset, disk.open(`${folder}/${offsetName(baseOffset)}.${ending}`, 'create'));
  }

  /** The segment ends before the first batch that is incomplete, out of order or, with `verify`, damaged. */
  static open(disk: Disk, path: string, baseOffset: number, verify: boolean): Segment {
    const segment = new Segment(baseOffset, disk.open(path, 'write'));
    segment.#isVerified = verify;
    for (const batch of segment.#scan(0, segment.fileBytes(), verify)) {
      if (!mayFollow(batch, segment)) break;
      segment.#count(batch, batch.position);
    }
    return segment;
  }

  /** The file size. It exceeds `bytes` if part of the file could not be parsed as batches. */
  fileBytes(): number {
    return this.#file.size();
  }

  verify(): void {
    if (this.#isVerified) return;
    let end = 0;
    for (const { position, bytes } of this.#scan(0, this.#bytes, true)) end = position + bytes;
    if (end < this.#bytes) throw this.#damageAt(end);
    this.#isVerified = true;
  }

  #damageAt(position: number): ClusterError {
    return new ClusterError('CorruptLog', `The segment ${this.path} is damaged at byte ${position}.`, {
      file: this.path,
    });
  }

  /** The leader epoch of its last batch. -1: the segment is empty. */
  get lastEpoch(): number {
    return this.#lastEpoch;
  }

  get path(): string {
    return this.#file.path;
  }

  /** The offset of the next record. */
  get endOffset(): number {
    return this.#endOffset;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get maxTimestamp(): number {
    return this.#maxTimestamp;
  }

  /** The latest timestamp of its first batch. Infinite if the segment is empty. */
  get firstTimestamp(): number {
    return this.#firstTimestamp;
  }

  append(batch: Uint8Array, header: BatchHeader): void {
    try {
      this.#file.write([batch], this.#bytes);
    } catch (error) {
      this.#file.truncate(this.#bytes); // a full disk takes a part of the batch
      throw error;
    }
    this.heldSinceMs = null;
    this.#count(header, this.#bytes);
  }

  /**
   * Finds batches starting with the one that contains this offset: as many as fit, but at least one, and none that
   * reaches `limit`. Returns null if there is none. The index usually suffices, without reading the file.
   */
  find(offset: number, maxBytes: number, limit: number): Extent | null {
    if (offset >= Math.min(limit, this.#endOffset)) return null;
    this.verify();
    const start = this.#positionOf(offset);
    if (start === null) return null;
    const most = start + maxBytes;
    const end = this.#bytes <= most && this.#endOffset <= limit ? this.#bytes : this.#lastEnd(start, most, limit);
    return end === start ? null : { position: start, length: end - start };
  }

  /** The size of the batches from the start of the extent on that do not reach `limit`. */
  bytesBefore(limit: number, { position }: Extent): number {
    return (this.#endOffset <= limit ? this.#bytes : this.#lastEnd(position, Infinity, limit)) - position;
  }

  /** The end of the complete batches from `start` to `most`, or of the first one. None of them reaches `limit`. */
  #lastEnd(start: number, most: number, limit: number): number {
    // All batches before an entry are complete. Those after it are checked one by one.
    const entry = this.#lastEntry((each) => each.offset <= limit && each.position <= most);
    let end = Math.max(start, entry?.position ?? 0);
    if (entry?.offset === limit) return end;
    if (entry !== undefined && end > start && end + entry.bytes > most) return end;
    for (const batch of this.#scan(end, this.#bytes, false)) {
      const next = batch.position + batch.bytes;
      if (batch.lastOffset >= limit || (end > start && next > most)) break;
      end = next;
    }
    return end;
  }

  #positionOf(offset: number): number | null {
    const entry = this.#entryFor(offset);
    if (entry?.offset === offset) return entry.position;
    for (const { position } of this.batchesFrom(offset)) return position;
    return null;
  }

  /** Begins with the batch that contains this offset, or with the first one if the offset is lower. */
  *batchesFrom(offset: number): Generator<StoredBatch, void, void> {
    for (const batch of this.#scan(this.#entryFor(offset)?.position ?? 0, this.#bytes, false)) {
      if (batch.lastOffset >= offset) yield batch;
    }
  }

  /** The batches that have a record of this timestamp or a later one. */
  *batchesSince(timestamp: number): Generator<StoredBatch, void, void> {
    this.verify();
    const entry = this.#lastEntry((each) => each.maxTimestamp < timestamp);
    for (const batch of this.#scan(entry?.position ?? 0, this.#bytes, false)) {
      if (batch.maxTimestamp >= timestamp && batch.count > 0) yield batch;
    }
  }

  read(position: number, length: number): Uint8Array {
    const bytes = this.#file.read(position, length);
    if (bytes.length < length) throw this.#damageAt(position + bytes.length);
    return bytes;
  }

  /** Returns complete batches from the one with this offset on: as many as fit, but at least one. Empty at the end. */
  readFrom(offset: number, maxBytes: number): Uint8Array {
    const found = this.find(offset, maxBytes, Infinity);
    return found === null ? new Uint8Array(0) : this.read(found.position, found.length);
  }

  sync(): void {
    this.#file.sync();
  }

  /** Replaces the file of that name. */
  rename(disk: Disk, path: string): void {
    disk.rename(this.path, path);
    this.#file.close();
    this.#file = disk.open(path, 'write');
  }

  /** Deletes everything from this position on. */
  truncate(position: number): void {
    this.#file.truncate(position);
    this.#bytes = 0;
    this.#endOffset = this.baseOffset;
    this.#index = [];
    this.#kept = 0;
    this.#lastEpoch = -1;
    this.#maxTimestamp = -1;
    this.#firstTimestamp = Number.POSITIVE_INFINITY;
    for (const batch of this.#scan(0, position, false)) this.#count(batch, batch.position);
  }

  close(): void {
    this.#file.close();
  }

  #entryFor(offset: number): IndexEntry | undefined {
    return this.#lastEntry((entry) => entry.offset <= offset);
  }

  #lastEntry(isBefore: (entry: IndexEntry) => boolean): IndexEntry | undefined {
    return this.#index[countBefore(this.#index, isBefore) - 1];
  }

  #count({ baseOffset, lastOffset, bytes, maxTimestamp, leaderEpoch }: BatchHeader, position: number): void {
    const last = this.#index[this.#kept - 1];
    if (last === undefined || position - last.position >= INDEX_EVERY_BYTES) {
      this.#index.length = this.#kept;
      this.#kept += 1;
    }
    this.#index.push({ offset: baseOffset, position, bytes, maxTimestamp: this.#maxTimestamp });
    if (position === 0) this.#firstTimestamp = maxTimestamp;
    this.#bytes = position + bytes;
    this.#endOffset = lastOffset + 1;
    this.#lastEpoch = leaderEpoch;
    this.#maxTimestamp = Math.max(this.#maxTimestamp, maxTimestamp);
  }

  /** Ends at the first incomplete batch, and with `verify` also at a damaged one. */
  *#scan(from: number, to: number, verify: boolean): Generator<StoredBatch, void, void> {
    let chunk: Uint8Array = new Uint8Array(0);
    let start = from;
    let position = from;
    let length = FIRST_SCAN_BYTES;
    while (to - position >= HEADER_BYTES) {
      const header = readHeader(chunk, position - start);
      const end = position + (header?.bytes ?? HEADER_BYTES);
      if (header !== null && (header.bytes < HEADER_BYTES || end > to)) return;
      if (header === null || (verify && end > start + chunk.length)) {
        start = position;
        chunk = this.read(start, Math.min(to - start, Math.max(length, end - start)));
        length = Math.min(2 * length, MAX_SCAN_BYTES);
        continue;
      }
      if (verify && !isIntact(chunk.subarray(position - start, end - start))) return;
      yield { position, ...header };
      position = end;
      length = scanLengthAfter(header, length);
    }
  }
}

/** Only the headers of large batches are read. */
function scanLengthAfter({ bytes }: BatchHeader, length: number): number {
  return bytes > FIRST_SCAN_BYTES ? HEADER_BYTES : length;
}
