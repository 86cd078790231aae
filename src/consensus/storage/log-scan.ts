/**
 * Reads a log without changing it: every intact record in order, and every damaged stretch. It judges whether a damaged
 * stretch was once safe (`synced`). `log-files.ts` decides whether a node may start.
 */
import { identitySeed } from './checksum.ts';
import { readDiskFile, type Disk } from './disk.ts';
import {
  decodeHead,
  decodeRecord,
  nextMagic,
  RECORD_ALIGNMENT,
  RECORD_HEAD_BYTES,
  type LogRecord,
  type RecordHead,
} from './log-record.ts';
import {
  decodeHeader,
  SEGMENT_HEADER_BYTES,
  segmentNumbers,
  segmentPath,
  type DecodedHeader,
  type SegmentHeader,
} from './log-segment.ts';
import { readMarkBeside, readSyncedMark } from './synced-mark.ts';

export type ScanItem = ScannedSegment | ScannedRecord | ScannedDamage;

export interface ScannedSegment {
  readonly kind: 'segment';
  readonly file: string;
  readonly header: SegmentHeader;
  /** The checksum that its first record links to. */
  readonly checksum: number;
  /** Bytes after the header. */
  readonly room: number;
}

export interface ScannedRecord {
  readonly kind: 'record';
  readonly file: string;
  /** The byte offset in the file. */
  readonly offset: number;
  /** The position in the log at which the next record begins. */
  readonly endPosition: number;
  readonly checksum: number;
  readonly record: LogRecord;
}

export interface ScannedDamage {
  readonly kind: 'damage';
  readonly file: string;
  readonly offset: number;
  readonly bytes: number;
  readonly reason: string;
  /** Whether the data was once on the disk, and so is lost, or was never completely written. */
  readonly synced: boolean;
}

const ZEROS = new Uint8Array(64 * 1024);

/** The header of a segment, or the reason why it cannot be read. */
type Decoded = ReturnType<typeof decodeHeader>;

/** Damage found before it is known what was synced. */
type SegmentItem = ScannedRecord | (Omit<ScannedDamage, 'synced'> & { readonly position: number });

export function* scanLogFiles(disk: Disk, folder: string): Generator<ScanItem, void, void> {
  const numbers = segmentNumbers(disk, folder);
  let expected = numbers[0] ?? 1;
  if (numbers.length === 0) yield missing(segmentPath(folder, 1));
  let decoded: Decoded | null = null;
  for (const [position, number] of numbers.entries()) {
    // One item for a whole gap, since a file name may claim any number.
    if (expected < number) yield missing(segmentPath(folder, expected));
    expected = number + 1;
    decoded ??= readHeader(disk, folder, number);
    const next: Decoded | null = numbers[position + 1] === expected ? readHeader(disk, folder, expected) : null;
    yield* scanFile(disk, folder, { number, decoded, end: startOf(next) });
    decoded = next;
  }
}

function readHeader(disk: Disk, folder: string, number: number): Decoded {
  return decodeHeader(readDiskFile(disk, segmentPath(folder, number), SEGMENT_HEADER_BYTES));
}

/** Null if no segment tells where it begins. Everything before a segment was synced when it was created. */
function startOf(decoded: Decoded | null): number | null {
  return decoded === null || typeof decoded === 'string' ? null : decoded.header.startPosition;
}

function missing(file: string): ScannedDamage {
  return { kind: 'damage', file, offset: 0, bytes: 0, reason: 'the file does not exist', synced: true };
}

function* scanFile(
  disk: Disk,
  folder: string,
  { number, decoded, end }: { readonly number: number; readonly decoded: Decoded; readonly end: number | null },
): Generator<ScanItem, void, void> {
  const file = segmentPath(folder, number);
  const bytes = readDiskFile(disk, file);
  if (typeof decoded === 'string' || decoded.header.number !== number) {
    const reason = typeof decoded === 'string' ? decoded : `it is segment ${decoded.header.number} under another name`;
    yield { kind: 'damage', file, offset: 0, bytes: bytes.length, reason, synced: true };
    return;
  }
  const { header } = decoded;
  yield { kind: 'segment', file, header, checksum: decoded.checksum, room: bytes.length - SEGMENT_HEADER_BYTES };
  const scan = new SegmentScan(file, bytes, decoded);
  const { position: proven, reason } = end === null ? provenEnd(disk, folder, scan) : { position: end, reason: GONE };
  for (const item of scan.items) {
    if (item.kind === 'record') yield item;
    else {
      const { position, ...damage } = item;
      yield { ...damage, synced: end !== null || position < proven };
    }
  }
  if (scan.endPosition < proven && scan.items.at(-1)?.kind !== 'damage') {
    const offset = SEGMENT_HEADER_BYTES + scan.endPosition - header.startPosition;
    yield { kind: 'damage', file, offset, bytes: proven - scan.endPosition, reason, synced: true };
  }
}

