/** The records of a batch in a log, with any compression: their keys, and copies of the batch with fewer of them. */
import { must } from '../../assert.js';
import { ByteReader, ByteWriter, lengthOfSignedVarint, MalformedMessage } from './bytes.js';
import { compressGzip, decompress, GZIP, UNCOMPRESSED } from './compression.js';
import {
  HEADER_BYTES,
  MAX_BATCH_RECORDS,
  readHeader,
  rewriteBatch,
  setMaxTimestamp,
  type BatchHeader,
} from './record-batch.js';

export interface StoredRecord {
  readonly offset: number;
  readonly key: Uint8Array | null;
  /** Null: it is a tombstone, which deletes its key. */
  readonly value: Uint8Array | null;
  readonly timestamp: number;
  /** Everything that follows the timestamp. */
  readonly content: Uint8Array;
}

type RecordFilter = (offset: number, timestamp: number, hasKey: boolean) => boolean;

/** Yields the records that pass the filter. The others are skipped without allocating anything. */
export type RecordScan = (isWanted?: RecordFilter) => Generator<StoredRecord, void, void>;

/**
 * Decompresses a complete batch once, for any number of scans. Records are decoded one at a time, since a small batch
 * can hold millions. This call and the scans throw `MalformedMessage` if the records cannot be read.
 */
export function openRecords(batch: Uint8Array): RecordScan {
  const header = must(readHeader(batch), 'a batch');
  const bytes = decompress(header.compression, batch.subarray(HEADER_BYTES));
  return (isWanted = () => true) => scanRecords(header, bytes, isWanted);
}

function* scanRecords(header: BatchHeader, bytes: Uint8Array, isWanted: RecordFilter): ReturnType<RecordScan> {
  const { count, baseOffset, baseTimestamp, maxTimestamp, hasAppendTime } = header;
  const from = new ByteReader(bytes);
  const position = (): number => bytes.length - from.left;
  const field = (length: number, end: number): Uint8Array | null =>
    length < 0 ? null : bytes.subarray(end - length, end);
  for (let place = 0; place < count; place += 1) {
    const end = from.signedVarint() + position();
    from.int8(); // attributes, of which none exist
    const sentAt = baseTimestamp + from.signedVarint();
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
    yield { offset, key: field(keyLength, keyEnd), value: field(valueLength, valueEnd), timestamp, content };
  }
  if (from.left > 0) throw new MalformedMessage('a batch has more records than its header says');
}

/** Returns the length of the field, which is negative for null. */
function skipField(record: ByteReader): number {
  const length = record.signedVarint();
  if (length > 0) record.skip(length);
  return length;
}

/** As `openRecords`, but checks all records first and shows each to `visit`. Null: they cannot be read. */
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

/** Decodes all records at once, so it is only for batches that are known to be small. */
export function readStoredRecords(batch: Uint8Array): StoredRecord[] {
  return [...openRecords(batch)()];
}

/** Reads a key or a value, of a record or of one of its headers. */
export function readField(record: ByteReader): Uint8Array | null {
  const length = record.signedVarint();
  return length < 0 ? null : record.bytes(length);
}

/** Each place becomes a sentence in the response. */
const MAX_UNKEYED_PLACES = 100;

/** The places of the first records without a key in any bytes that a client sent. Null: they are not a valid batch. */
export function findUnkeyed(batch: Uint8Array): readonly number[] | null {
  const count = readHeader(batch)?.count ?? 0;
  if (count <= 0 || count > MAX_BATCH_RECORDS) return null;
  const places: number[] = [];
  let place = 0;
  const scan = openValidRecords(batch, (_offset, _timestamp, hasKey) => {
    if (!hasKey && places.length < MAX_UNKEYED_PLACES) places.push(place);
    place += 1;
  });
  return scan === null ? null : places;
}

/**
 * Some producers leave the maximum timestamp to the broker. If it is missing or below the first timestamp, this writes
 * that of the records and a new checksum in place. Unreadable records count as having the first timestamp, and records
 * without timestamps give -1. The batch must have passed `faultOf`.
 */
export function mendMaxTimestamp(batch: Uint8Array): void {
  const { baseTimestamp, maxTimestamp, hasAppendTime } = must(readHeader(batch), 'a batch');
  if (maxTimestamp >= 0 && maxTimestamp >= baseTimestamp) return;
  let latest = -1;
  const scan = openValidRecords(batch, (_offset, timestamp) => {
    latest = Math.max(latest, timestamp);
  });
  if (scan === null || hasAppendTime) latest = Math.max(-1, baseTimestamp);
  setMaxTimestamp(batch, Math.min(latest, Number.MAX_SAFE_INTEGER));
}

export interface PlaceInTime {
  readonly offset: number;
  readonly timestamp: number;
}

/**
 * Finds the first record from `startOffset` on with this timestamp or a later one. If the records cannot be read, that
 * is the start of the batch.
 */
export function findTimeIn(batch: Uint8Array, timestamp: number, startOffset: number): PlaceInTime | null {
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
  const baseTimestamp = deleteHorizonMs ?? header.baseTimestamp;
  const writer = new ByteWriter();
  let count = 0;
  for (const { timestamp, content } of records) {
    count += 1;
    const delta = timestamp - baseTimestamp;
    writer.signedVarint(1 + lengthOfSignedVarint(delta) + content.length);
    writer.int8(0); // attributes
    writer.signedVarint(delta);
    writer.bytes(content);
  }
  const whole = Buffer.concat(writer.finish());
  const isCompressed = header.compression !== UNCOMPRESSED;
  return rewriteBatch(batch, isCompressed ? compressGzip(whole) : whole, {
    count,
    compression: isCompressed ? GZIP : UNCOMPRESSED,
    deleteHorizonMs,
  });
}
