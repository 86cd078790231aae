/**
 * The header of a record batch (format 2): the fields that a broker must check, and the three that it writes in place.
 * The records themselves stay opaque. The checksum covers only what follows it, so changing the base offset or the
 * leader epoch needs no new one.
 */
import { must } from '../../base/errors/assert.ts';
import { crc32c } from './crc32c.ts';

const BASE_OFFSET = 0;
const LENGTH = 8;
const LEADER_EPOCH = 12;
const MAGIC = 16;
const CHECKSUM = 17;
const ATTRIBUTES = 21;
const LAST_OFFSET_DELTA = 23;
const BASE_TIMESTAMP = 27;
const MAX_TIMESTAMP = 35;
const PRODUCER_ID = 43;
const PRODUCER_EPOCH = 51;
const BASE_SEQUENCE = 53;
const COUNT = 57;
export const HEADER_BYTES = 61;
/** The limit for new batches. It is the largest `batch.num.messages` that librdkafka allows. */
export const MAX_BATCH_RECORDS = 1_000_000;
/** The base offset and the length field, which the length does not include. */
const PREFIX_BYTES = 12;

const COMPRESSION = 0x07;
/** The first timestamp is replaced by the time until which the tombstones or the marker in the batch must stay. */
const DELETE_HORIZON = 0x40;
export const TRANSACTIONAL = 0x10;
const CONTROL_BATCH = 0x20;
const LOG_APPEND_TIME = 0x08;
const TWO_TO_32 = 2 ** 32;

export interface BatchHeader {
  readonly baseOffset: number;
  readonly lastOffset: number;
  /** The size of the whole batch. */
  readonly bytes: number;
  readonly leaderEpoch: number;
  readonly count: number;
  readonly maxTimestamp: number;
  /** -1: the producer is not idempotent. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly isTransactional: boolean;
  /** It contains a marker that ends a transaction, and no messages. */
  readonly isControl: boolean;
  /** See `compression.ts`. */
  readonly compression: number;
  /** The timestamps of the records are relative to it. */
  readonly baseTimestamp: number;
  /** All records have the latest timestamp of the batch, which is when the leader appended it. */
  readonly hasAppendTime: boolean;
  /** Until then, the tombstones or the marker in the batch must stay. Null: no compaction has found any. */
  readonly deleteHorizonMs: number | null;
}

/** Null if the bytes contain no complete header. Nothing else is checked. */
export function readHeader(bytes: Uint8Array, at = 0): BatchHeader | null {
  if (bytes.length - at < HEADER_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset + at, HEADER_BYTES);
  const baseOffset = int64(view, BASE_OFFSET);
  const attributes = view.getInt16(ATTRIBUTES);
  const baseTimestamp = int64(view, BASE_TIMESTAMP);
  return {
    baseOffset,
    lastOffset: baseOffset + view.getInt32(LAST_OFFSET_DELTA),
    bytes: view.getInt32(LENGTH) + PREFIX_BYTES,
    leaderEpoch: view.getInt32(LEADER_EPOCH),
    count: view.getInt32(COUNT),
    maxTimestamp: int64(view, MAX_TIMESTAMP),
    producerId: int64(view, PRODUCER_ID),
    producerEpoch: view.getInt16(PRODUCER_EPOCH),
    baseSequence: view.getInt32(BASE_SEQUENCE),
    isTransactional: (attributes & TRANSACTIONAL) !== 0,
    isControl: (attributes & CONTROL_BATCH) !== 0,
    compression: attributes & COMPRESSION,
    baseTimestamp,
    hasAppendTime: (attributes & LOG_APPEND_TIME) !== 0,
    deleteHorizonMs: (attributes & DELETE_HORIZON) === 0 ? null : baseTimestamp,
  };
}

