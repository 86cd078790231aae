/**
 * Finds the batch that contains an entry. Earlier releases could take a snapshot within a batch, so the entry after a
 * snapshot may have no key of its own.
 */
import { lastIndexOf, sliceRun } from '../../consensus/raft/entries.ts';
import { MAX_BATCH_ENTRIES } from './appender.ts';
import { get, type KvOperation } from './kv.ts';
import { logKey, type LogBatch } from './layout.ts';

/** The last key of the result is that of the batch, unless it was trimmed. */
export function listBatchesUpTo(index: number): KvOperation {
  return get(logKey(Math.max(0, index - MAX_BATCH_ENTRIES)), { to: logKey(index + 1), keysOnly: true });
}

/** The part of a batch that begins with this entry. Null if the batch does not contain it. */
export function batchFrom(batch: LogBatch, index: number): LogBatch | null {
  const lastIndex = lastIndexOf(batch);
  return index < batch.firstIndex || index > lastIndex ? null : { ...batch, ...sliceRun(batch, index, lastIndex) };
}
