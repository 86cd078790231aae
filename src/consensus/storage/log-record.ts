/**
 * A record of the log contains all changes of one `Persist`, and is written with one call. The log is append-only: a
 * record names the entry after which its own entries follow, so a conflict truncates the log without overwriting data.
 *
 * Layout, little-endian. Head: magic u32, bytes of the body u32, position u64, synced position u64, previous checksum
 * u32, checksum of the body u32, runs u32, checksum of the head u32. Body: term u64, vote (id u32, bytes u32), place
 * (index u64, term u64), reset u64, one row for each run (term u64, entries u32, bytes u32), the incarnation voted for,
 * the runs as packed by `entries.ts`, zeros up to a multiple of 8. A position is the number of bytes in all earlier
 * records of the log.
 */
import { must } from '../../base/errors/assert.ts';
import type { EntryRun } from '../raft/entries.ts';
import type { LogPosition } from '../raft/log.ts';
import type { Member } from '../raft/messages.ts';
import { areWellFormed, isLogPosition, isIndexOrTerm } from '../raft/well-formed.ts';
import { checksum } from './checksum.ts';
import { getUint64, setUint64 } from './uint64.ts';

const MAGIC = 0x474f4c43;
export const RECORD_ALIGNMENT = 8;
export const RECORD_HEAD_BYTES = 40;
const BODY_FIXED_BYTES = 40;
const RUN_ROW_BYTES = 16;

/** The contents of the log after this record: everything up to `after`, followed by these entries. */
export interface LogRecord {
  readonly term: number;
  readonly vote: Member | null;
  readonly after: LogPosition;
  /** A snapshot replaced the log, so the entries up to `after` are gone too. */
  readonly reset: boolean;
  /** Consecutive from `after.index + 1`. */
  readonly entries: readonly EntryRun[];
}

/** The position of a record, and what it proves about the records before it. */
export interface RecordLink {
  readonly position: number;
  /** Everything before this position was synced when the record was written. */
  readonly syncedPosition: number;
  /** Checksum of the previous record's head, or of the segment's header. */
  readonly previousChecksum: number;
}

export interface RecordHead extends RecordLink {
  readonly bodyBytes: number;
  readonly bodyChecksum: number;
  readonly runs: number;
  readonly checksum: number;
}

/** Ready to be written, except for its head. */
export interface EncodedRecord {
  /** The first begins with room for the head. */
  readonly parts: readonly Uint8Array[];
  /** Size of head and body, and so the distance to the next record. */
  readonly bytes: number;
  readonly bodyChecksum: number;
  readonly runs: number;
}

const decoder = new TextDecoder();
const PADDING = new Uint8Array(RECORD_ALIGNMENT);

/** The last incarnation that was encoded. A node votes once a term, but every record repeats the vote. */
let encoded = { text: '', bytes: new Uint8Array(0) };

function encodeIncarnation(vote: Member | null): Uint8Array {
  const text = vote?.incarnation ?? '';
  if (text !== encoded.text) encoded = { text, bytes: new TextEncoder().encode(text) };
  return encoded.bytes;
}

/** The size of the whole record, computed without encoding it. */
export function recordBytes(record: LogRecord): number {
  let bytes = RECORD_HEAD_BYTES + BODY_FIXED_BYTES + encodeIncarnation(record.vote).length;
  for (const run of record.entries) bytes += RUN_ROW_BYTES + run.data.length;
  return align(bytes);
}

function align(bytes: number): number {
  return Math.ceil(bytes / RECORD_ALIGNMENT) * RECORD_ALIGNMENT;
}

/**
 * `seed`: the seed of the node's identity, see `checksum.ts`. Null for logs in memory, where nothing decays and the
 * head is written last. The runs are used directly, not copied.
 */
export function encodeRecord(record: LogRecord, seed: number | null): EncodedRecord {
  const front = encodeFront(record, encodeIncarnation(record.vote));
  const parts = [front];
  let bytes = front.length;
  let bodyChecksum = seed === null ? 0 : checksum(front.subarray(RECORD_HEAD_BYTES), seed);
  const add = (part: Uint8Array): void => {
    parts.push(part);
    bytes += part.length;
    if (seed !== null) bodyChecksum = checksum(part, bodyChecksum);
  };
  for (const run of record.entries) add(run.data);
  if (align(bytes) > bytes) add(PADDING.subarray(0, align(bytes) - bytes));
  return { parts, bytes, bodyChecksum, runs: record.entries.length };
}

/** Writes the head of a record once its position is known. Returns the checksum that the next record links to. */
export function sealRecord(
  { parts, bytes, bodyChecksum, runs }: EncodedRecord,
  link: RecordLink,
  seed: number,
): number {
  const front = must(parts[0], 'the front of a record');
  const view = new DataView(front.buffer, front.byteOffset);
  view.setUint32(0, MAGIC, true);
  view.setUint32(4, bytes - RECORD_HEAD_BYTES, true);
  setUint64(view, 8, link.position);
  setUint64(view, 16, link.syncedPosition);
  view.setUint32(24, link.previousChecksum, true);
  view.setUint32(28, bodyChecksum, true);
  view.setUint32(32, runs, true);
  const sum = checksum(front.subarray(0, RECORD_HEAD_BYTES - 4), seed);
  view.setUint32(36, sum, true);
  return sum;
}

