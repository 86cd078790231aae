/** Encodes batches as producers do, without compression, and decodes them as consumers do. */
import { ByteWriter } from './bytes.ts';
import { crc32c } from './crc32c.ts';
import { batchesIn, HEADER_BYTES, TRANSACTIONAL } from './record-batch.ts';
import { openRecords, type StoredRecord } from './stored-records.ts';

export interface BatchOptions {
  readonly count?: number;
  /** The first record's timestamp, which is also the latest one unless `maxTimestamp` differs. */
  readonly timestamp?: number;
  readonly maxTimestamp?: number;
  /** Absent: the producer is not idempotent. */
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly isTransactional?: boolean;
}

/** `records`: used as they are. */
export function makeBatch(records: string | Uint8Array, options: BatchOptions = {}): Buffer {
  const { count = 1, timestamp = 1_000, maxTimestamp = timestamp } = options;
  const { producerId = -1, producerEpoch = -1, baseSequence = -1 } = options;
  const batch = Buffer.alloc(HEADER_BYTES + Buffer.byteLength(records));
  batch.writeInt32BE(batch.length - 12, 8);
  batch.writeInt32BE(-1, 12);
  batch.writeInt8(2, 16);
  batch.writeInt16BE(options.isTransactional === true ? TRANSACTIONAL : 0, 21);
  batch.writeInt32BE(count - 1, 23);
  batch.writeBigInt64BE(int64Of(timestamp), 27);
  batch.writeBigInt64BE(int64Of(maxTimestamp), 35);
  batch.writeBigInt64BE(int64Of(producerId), 43);
  batch.writeInt16BE(producerEpoch, 51);
  batch.writeInt32BE(baseSequence, 53);
  batch.writeInt32BE(count, 57);
  batch.set(Buffer.from(records), HEADER_BYTES);
  batch.writeUInt32BE(crc32c(batch, 21), 17);
  return batch;
}

/** Reading rounds the largest int64 up to 2^63. */
function int64Of(value: number): bigint {
  return value >= 2 ** 63 ? 2n ** 63n - 1n : BigInt(value);
}

export interface KeyedMessage {
  readonly key: string | Uint8Array | null;
  /** Null: deletes the key. */
  readonly value: string | Uint8Array | null;
  readonly headers?: readonly (readonly [string, string | Uint8Array | null])[];
  /** Default: that of the batch. */
  readonly timestamp?: number;
}

/** Creates a batch with valid records. A string is the value of a message without a key. */
export function batchOf(messages: readonly (string | KeyedMessage)[], options: BatchOptions = {}): Buffer {
  const records = new ByteWriter();
  const timestamp = options.timestamp ?? 1_000;
  let maxTimestamp = timestamp;
  for (const [index, given] of messages.entries()) {
    const message = typeof given === 'string' ? { key: null, value: given } : given;
    maxTimestamp = Math.max(maxTimestamp, message.timestamp ?? timestamp);
    writeRecord(records, index, message, timestamp);
  }
  return makeBatch(Buffer.concat(records.finish()), { count: messages.length, ...options, timestamp, maxTimestamp });
}

function writeRecord(to: ByteWriter, index: number, message: KeyedMessage, baseTimestamp: number): void {
  const record = new ByteWriter();
  record.int8(0); // attributes
  record.signedVarint((message.timestamp ?? baseTimestamp) - baseTimestamp);
  record.signedVarint(index);
  writeField(record, message.key);
  writeField(record, message.value);
  const headers = message.headers ?? [];
  record.signedVarint(headers.length);
  for (const [name, value] of headers) {
    writeField(record, name);
    writeField(record, value);
  }
  const chunks = record.finish();
  to.signedVarint(chunks.reduce((sum, { length }) => sum + length, 0));
  for (const chunk of chunks) to.bytes(chunk);
}

function writeField(to: ByteWriter, field: string | Uint8Array | null): void {
  const bytes = typeof field === 'string' ? Buffer.from(field) : field;
  to.signedVarint(bytes?.length ?? -1);
  if (bytes !== null) to.bytes(bytes);
}

/** Reads complete batches, one after another, as a broker returns them. */
export function* readRecords(batches: Uint8Array): Generator<StoredRecord, void, void> {
  for (const batch of batchesIn(batches)) yield* openRecords(batch)();
}
