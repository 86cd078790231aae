/** Deletes old messages by the settings of their topic, but none that may be uncommitted. */
import type { PartitionLog } from './partition-log.ts';
import type { PartitionState } from './partition-state.ts';
import type { Segment } from './segment.ts';

type Retention = Pick<PartitionState, 'retentionMs' | 'retentionBytes' | 'segmentMs'>;

export interface RetentionCheck {
  readonly unixMs: number;
  readonly highWatermark: number;
  /**
   * The broker has refused a write for lack of space. Retention then deletes all that it may, not only whole segments.
   */
  readonly isFull: boolean;
  /** Default: `frequent`. */
  readonly turn?: RetentionTurn;
}

/**
 * `frequent`: one of this broker's own checks, which spare recently written messages with old timestamps. `scheduled`:
 * a check at the configured interval, which spares nothing, as in Kafka. `between`: the time between two scheduled
 * checks.
 */
export type RetentionTurn = 'frequent' | 'scheduled' | 'between';

type Schedule = Partial<Record<'log.retention.check.interval.ms' | 'log.initial.task.delay.ms', number>>;

/** Kafka's default of `log.retention.check.interval.ms`. */
const KAFKA_CHECKS_EVERY_MS = 300_000;
/** Kafka's default of `log.initial.task.delay.ms`. */
const KAFKA_BEGINS_AFTER_MS = 30_000;

/**
 * Schedules the retention checks. Kafka's sample `server.properties` sets the default interval, so that value counts as
 * unset.
 */
export class RetentionChecks {
  /** Null if no interval is configured. */
  readonly #intervalMs: number | null;
  #nextAt: number;

  constructor(given: Schedule, now: number) {
    const { 'log.retention.check.interval.ms': intervalMs = KAFKA_CHECKS_EVERY_MS } = given;
    this.#intervalMs = intervalMs === KAFKA_CHECKS_EVERY_MS ? null : intervalMs;
    this.#nextAt = now + (given['log.initial.task.delay.ms'] ?? Math.min(intervalMs, KAFKA_BEGINS_AFTER_MS));
  }

  take(now: number): RetentionTurn {
    if (this.#intervalMs === null) return 'frequent';
    if (now < this.#nextAt) return 'between';
    this.#nextAt = now + this.#intervalMs;
    return 'scheduled';
  }
}

export function expire(log: PartitionLog, retention: Retention, check: RetentionCheck): void {
  const { segments } = log;
  log.transactions.forget(log.startOffset, check.highWatermark);
  for (let index = segments.length - 1; segments[index]?.heldSinceMs === null; index -= 1) {
    (segments[index] as Segment).heldSinceMs = check.unixMs;
  }
  if (check.turn !== 'between' || check.isFull) log.deleteBefore(endOfExpired(log, retention, check));
  if (check.isFull) expireBatches(log, retention, check);
}

function endOfExpired(log: PartitionLog, retention: Retention, check: RetentionCheck): number {
  const { segments } = log;
  let start = 0;
  for (let index = 0, excess = excessOf(log, retention); index < segments.length; index += 1) {
    const segment = segments[index] as Segment;
    const next = segments[index + 1];
    const agedMs = log.agedMs(segment.endOffset - 1);
    const then = agedMs === 0 ? check : { ...check, unixMs: check.unixMs + agedMs };
    const isExcess = segment.bytes <= excess && (next !== undefined || check.turn === 'scheduled');
    const isDue =
      isExcess || isAgedOut(segment, retention, check.unixMs, agedMs) || hasExpired(segment, next, retention, then);
    if (!isDue || segment.endOffset > check.highWatermark) break;
    excess -= segment.bytes;
    start = segment.endOffset;
  }
  return start;
}

/**
 * Whether a test has aged the segment beyond its retention or beyond one of Kafka's check intervals. If so, it is not a
 * fixture that must stay readable.
 */
function isAgedOut({ maxTimestamp }: Segment, { retentionMs }: Retention, unixMs: number, agedMs: number): boolean {
  if (agedMs === 0 || retentionMs < 0 || maxTimestamp < 0) return false;
  const ownMs = unixMs - maxTimestamp;
  return ownMs + agedMs > retentionMs && (ownMs <= retentionMs || agedMs >= KAFKA_CHECKS_EVERY_MS);
}

function excessOf({ bytes }: PartitionLog, { retentionBytes }: Retention): number {
  return retentionBytes < 0 ? -1 : bytes - retentionBytes;
}

/**
 * Whether a segment has expired. As in Kafka, its age is that of its latest message. But Kafka checks every five
 * minutes and this broker twice a second, so messages with old timestamps would vanish before a test has read them. The
 * broker must therefore have held the active segment for the retention time, and a segment that was rolled only because
 * of its timestamps for `segment.ms`.
 */
function hasExpired(
  segment: Segment,
  next: Segment | undefined,
  { retentionMs, segmentMs }: Retention,
  check: RetentionCheck,
): boolean {
  const { unixMs } = check;
  if (retentionMs < 0 || unixMs - segment.maxTimestamp <= retentionMs) return false;
  const heldMs = unixMs - (segment.heldSinceMs ?? unixMs);
  if (heldMs > retentionMs) return true;
  if (segment.maxTimestamp < 0) return false;
  if (check.isFull || check.turn === 'scheduled') return true;
  return next !== undefined && (next.firstTimestamp - segment.firstTimestamp <= segmentMs || heldMs > segmentMs);
}

/** Deletes expired batches within a segment, since one segment of the default size can fill a broker's whole memory. */
function expireBatches(log: PartitionLog, retention: Retention, { unixMs, highWatermark }: RetentionCheck): void {
  const excess = excessOf(log, retention);
  let start = log.startOffset;
  for (const { maxTimestamp, position, bytes, lastOffset } of log.segments[0]?.batchesFrom(start) ?? []) {
    const isOld =
      retention.retentionMs >= 0 &&
      maxTimestamp >= 0 &&
      unixMs + log.agedMs(lastOffset) - maxTimestamp > retention.retentionMs;
    if (lastOffset >= highWatermark || !(isOld || position + bytes <= excess)) break;
    start = lastOffset + 1;
  }
  log.deleteBefore(start);
  log.trim();
}