/** `batches`: one after another. An incomplete one at the end is ignored. */
export function countRecords(batches: Uint8Array): number {
  const view = new DataView(batches.buffer, batches.byteOffset, batches.length);
  let count = 0;
  for (let at = 0; at + HEADER_BYTES <= batches.length;) {
    const end = at + view.getInt32(at + LENGTH) + PREFIX_BYTES;
    if (end <= batches.length) count += view.getInt32(at + COUNT);
    at = end;
  }
  return count;
}

/** Splits batches that follow one another. An incomplete one at the end is ignored. */
export function* batchesIn(batches: Uint8Array): Generator<Uint8Array, void, void> {
  for (let at = 0; ;) {
    const end = at + (readHeader(batches, at)?.bytes ?? Infinity);
    if (end > batches.length || end < at + HEADER_BYTES) return;
    yield batches.subarray(at, end);
    at = end;
  }
}

export interface AbortedStart {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** Tells which batches a reader gets. It must see all batches of a Fetch response in order. */
export class AbortedTransactions {
  /** The aborted transactions that have not started yet, with the earliest one last. */
  readonly #expected: AbortedStart[];
  /** The producers whose aborted transaction has started, and has not reached its marker. */
  readonly #open = new Set<number>();

  constructor(aborted: readonly AbortedStart[]) {
    this.#expected = aborted.toSorted((one, other) => other.firstOffset - one.firstOffset);
  }

  shows({ lastOffset, producerId, isControl, isTransactional, count }: BatchHeader): boolean {
    while ((this.#expected.at(-1)?.firstOffset ?? Infinity) <= lastOffset)
      this.#open.add(must(this.#expected.pop(), 'a transaction').producerId);
    // Compaction may have emptied an earlier marker of the producer.
    if (isControl && count > 0) this.#open.delete(producerId);
    return !isControl && !(isTransactional && this.#open.has(producerId));
  }
}

/** The offset after the last complete batch, or `start` if there is none. */
export function endOfBatches(batches: Uint8Array, start: number): number {
  let end = start;
  for (const batch of batchesIn(batches)) end = must(readHeader(batch), 'a batch').lastOffset + 1;
  return end;
}

export type BatchProblem = 'oldFormat' | 'corrupt' | 'invalid';

/** The length of a message of the oldest format without key and value. */
const SMALLEST_LENGTH = 14;

/** The size of the batch that begins here. 0: it is incomplete. */
export function sizeOfBatch(bytes: Uint8Array, at: number): number | 'corrupt' {
  if (bytes.length - at < PREFIX_BYTES) return 0;
  const length = new DataView(bytes.buffer, bytes.byteOffset + at, PREFIX_BYTES).getInt32(LENGTH);
  if (length < SMALLEST_LENGTH || (bytes[at + MAGIC] ?? 0) > 2) return 'corrupt';
  return at + PREFIX_BYTES + length > bytes.length ? 0 : PREFIX_BYTES + length;
}

/** Returns the single batch that a client sent. As in Kafka, an incomplete one after it is ignored. */
export function onlyBatchIn(bytes: Uint8Array): Uint8Array | BatchProblem {
  const size = sizeOfBatch(bytes, 0);
  if (size === 'corrupt') return size;
  if (size === 0) return 'invalid';
  if (bytes[MAGIC] !== 2) return 'oldFormat';
  const next = sizeOfBatch(bytes, size);
  if (next !== 0) return next === 'corrupt' ? next : 'invalid';
  return size === bytes.length ? bytes : bytes.subarray(0, size);
}

/** Checks the single batch that a client sent. Null: it is valid. */
export function problemOf(given: Uint8Array): BatchProblem | null {
  const bytes = onlyBatchIn(given);
  if (typeof bytes === 'string') return bytes;
  const header = readHeader(bytes);
  if (header === null || !hasRightChecksum(bytes)) return 'corrupt';
  const view = new DataView(bytes.buffer, bytes.byteOffset, HEADER_BYTES);
  const fits = header.count > 0 && header.count === view.getInt32(LAST_OFFSET_DELTA) + 1;
  return header.isControl || !fits || header.count > MAX_BATCH_RECORDS ? 'invalid' : null;
}

/** The bytes must be a complete batch. */
export function hasRightChecksum(bytes: Uint8Array): boolean {
  const view = new DataView(bytes.buffer, bytes.byteOffset, HEADER_BYTES);
  return crc32c(bytes, ATTRIBUTES) === view.getUint32(CHECKSUM);
}

/** Sets the batch's base offset and leader epoch. */
export function placeBatch(bytes: Uint8Array, baseOffset: number, leaderEpoch: number): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, HEADER_BYTES);
  setInt64(view, BASE_OFFSET, baseOffset);
  view.setInt32(LEADER_EPOCH, leaderEpoch);
}

/** Sets the append time of a batch, for topics whose `message.timestamp.type` is `LogAppendTime`. */
export function stampBatch(bytes: Uint8Array, timestamp: number): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, HEADER_BYTES);
  view.setInt16(ATTRIBUTES, view.getInt16(ATTRIBUTES) | LOG_APPEND_TIME);
  setInt64(view, MAX_TIMESTAMP, timestamp);
  view.setUint32(CHECKSUM, crc32c(bytes, ATTRIBUTES));
}

