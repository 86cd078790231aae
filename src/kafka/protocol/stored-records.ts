/** The records of a batch in a log, with any compression: their keys, and copies of the batch with fewer of them. */
import { must } from '../../base/errors/assert.ts';
import { ByteReader, ByteWriter, encodeSignedVarlong, lengthOfSignedVarint, MalformedMessage } from './bytes.ts';
import { compressGzip, decompress, GZIP, UNCOMPRESSED } from './compression.ts';
import {
  exactBaseTimestamp,
  HEADER_BYTES,
  MAX_BATCH_RECORDS,
  readHeader,
  rewriteBatch,
  setMaxTimestamp,
} from './record-batch.ts';

export interface StoredRecord {
  readonly offset: number;
  readonly key: Uint8Array | null;
  /** Null: it is a tombstone, which deletes its key. */
  readonly value: Uint8Array | null;
  readonly timestamp: number;
  /** Present only where `timestamp` may be rounded. */
  readonly exactTimestamp?: bigint;
  /** Everything that follows the timestamp. */
  readonly content: Uint8Array;
}

/** Sums and differences of times below this are exact, and so is their encoding. */
const EXACT_BELOW = 2 ** 51;

type RecordFilter = (offset: number, timestamp: number, hasKey: boolean) => boolean;

/** Yields the records that pass the filter. The others are skipped without allocating anything. */
export type RecordScan = (isWanted?: RecordFilter) => Generator<StoredRecord, void, void>;

/**
 * Decompresses a complete batch once, for any number of scans. Records are decoded one at a time, since a small batch
 * can hold millions. This call and the scans throw `MalformedMessage` if the records cannot be read.
 */
export function openRecords(batch: Uint8Array): RecordScan {
  const bytes = decompress(must(readHeader(batch), 'a batch').compression, batch.subarray(HEADER_BYTES));
  return (isWanted = () => true) => scanRecords(batch, bytes, isWanted);
}

function* scanRecords(batch: Uint8Array, bytes: Uint8Array, isWanted: RecordFilter): ReturnType<RecordScan> {
  const { count, baseOffset, baseTimestamp, maxTimestamp, hasAppendTime } = must(readHeader(batch), 'a batch');
  const from = new ByteReader(bytes);
  const position = (): number => bytes.length - from.left;
  const field = (length: number, end: number): Uint8Array | null =>
    length < 0 ? null : bytes.subarray(end - length, end);
  for (let index = 0; index < count; index += 1) {
    const end = from.signedVarint() + position();
    from.int8(); // attributes, of which none exist
    const deltaAt = position();
    const delta = from.signedVarint();
    const isExact = hasAppendTime || Math.abs(baseTimestamp) + Math.abs(delta) < EXACT_BELOW;
    const exact = isExact
      ? null
      : BigInt.asIntN(64, exactBaseTimestamp(batch) + new ByteReader(bytes, deltaAt).signedVarlong());
    const sentAt = exact === null ? baseTimestamp + delta : Number(exact);
    const start = position();
    const offset = baseOffset + from.signedVarint();
    const keyLength = skipField(from);
    const keyEnd = position();
    const valueLength = skipField(from);
    const valueEnd = position();
    from.skip(end - valueEnd);
    const timestamp = hasAppendTime ? maxTimestamp : sentAt;
    if (!isWanted(offset, timestamp, keyLength >= 0)) continue;
    const content = bytes.subarray(start, end);
    const record = { offset, key: field(keyLength, keyEnd), value: field(valueLength, valueEnd), timestamp, content };
    yield exact === null || Number.isSafeInteger(sentAt) ? record : { ...record, exactTimestamp: exact };
  }
  if (from.left > 0) throw new MalformedMessage('a batch has more records than its header says');
}

/** Returns the length of the field, which is negative for null. */
function skipField(record: ByteReader): number {
  const length = record.signedVarint();
  if (length > 0) record.skip(length);
  return length;
}

/** Like `openRecords`, but checks all records first and shows each to `visit`. Null: they cannot be read. */
export function openValidRecords(
  batch: Uint8Array,
  visit?: (...record: Parameters<RecordFilter>) => void,
): RecordScan | null {
  try {
    const scan = openRecords(batch);
    scan((offset, timestamp, hasKey) => {
      visit?.(offset, timestamp, hasKey);
      return false;
    }).next();
    return scan;
  } catch (error) {
    if (error instanceof MalformedMessage) return null;
    throw error;
  }
}

/** Decodes all records at once, so use it only for batches that are known to be small. */
export function readStoredRecords(batch: Uint8Array): StoredRecord[] {
  return [...openRecords(batch)()];
}

/** Reads a key or a value, of a record or of one of its headers. */
export function readField(record: ByteReader): Uint8Array | null {
  const length = record.signedVarint();
  return length < 0 ? null : record.bytes(length);
}

/** Limits the size of a response, which has an error message for each refused record. */
export const MAX_NAMED_RECORDS = 100;

/**
 * The indexes of the first records without a key, in untrusted bytes from a client. Null if they are not a valid batch.
 */
