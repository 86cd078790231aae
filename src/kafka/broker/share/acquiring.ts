/** Finds the next messages of a share partition in its log. Only the batches with acquired messages are read. */
import type { LogExtent } from '../log/partition-log.ts';
import type { StoredBatch } from '../log/segment.ts';
import { groupSetting } from '../settings/group-settings.ts';
import type { Acquired, Deliveries, LogBatch, Wanted } from './deliveries.ts';
import type { ShareHost } from './host.ts';
import type { SharePartition, SharePartitions } from './share-partitions.ts';

type Host = ShareHost & { readonly sharePartitions: SharePartitions };
type Limits = Pick<Wanted, 'maxRecords'> & { readonly maxBytes: number };

export interface Taken {
  readonly records: Uint8Array;
  readonly acquiredRecords: readonly Acquired[];
}

interface Read {
  readonly extent: LogExtent;
  readonly firstOffset: number;
  /** Later batches are not needed. */
  readonly lastOffset: number;
}

/** Null: no message is available. */
export function acquireFrom(host: Host, partition: SharePartition, wanted: Wanted & Limits): Taken | null {
  const { groupId, deliveries } = partition;
  const read = deliveries && findRead(host, partition, deliveries, wanted);
  if (deliveries === null || read === null) return null;
  const batches = batchesOf(host, partition, read);
  const { start } = deliveries;
  const acquiredRecords = deliveries.acquire(batches, wanted, host.sharePartitions.rulesOf(groupId));
  const first = batches.find(({ lastOffset }) => lastOffset >= (acquiredRecords[0]?.firstOffset ?? Infinity));
  const last = batches.findLast(({ baseOffset }) => baseOffset <= (acquiredRecords.at(-1)?.lastOffset ?? -1));
  // Skipped messages are finished, and more may follow them.
  if (deliveries.start !== start || batches.some(({ isSkipped }) => isSkipped)) host.sharePartitions.store(partition);
  if (first === undefined || last === undefined) return null;
  host.sharePartitions.watchLocks(partition);
  return {
    records: read.extent.segment.read(first.position, last.position + last.bytes - first.position),
    acquiredRecords,
  };
}

function batchesOf(host: Host, { groupId, replica }: SharePartition, read: Read): (LogBatch & StoredBatch)[] {
  const { segment, position, length } = read.extent;
  const skips = readsCommitted(host, groupId);
  const batches: (LogBatch & StoredBatch)[] = [];
  for (const batch of segment.batchesFrom(read.firstOffset)) {
    if (batch.position >= position + length || (batches.length > 0 && batch.baseOffset > read.lastOffset)) break;
    batches.push({ isSkipped: skips && !batch.isControl && replica.log.transactions.isAborted(batch), ...batch });
  }
  return batches;
}

export function readableBytes(host: Host, partition: SharePartition): number {
  const { replica, deliveries } = partition;
  const find = (): Read | null => deliveries && findRead(host, partition, deliveries, { maxRecords: 1, maxBytes: 1 });
  const extent = host.logs.attempt(replica, find)?.extent;
  return extent?.isBehind === true ? Infinity : (extent?.readable ?? 0);
}

function findRead(host: Host, partition: SharePartition, deliveries: Deliveries, limits: Limits): Read | null {
  const { groupId, replica } = partition;
  const { log } = replica;
  if (log.startOffset > deliveries.start) {
    deliveries.finish({ firstOffset: deliveries.start, lastOffset: log.startOffset - 1 });
    host.sharePartitions.store(partition);
  }
  const next = deliveries.nextRead(limits.maxRecords, host.sharePartitions.rulesOf(groupId));
  const end = readsCommitted(host, groupId) ? replica.lastStableOffset : replica.highWatermark;
  const extent = next !== null && next.firstOffset < end ? log.find(next.firstOffset, limits.maxBytes, end) : null;
  return next && extent && { ...next, extent };
}

function readsCommitted(host: Host, groupId: string): boolean {
  return groupSetting(host, groupId, 'share.isolation.level') === 'read_committed';
}