const GONE = 'records that were here are gone';

/** The position up to which the last segment was provably stored, and the reason to report if it ends earlier. */
function provenEnd(disk: Disk, folder: string, scan: SegmentScan): { position: number; reason: string } {
  const inside = Math.max(scan.provenPosition, readSyncedMark(disk, folder, scan.seed)?.position ?? 0);
  const beside = readMarkBeside(disk, folder, scan.seed);
  if (beside === null || beside.position <= inside) return { position: inside, reason: GONE };
  const later = `what the node stored later, up to entry ${beside.last.index}`;
  return { position: beside.position, reason: `the folder is an older copy, without ${later}` };
}

/** Splits the bytes of one segment into records, from front to end. */
class SegmentScan {
  readonly items: SegmentItem[] = [];
  /** The position after the last intact record. */
  endPosition: number;
  /** The highest position that any record reports as synced before it. */
  provenPosition = 0;
  readonly #file: string;
  readonly #bytes: Uint8Array;
  /** The bytes up to the last non-zero one. No record begins after it. */
  readonly #content: Uint8Array;
  readonly #startPosition: number;
  readonly seed: number;
  readonly #inMemory: boolean;
  #offset = SEGMENT_HEADER_BYTES;
  /** Null after damage, since the record that the next one links to is unknown. */
  #previousChecksum: number | null;

  constructor(file: string, bytes: Uint8Array, { header, checksum }: DecodedHeader) {
    this.#file = file;
    this.#bytes = bytes;
    this.#content = bytes.subarray(0, endOfContent(bytes));
    this.#startPosition = header.startPosition;
    this.seed = identitySeed(header.identity);
    this.#inMemory = header.inMemory === true;
    this.endPosition = header.startPosition;
    this.#previousChecksum = checksum;
    for (let next = this.#nextHead(); next !== null; next = this.#nextHead()) this.#take(next.offset, next.head);
    this.#damageUntil(this.#content.length, 'these bytes are not a record');
  }

  #positionAt(offset: number): number {
    return this.#startPosition + offset - SEGMENT_HEADER_BYTES;
  }

  /**
   * Finds the first intact head from here on. A head contains its own position, so the content of an entry is never
   * mistaken for one.
   */
  #nextHead(): { offset: number; head: RecordHead } | null {
    let offset = nextMagic(this.#content, this.#offset);
    for (; offset !== null; offset = nextMagic(this.#content, offset + RECORD_ALIGNMENT)) {
      const head = decodeHead(this.#bytes, offset, this.#positionAt(offset), this.seed);
      if (head !== null) return { offset, head };
    }
    return null;
  }

  #take(offset: number, head: RecordHead): void {
    this.#damageUntil(offset, 'no record begins here');
    this.provenPosition = Math.max(this.provenPosition, head.syncedPosition);
    const record = decodeRecord(this.#bytes, offset, head, this.#inMemory ? null : this.seed);
    const chained = this.#previousChecksum === null || head.previousChecksum === this.#previousChecksum;
    if (record === null || !chained) {
      // The damaged length cannot be trusted, since an intact record may begin within it.
      this.#damageUntil(
        offset + RECORD_HEAD_BYTES,
        record === null ? 'the checksum of a record does not match' : 'a record does not follow the one before',
      );
      return;
    }
    const endOffset = offset + RECORD_HEAD_BYTES + head.bodyBytes;
    const endPosition = this.#positionAt(endOffset);
    this.items.push({ kind: 'record', file: this.#file, offset, endPosition, checksum: head.checksum, record });
    this.endPosition = endPosition;
    this.#previousChecksum = head.checksum;
    this.#offset = endOffset;
  }

  #damageUntil(end: number, reason: string): void {
    const offset = this.#offset;
    if (end <= offset) return;
    const last = this.items.at(-1);
    if (last?.kind === 'damage') this.items.pop();
    const from = last?.kind === 'damage' ? last : { offset, reason, position: this.#positionAt(offset) };
    this.items.push({ ...from, kind: 'damage', file: this.#file, bytes: end - from.offset });
    this.#previousChecksum = null;
    this.#offset = end;
  }
}

/**
 * The offset after the last non-zero byte. Searches in blocks of falling size, since most of a segment is usually still
 * empty.
 */
function endOfContent(bytes: Uint8Array): number {
  let end = bytes.length;
  for (let length = ZEROS.length; length >= 1; length >>= 1) {
    const zeros = ZEROS.subarray(0, length);
    while (end >= length && Buffer.compare(bytes.subarray(end - length, end), zeros) === 0) end -= length;
  }
  return end;
}