/** The codec of a batch whose header may be incomplete. */
export function compressionOf(bytes: Uint8Array): number {
  return (bytes[ATTRIBUTES + 1] ?? 0) & COMPRESSION;
}

/** The base timestamp without the rounding of numbers above 2^53. */
export function exactBaseTimestamp(bytes: Uint8Array): bigint {
  return new DataView(bytes.buffer, bytes.byteOffset, HEADER_BYTES).getBigInt64(BASE_TIMESTAMP);
}

/**
 * Sets the batch's maximum timestamp, and its timestamp type to CreateTime, so that the records' own timestamps apply.
 */
export function setMaxTimestamp(bytes: Uint8Array, timestamp: number): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, HEADER_BYTES);
  view.setInt16(ATTRIBUTES, view.getInt16(ATTRIBUTES) & ~LOG_APPEND_TIME);
  setInt64(view, MAX_TIMESTAMP, timestamp);
  view.setUint32(CHECKSUM, crc32c(bytes, ATTRIBUTES));
}

/** The batch must have no records after this offset. */
export function setLastOffset(bytes: Uint8Array, lastOffset: number): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, HEADER_BYTES);
  view.setInt32(LAST_OFFSET_DELTA, lastOffset - int64(view, BASE_OFFSET));
  view.setUint32(CHECKSUM, crc32c(bytes, ATTRIBUTES));
}

export type Sender = Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence'>;

/** Copies a batch of a log as another producer would send it, outside of a transaction. */
export function resentBatch(batch: Uint8Array, { producerId, producerEpoch, baseSequence }: Sender): Uint8Array {
  const bytes = new Uint8Array(batch);
  const view = new DataView(bytes.buffer);
  placeBatch(bytes, 0, -1);
  view.setInt16(ATTRIBUTES, view.getInt16(ATTRIBUTES) & ~TRANSACTIONAL);
  setInt64(view, PRODUCER_ID, producerId);
  view.setInt16(PRODUCER_EPOCH, producerEpoch);
  view.setInt32(BASE_SEQUENCE, baseSequence);
  view.setUint32(CHECKSUM, crc32c(bytes, ATTRIBUTES));
  return bytes;
}

export interface Rewritten extends Pick<BatchHeader, 'count' | 'compression' | 'deleteHorizonMs'> {
  /** Default: the delete horizon, or that of the batch. */
  readonly baseTimestamp?: bigint;
}

