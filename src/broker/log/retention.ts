/** Deletes old messages by the settings of their topic, but none that may be uncommitted. */
import type { PartitionLog } from './partition-log.js';
import type { PartitionState } from './partition-state.js';
import type { Segment } from './segment.js';

type Retention = Pick<PartitionState, 'retentionMs' | 'retentionBytes' | 'segmentMs'>;

export interface RetentionCheck {
  readonly unixMs: number;
  readonly highWatermark: number;
  /** The broker has had to refuse a write. It then deletes all that it may, and not only whole segments. */
  readonly isFull: boolean;
}

export function expire(log: PartitionLog, retention: Retention, check: RetentionCheck): void {
  const { segments } = log;
  log.transactions.forget(log.startOffset, check.highWatermark);
  for (let place = segments.length - 1; segments[place]?.heldSinceMs === null; place -= 1) {
    (segments[place] as Segment).heldSinceMs = check.unixMs;
  }
  let start = 0;
  for (let [place, excess] = [0, excessOf(log, retention)]; place < segments.length; place += 1) {
    const [segment, next] = [segments[place] as Segment, segments[place + 1]];
    const isDue = (next !== undefined && segment.bytes <= excess) || hasExpired(segment, next, retention, check);
    if (!isDue || segment.endOffset > check.highWatermark) break;
    excess -= segment.bytes;
    start = segment.endOffset;
  }
  log.deleteBefore(start);
  if (check.isFull) expireBatches(log, retention, check);
}

function excessOf({ bytes }: PartitionLog, { retentionBytes }: Retention): number {
  return retentionBytes < 0 ? -1 : bytes - retentionBytes;
}

/**
 * As in Kafka, a segment is as old as its latest message. But Kafka checks every five minutes and this broker twice a
 * second, so messages with old timestamps would vanish before a test has read them. The broker must therefore have
 * held the newest segment for the retention time, and one that only its timestamps have closed for `segment.ms`.
 */
function hasExpired(
  segment: Segment,
  next: Segment | undefined,
  { retentionMs, segmentMs }: Retention,
  { unixMs, isFull }: RetentionCheck,
): boolean {
  if (retentionMs < 0 || unixMs - segment.maxTimestamp <= retentionMs) return false;
  const heldMs = unixMs - (segment.heldSinceMs ?? unixMs);
  if (heldMs > retentionMs) return true;
  if (segment.maxTimestamp < 0) return false;
  return (
    isFull || (next !== undefined && (next.firstTimestamp - segment.firstTimestamp <= segmentMs || heldMs > segmentMs))
  );
}

/** A segment of the default size can fill the whole memory of a broker. */
function expireBatches(log: PartitionLog, retention: Retention, { unixMs, highWatermark }: RetentionCheck): void {
  const excess = excessOf(log, retention);
  let start = log.startOffset;
  for (const { maxTimestamp, position, bytes, lastOffset } of log.segments[0]?.batchesFrom(start) ?? []) {
    const isOld = retention.retentionMs >= 0 && maxTimestamp >= 0 && unixMs - maxTimestamp > retention.retentionMs;
    if (lastOffset >= highWatermark || !(isOld || position + bytes <= excess)) break;
    start = lastOffset + 1;
  }
  log.deleteBefore(start);
  log.trim();
}
