/** What users rely on in a compacted log, checked on one replica. */
import type { PartitionLog } from '../../broker/log/partition-log.js';
import { splitBatches, batchesOf, messagesIn, type Message } from './batches.js';
import { demand } from '../checks/violation.js';
import { mayBeGone, type LastMessage } from './last-messages.js';

export interface CompactedLog {
  /** The partition and its broker. */
  readonly name: string;
  readonly log: PartitionLog;
  readonly nowMs: number;
  readonly deleteRetentionMs: number;
  /** The offsets of the tombstones that this log has had. A replica that was away for too long may have missed some. */
  readonly tombstones: Set<number>;
}

/** `last`: the last committed messages of their keys. */
export function checkCompacted(compacted: CompactedLog, last: readonly LastMessage[]): void {
  const { name, log, nowMs, deleteRetentionMs, tombstones } = compacted;
  for (const message of last) {
    const { key, offset, isTombstone } = message;
    const isThere = messageAt(log, offset) !== undefined;
    demand(
      isThere || mayBeGone(message, nowMs, deleteRetentionMs),
      'last message of a key stays',
      () => `${name}: the last message of ${key} at offset ${offset} is gone`,
    );
    if (isThere && isTombstone) tombstones.add(offset);
    if (isThere || !tombstones.delete(offset)) continue;
    demand(
      !hasKey(log, key, offset),
      'deleted key stays deleted',
      () => `${name}: the tombstone of ${key} at offset ${offset} is gone before an earlier message`,
    );
  }
}

function messageAt(log: PartitionLog, offset: number): Message | undefined {
  for (const { batch } of splitBatches(log.read(offset, 1, Infinity))) {
    return messagesIn(batch).find((message) => message.offset === offset);
  }
  return undefined;
}

function hasKey(log: PartitionLog, key: string, before: number): boolean {
  for (const { isControl, batch } of batchesOf(log, log.startOffset, before)) {
    if (!isControl && messagesIn(batch).some((message) => message.key === key)) return true;
  }
  return false;
}
