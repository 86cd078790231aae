/** The batches in a log, and the messages in them. */
import { must } from '../../base/errors/assert.ts';
import type { PartitionLog } from '../../kafka/broker/log/partition-log.ts';
import { readHeader, type BatchHeader } from '../../kafka/protocol/record-batch.ts';
import type { KeyedMessage } from '../../kafka/protocol/records.ts';
import { readStoredRecords } from '../../kafka/protocol/stored-records.ts';
import { drawChance, drawFraction, type Random } from '../../base/random/random.ts';

const KEYS = 16;
const DELETION_RATE = 0.3;
const decoder = new TextDecoder();

export interface Message {
  readonly key: string | null;
  /** Null for a tombstone. */
  readonly value: string | null;
  readonly offset: number;
  readonly timestamp: number;
}

/** Some keys are written often, and others so rarely that their last message becomes old. */
function drawKey(random: Random): string {
  return `k${Math.floor(drawFraction(random) ** 3 * KEYS)}`;
}

/** The first message identifies the batch by its value. Others may delete their key. */
export function drawMessages(random: Random, content: string, count: number): KeyedMessage[] {
  return Array.from({ length: count }, (_, position) => {
    const isDeletion = position > 0 && drawChance(random, DELETION_RATE);
    const value = position === 0 ? content : `${content}.${position}`;
    return { key: drawKey(random), value: isDeletion ? null : value };
  });
}

export function messagesIn(batch: Uint8Array): Message[] {
  return readStoredRecords(batch).map(({ offset, timestamp, key, value }) => {
    const text = (field: Uint8Array | null): string | null => (field === null ? null : decoder.decode(field));
    return { offset, timestamp, key: text(key), value: text(value) };
  });
}

/**
 * The value that identifies a batch. `batch` must be as it was written, since compaction may remove the first message.
 */
export function contentOf(batch: Uint8Array): string {
  return messagesIn(batch)[0]?.value ?? '';
}

export interface PlacedBatch extends BatchHeader {
  readonly batch: Uint8Array;
}

/** The batches of a log that begin in [from, to), and the one that contains `from`. */
export function* batchesOf(log: PartitionLog, from: number, to: number): Generator<PlacedBatch, void, void> {
  for (let offset = from; offset < to;) {
    const records = log.read(offset, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);
    if (records.length === 0) return;
    for (const placed of splitBatches(records)) {
      if (placed.baseOffset >= to) return;
      yield placed;
      offset = placed.lastOffset + 1;
    }
  }
}

export function* splitBatches(records: Uint8Array): Generator<PlacedBatch, void, void> {
  for (let at = 0; at < records.length;) {
    const header = must(readHeader(records, at), 'whole batches');
    yield { ...header, batch: records.subarray(at, at + header.bytes) };
    at += header.bytes;
  }
}
