/** Batches whose records Apache Kafka accepts. */
import { batchOf as batchAt, type BatchOptions } from '../../src/kafka/protocol/records.js';

/** The time of all records. Old records would be deleted at once. */
export const TIME = Date.now();

export function batchOf(values: readonly string[], options: BatchOptions = {}): Buffer {
  return batchAt(values, { timestamp: TIME, ...options });
}