export function findUnkeyed(batch: Uint8Array): readonly number[] | null {
  const count = readHeader(batch)?.count ?? 0;
  if (count <= 0 || count > MAX_BATCH_RECORDS) return null;
  const indexes: number[] = [];
  let index = 0;
  const scan = openValidRecords(batch, (_offset, _timestamp, hasKey) => {
    if (!hasKey && indexes.length < MAX_NAMED_RECORDS) indexes.push(index);
    index += 1;
  });
  return scan === null ? null : indexes;
}

/**
 * Some producers leave the maximum timestamp to the broker. If it is missing or below the first timestamp, this writes
 * that of the records and a new checksum in place. Unreadable records count as having the first timestamp, and records
 * without timestamps give -1. The batch must have passed `problemOf`.
 */
export function repairMaxTimestamp(batch: Uint8Array): void {
  const { baseTimestamp, maxTimestamp, hasAppendTime } = must(readHeader(batch), 'a batch');
  if (hasAppendTime || (maxTimestamp >= 0 && maxTimestamp >= baseTimestamp)) return;
  let latest = -1;
  const scan = openValidRecords(batch, (_offset, timestamp) => {
    latest = Math.max(latest, timestamp);
  });
  if (scan === null) latest = Math.max(-1, baseTimestamp);
  setMaxTimestamp(batch, Math.min(latest, Number.MAX_SAFE_INTEGER));
}

export interface TimedOffset {
  readonly offset: number;
  readonly timestamp: number;
}

/**
 * Finds the first record from `startOffset` on with this timestamp or a later one. If the records cannot be read, that
 * is the start of the batch.
 */
export function findTimeIn(batch: Uint8Array, timestamp: number, startOffset: number): TimedOffset | null {
  try {
    const [found] = openRecords(batch)((offset, time) => offset >= startOffset && time >= timestamp);
    return found ?? null;
  } catch (error) {
    if (!(error instanceof MalformedMessage)) throw error;
  }
  const { baseOffset, maxTimestamp } = must(readHeader(batch), 'a batch');
  return { offset: Math.max(baseOffset, startOffset), timestamp: maxTimestamp };
}

/**
 * Copies a batch with some of its records. Compressed ones are compressed with gzip, which every client reads.
 * `deleteHorizonMs`: see `BatchHeader`.
 */
export function keepRecords(
  batch: Uint8Array,
  records: Iterable<StoredRecord>,
  deleteHorizonMs: number | null,
): Uint8Array {
  const header = must(readHeader(batch), 'a batch');
  const isMoved = deleteHorizonMs !== null && deleteHorizonMs !== header.deleteHorizonMs;
  const baseTimestamp = isMoved ? BigInt(deleteHorizonMs) : exactBaseTimestamp(batch);
  const { count, bytes } = writeRecords(records, baseTimestamp);
  const compression = header.compression === UNCOMPRESSED ? UNCOMPRESSED : GZIP;
  const content = compression === GZIP ? compressGzip(bytes) : bytes;
  return rewriteBatch(batch, content, { count, compression, deleteHorizonMs, baseTimestamp });
}

/**
 * Copies a batch without compression, as Kafka's own encoder would write it: offsets count up from 0, and timestamps
 * from that of the first record. `decompressed`: its records, which must be valid.
 */
export function renumberRecords(batch: Uint8Array, decompressed: Uint8Array): Uint8Array {
  const scan = (): ReturnType<RecordScan> => scanRecords(batch, decompressed, () => true);
  function* renumbered(): ReturnType<RecordScan> {
    let index = 0;
    for (const record of scan()) {
      yield record.offset === index ? record : { ...record, content: withOffset(record.content, index) };
      index += 1;
    }
  }
  const [first] = scan();
  const baseTimestamp = exactTimeOf(must(first, 'a record'));
  const { count, bytes } = writeRecords(renumbered(), baseTimestamp);
  return rewriteBatch(batch, bytes, { count, compression: UNCOMPRESSED, deleteHorizonMs: null, baseTimestamp });
}

function withOffset(content: Uint8Array, offsetDelta: number): Uint8Array {
  const from = new ByteReader(content);
  from.signedVarint();
  return Buffer.concat([encodeSignedVarlong(BigInt(offsetDelta)), from.rest()]);
}

function exactTimeOf({ timestamp, exactTimestamp }: StoredRecord): bigint {
  return exactTimestamp ?? BigInt(timestamp);
}

function writeRecords(records: Iterable<StoredRecord>, baseTimestamp: bigint): { count: number; bytes: Uint8Array } {
  const writer = new ByteWriter();
  const base = Number(baseTimestamp);
  let count = 0;
  for (const record of records) {
    const { timestamp, content } = record;
    const isExact = Math.abs(base) + Math.abs(timestamp) < EXACT_BELOW;
    const large = isExact ? null : encodeSignedVarlong(exactTimeOf(record) - baseTimestamp);
    writer.signedVarint(1 + (large?.length ?? lengthOfSignedVarint(timestamp - base)) + content.length);
    writer.int8(0); // attributes
    if (large === null) writer.signedVarint(timestamp - base);
    else writer.bytes(large);
    writer.bytes(content);
    count += 1;
  }
  return { count, bytes: Buffer.concat(writer.finish()) };
}
