/**
 * What a log holds from an offset on. A group can be behind the log end offset and still have no message left, since
 * transaction markers, aborted messages and the gaps of compaction have offsets too.
 */
import { openRecords } from '../../protocol/stored-records.ts';
import type { Broker } from '../broker.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import type { PartitionKey } from '../log/partition-state.ts';
import type { Segment, StoredBatch } from '../log/segment.ts';

export interface LogPosition {
  readonly key: PartitionKey;
  readonly offset: number;
}

/** `messages` includes those of open transactions. `aborted`: only messages that `read_committed` skips. */
export type LogTail = 'messages' | 'aborted' | 'nothing';

/** Null if this broker does not lead the partition, or cannot read its log. */
export function findLogTail(broker: Broker, { key, offset }: LogPosition): LogTail | null {
  const replica = broker.replicaAt(key);
  if (replica?.leadership?.hasReliableHighWatermark !== true) return null;
  return broker.logs.attempt(replica, () => tailOf(replica.log, offset)) ?? null;
}

function tailOf(log: PartitionLog, from: number): LogTail {
  let tail: LogTail = 'nothing';
  for (const segment of log.segments.filter(({ endOffset }) => endOffset > from)) {
    for (const batch of segment.batchesFrom(from)) {
      if (batch.isControl || !hasRecordsFrom(segment, batch, from)) continue;
      if (!log.transactions.isAborted(batch)) return 'messages';
      tail = 'aborted';
    }
  }
  return tail;
}

function hasRecordsFrom(segment: Segment, batch: StoredBatch, from: number): boolean {
  const { count, baseOffset, lastOffset, position, bytes } = batch;
  const removed = lastOffset + 1 - baseOffset - count;
  if (count === 0 || from <= baseOffset || lastOffset - from >= removed) return count > 0;
  // A compacted batch keeps its last offset, even without that record.
  const [record] = openRecords(segment.read(position, bytes))((offset) => offset >= from);
  return record !== undefined;
}