/** The head's space, then everything in the body that precedes the payloads. */
function encodeFront(record: LogRecord, incarnation: Uint8Array): Uint8Array {
  const rows = RECORD_HEAD_BYTES + BODY_FIXED_BYTES;
  // Every byte is written below, and those of the head by `sealRecord`.
  const front = Buffer.allocUnsafe(rows + record.entries.length * RUN_ROW_BYTES + incarnation.length);
  const view = new DataView(front.buffer, front.byteOffset);
  setUint64(view, 40, record.term);
  view.setUint32(48, record.vote?.id ?? 0, true);
  view.setUint32(52, incarnation.length, true);
  setUint64(view, 56, record.after.index);
  setUint64(view, 64, record.after.term);
  setUint64(view, 72, record.reset ? 1 : 0);
  record.entries.forEach((run, position) => {
    const row = rows + position * RUN_ROW_BYTES;
    setUint64(view, row, run.term);
    view.setUint32(row + 8, run.count, true);
    view.setUint32(row + 12, run.data.length, true);
  });
  front.set(incarnation, rows + record.entries.length * RUN_ROW_BYTES);
  return front;
}

/** The next aligned offset at which a head may begin. Null if there is none. */
export function nextMagic(bytes: Uint8Array, from: number): number | null {
  const words = new Uint32Array(bytes.buffer, bytes.byteOffset, bytes.length >> 2);
  const step = RECORD_ALIGNMENT >> 2;
  for (let word = from >> 2; word < words.length; word += step) {
    if (words[word] === MAGIC) return word << 2;
  }
  return null;
}

/** The head at this offset, if a record of this log was written for this position. Otherwise null. */
export function decodeHead(bytes: Uint8Array, offset: number, position: number, seed: number): RecordHead | null {
  if (offset + RECORD_HEAD_BYTES > bytes.length) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset + offset, RECORD_HEAD_BYTES);
  if (view.getUint32(0, true) !== MAGIC || getUint64(view, 8) !== position) return null;
  const sum = view.getUint32(36, true);
  if (checksum(bytes.subarray(offset, offset + RECORD_HEAD_BYTES - 4), seed) !== sum) return null;
  return {
    position,
    bodyBytes: view.getUint32(4, true),
    syncedPosition: getUint64(view, 16),
    previousChecksum: view.getUint32(24, true),
    bodyChecksum: view.getUint32(28, true),
    runs: view.getUint32(32, true),
    checksum: sum,
  };
}

/**
 * The record that follows an intact head. Null if its body was changed, or is not something that a node writes. Its
 * runs own their bytes. `seed`: as passed to `encodeRecord`.
 */
export function decodeRecord(
  bytes: Uint8Array,
  offset: number,
  head: RecordHead,
  seed: number | null,
): LogRecord | null {
  const start = offset + RECORD_HEAD_BYTES;
  const body = bytes.subarray(start, start + head.bodyBytes);
  if (body.length < head.bodyBytes || (seed !== null && checksum(body, seed) !== head.bodyChecksum)) return null;
  const incarnationStart = BODY_FIXED_BYTES + head.runs * RUN_ROW_BYTES;
  if (body.length < incarnationStart) return null;
  const view = new DataView(body.buffer, body.byteOffset, body.length);
  const term = getUint64(view, 0);
  const after = { index: getUint64(view, 16), term: getUint64(view, 24) };
  const incarnationBytes = view.getUint32(12, true);
  const voteId = view.getUint32(8, true);
  let dataStart = incarnationStart + incarnationBytes;
  const incarnation = decoder.decode(body.subarray(incarnationStart, dataStart));
  const entries: EntryRun[] = [];
  let firstIndex = after.index + 1;
  for (let position = 0; position < head.runs; position += 1) {
    const row = BODY_FIXED_BYTES + position * RUN_ROW_BYTES;
    const count = view.getUint32(row + 8, true);
    const dataEnd = dataStart + view.getUint32(row + 12, true);
    const data = new Uint8Array(body.subarray(dataStart, dataEnd));
    entries.push({ firstIndex, term: getUint64(view, row), count, data });
    firstIndex += count;
    dataStart = dataEnd;
  }
  if (align(dataStart) !== body.length || !isIndexOrTerm(term) || !isLogPosition(after)) return null;
  if (!areWellFormed(entries, after, term)) return null;
  return {
    term,
    vote: voteId === 0 ? null : { id: voteId, incarnation },
    after,
    reset: getUint64(view, 32) !== 0,
    entries,
  };
}