/** Copies a batch with other records. Its offsets and its producer's sequence numbers stay. */
export function rewriteBatch(
  batch: Uint8Array,
  records: Uint8Array,
  { count, compression, deleteHorizonMs, baseTimestamp }: Rewritten,
): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + records.length);
  bytes.set(batch.subarray(0, HEADER_BYTES));
  bytes.set(records, HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  const attributes = (view.getInt16(ATTRIBUTES) & ~COMPRESSION & ~DELETE_HORIZON) | compression;
  view.setInt32(LENGTH, bytes.length - PREFIX_BYTES);
  view.setInt16(ATTRIBUTES, deleteHorizonMs === null ? attributes : attributes | DELETE_HORIZON);
  if (baseTimestamp !== undefined) view.setBigInt64(BASE_TIMESTAMP, baseTimestamp);
  else if (deleteHorizonMs !== null) setInt64(view, BASE_TIMESTAMP, deleteHorizonMs);
  view.setInt32(COUNT, count);
  view.setUint32(CHECKSUM, crc32c(bytes, ATTRIBUTES));
  return bytes;
}

/** Copies a batch without its records. The copy is not transactional, and the copy of a marker has no producer. */
export function emptyBatch(batch: Uint8Array): Uint8Array {
  const bytes = batch.slice(0, HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  if ((view.getInt16(ATTRIBUTES) & CONTROL_BATCH) !== 0) setInt64(view, PRODUCER_ID, -1);
  view.setInt32(LENGTH, HEADER_BYTES - PREFIX_BYTES);
  view.setInt16(ATTRIBUTES, 0);
  view.setInt32(COUNT, 0);
  view.setUint32(CHECKSUM, crc32c(bytes, ATTRIBUTES));
  return bytes;
}

/** A batch without records and without a producer, which only moves a reader beyond this offset. */
export function gapBatch(offset: number, leaderEpoch: number): Uint8Array {
  const bytes = emptyBatch(markerBatch({ commits: false, number: 0 }, { producerId: -1, producerEpoch: -1 }, -1));
  placeBatch(bytes, offset, leaderEpoch);
  return bytes;
}

function int64(view: DataView, at: number): number {
  return view.getInt32(at) * TWO_TO_32 + view.getUint32(at + 4);
}

function setInt64(view: DataView, at: number, value: number): void {
  view.setInt32(at, Math.floor(value / TWO_TO_32));
  view.setUint32(at + 4, value >>> 0);
}

/** A transaction marker in a log. */
export interface Marker {
  readonly commits: boolean;
  /** The number of the transaction. Kafka stores the epoch of its coordinator in this place. */
  readonly number: number;
}

/** Its control record: the length, attributes and deltas, a key of 4 bytes, a value of 6, and no headers. */
const MARKER_RECORD = [32, 0, 0, 0, 8, 0, 0, 0, 0, 12, 0, 0, 0, 0, 0, 0, 0];
const KEY_TYPE = HEADER_BYTES + 7;
const VALUE_NUMBER = HEADER_BYTES + 12;

/** Creates the batch that ends a producer's transaction in one partition. */
export function markerBatch(
  { commits, number }: Marker,
  { producerId, producerEpoch }: Pick<BatchHeader, 'producerId' | 'producerEpoch'>,
  timestamp: number,
): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + MARKER_RECORD.length);
  bytes.set(MARKER_RECORD, HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  view.setInt32(LENGTH, bytes.length - PREFIX_BYTES);
  view.setInt8(MAGIC, 2);
  view.setInt16(ATTRIBUTES, TRANSACTIONAL | CONTROL_BATCH);
  for (const index of [BASE_TIMESTAMP, MAX_TIMESTAMP]) setInt64(view, index, timestamp);
  setInt64(view, PRODUCER_ID, producerId);
  view.setInt16(PRODUCER_EPOCH, producerEpoch);
  view.setInt32(BASE_SEQUENCE, -1);
  view.setInt32(COUNT, 1);
  view.setInt16(KEY_TYPE, commits ? 1 : 0);
  view.setInt32(VALUE_NUMBER, number);
  view.setUint32(CHECKSUM, crc32c(bytes, ATTRIBUTES));
  return bytes;
}

/** `bytes`: a control batch. */
export function readMarker(bytes: Uint8Array): Marker {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return { commits: view.getInt16(KEY_TYPE) === 1, number: view.getInt32(VALUE_NUMBER) };
}
