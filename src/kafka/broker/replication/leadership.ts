/**
 * The leader role for one partition: appends produced batches, tracks the followers' progress, and derives the high
 * watermark and the ISR from it.
 */
import { must } from '../../../base/errors/assert.ts';
import type { ErrorValue } from '../../../base/errors/errors.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import {
  markerBatch,
  placeBatch,
  readHeader,
  stampBatch,
  type BatchHeader,
  type Marker,
} from '../../protocol/record-batch.ts';
import { repairMaxTimestamp } from '../../protocol/stored-records.ts';
import type { Deadlines } from '../deadlines.ts';
import { defaultOf } from '../settings/catalog.ts';
import type { EpochEnd, PartitionLog } from '../log/partition-log.ts';
import type { PartitionState } from '../log/partition-state.ts';

/**
 * An ISR that the leader has proposed. Unless it was refused, it may already be in effect, so its replicas count as in
 * sync too.
 */
export interface IsrReport {
  readonly isr: readonly number[];
  /**
   * The broker epochs of those replicas. A retried report keeps them, since a broker that has registered again may have
   * lost its log.
   */
  readonly isrEpochs: readonly number[];
  /** True while the report is in flight, or accepted and not in the image yet. False: its outcome is unknown. */
  isOpen: boolean;
}

/** One registration of a broker. */
export interface Registration {
  readonly id: number;
  readonly epoch: number;
}

/** The broker registrations in the metadata. */
export interface Registrations {
  readonly isAlive: (broker: Registration) => boolean;
  /** The epoch of the broker's current registration. */
  readonly epochOf: (id: number) => number;
}

interface Follower {
  /** The broker epoch in the follower's last fetch, or 0 if it has not fetched. */
  brokerEpoch: number;
  /** The follower's log end offset, or -1 if it has not fetched in this leader epoch. */
  endOffset: number;
  startOffset: number;
  /** The last time at which the leader's log had nothing that the follower lacks now. */
  caughtUpAt: number;
  /** A leader log end offset that the follower must reach, and the time at which the log ended there. */
  goalOffset: number;
  goalAt: number;
  /**
   * The follower is outside the ISR but keeps up. The high watermark waits for it, or steady writes would keep it out
   * forever.
   */
  isJoining: boolean;
  /**
   * The follower left the ISR because of lag, and has not fetched since. It may still be level with a high watermark
   * that has not moved.
   */
  isSilent: boolean;
}

const UNHEARD: Readonly<Follower> = {
  brokerEpoch: 0,
  endOffset: -1,
  startOffset: -1,
  caughtUpAt: -Infinity,
  goalOffset: 0,
  goalAt: -Infinity,
  isJoining: false,
  isSilent: false,
};

export interface AppendOptions {
  readonly unixMs: number;
  readonly transaction: number | null;
}

export interface Appended {
  readonly baseOffset: number;
  readonly lastOffset: number;
  /** -1: messages keep their producer's timestamps. */
  readonly logAppendTimeMs: number;
}

/** A write that waits until all in-sync replicas have it. */
interface CommitWait {
  readonly lastOffset: number;
  readonly done: (error: ErrorNumber) => void;
}

export interface LeadershipOptions {
  readonly brokerId: number;
  readonly log: PartitionLog;
  /** The high watermark as known before this broker became leader. */
  readonly highWatermark: number;
  /** Called when the high watermark has advanced, or when a follower has caught up and may join the ISR. */
  readonly moved: () => void;
}

export class Leadership {
  readonly epoch: number;
  /** The end of the log when this leadership began. Messages before it may be committed without this broker knowing. */
  readonly startOffset: number;
  readonly #brokerId: number;
  readonly #log: PartitionLog;
  readonly #moved: () => void;
  readonly #followers = new Map<number, Follower>();
  readonly #waits = new Set<CommitWait>();
  #state: PartitionState;
  #report: IsrReport | null = null;
  #highWatermark: number;

  constructor({ brokerId, log, highWatermark, moved }: LeadershipOptions, state: PartitionState, now: number) {
    this.epoch = state.leaderEpoch;
    this.startOffset = log.endOffset;
    this.#brokerId = brokerId;
    this.#log = log;
    this.#moved = moved;
    this.#state = state;
    this.#highWatermark = highWatermark;
    this.update(state, now);
  }

  get highWatermark(): number {
    return this.#highWatermark;
  }

  /**
   * Whether the high watermark is reliable in this epoch. Until then, a client could get an end offset that later moves
   * back.
   */
  get hasReliableHighWatermark(): boolean {
    return this.#highWatermark >= this.startOffset;
  }

  /** The end of each follower's log, as far as this broker knows. */
  get followerEnds(): ReadonlyMap<number, number> {
    return new Map(Array.from(this.#followers, ([id, { endOffset }]) => [id, endOffset]));
  }

  endOf(epoch: number): EpochEnd {
    return endOfEpoch(this.#log, epoch, this.epoch);
  }

  /**
   * Chooses the follower for a consumer at this offset: the most advanced in-sync follower that has the offset.
   * `isNear` selects the eligible brokers.
   */
  followerToRead(offset: number, isNear: (id: number) => boolean): number | undefined {
    const able = [...this.#followers].filter(
      ([id, { startOffset, endOffset }]) =>
        this.#state.isr.includes(id) && startOffset <= offset && offset <= endOffset && isNear(id),
    );
    able.sort(
      ([oneId, one], [otherId, other]) =>
        one.endOffset - other.endOffset || one.caughtUpAt - other.caughtUpAt || oneId - otherId,
    );
    return able.at(-1)?.[0];
  }

  /** The offset before which no running replica has messages. */
  lowWatermark(isRunning: (id: number) => boolean): number {
    const starts = Array.from(this.#followers, ([id, { startOffset }]) => (isRunning(id) ? startOffset : Infinity));
    return Math.min(this.#log.startOffset, ...starts);
  }

  /** The set of replicas has changed under the same leader. */
  update(state: PartitionState, now: number): void {
    if (state.partitionEpoch > this.#state.partitionEpoch) this.#report = null;
    const { isr } = this.#state;
    this.#state = state;
    for (const id of this.#followers.keys()) if (!state.replicas.includes(id)) this.#followers.delete(id);
    for (const id of state.replicas) {
      if (id === this.#brokerId) continue;
      const follower = this.#followers.get(id) ?? { ...UNHEARD };
      const hasEntered = state.isr.includes(id) && !(this.#followers.has(id) && isr.includes(id));
      if (hasEntered) follower.caughtUpAt = now;
      const hasLeft = isr.includes(id) && !state.isr.includes(id);
      if (hasLeft) noteLeft(follower, now, state);
      this.#followers.set(id, follower);
    }
    this.#advance();
  }

  /**
   * Appends a batch that has passed `validateBatch`. `transaction`: the number of the producer's open transaction, if
   * the metadata has confirmed that it includes this partition. Returns 'unconfirmed' for a transaction's first batch
   * without that confirmation.
   */
  append(batch: Uint8Array, { unixMs, transaction }: AppendOptions): Appended | ErrorNumber | 'unconfirmed' {
    const { stampsOnAppend } = this.#state;
    const header = must(readHeader(batch), 'a batch');
    const verdict = this.#log.producers.check(header);
    if (verdict.kind !== 'new' && !stampsOnAppend) this.#log.offer(header, this.#state);
    if (verdict.kind === 'outOfOrder') return ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
    if (verdict.kind === 'staleEpoch') return ErrorCode.INVALID_PRODUCER_EPOCH;
    if (verdict.kind === 'repeated') return { ...verdict, logAppendTimeMs: verdict.maxTimestamp };
    const refusal = this.#refuseTransaction(header, transaction);
    if (refusal !== null) return refusal;
    const baseOffset = this.#log.endOffset;
    if (stampsOnAppend) stampBatch(batch, unixMs);
    else repairMaxTimestamp(batch);
    placeBatch(batch, baseOffset, this.epoch);
    this.#log.append(batch, this.#state);
    this.#advance();
    return { baseOffset, lastOffset: baseOffset + header.count - 1, logAppendTimeMs: stampsOnAppend ? unixMs : -1 };
  }

  /**
   * Refuses a transactional batch whose partition is not verified, since the transaction could otherwise hang forever
   * (KIP-890).
   */
  #refuseTransaction(
    { producerId, isTransactional }: BatchHeader,
    transaction: number | null,
  ): ErrorNumber | 'unconfirmed' | null {
    const { transactions } = this.#log;
    const isOpen = transactions.isOpen(producerId);
    if (isTransactional === isOpen) return null;
    if (!isTransactional) return ErrorCode.INVALID_TXN_STATE;
    if (transaction === null) return 'unconfirmed';
    return transactions.hasEnded(producerId, transaction) ? ErrorCode.INVALID_TXN_STATE : null;
  }

  /** Writes the outcome of a transaction, unless the log already has it. */
  endTransaction(marker: Marker, writer: Pick<BatchHeader, 'producerId' | 'producerEpoch'>, unixMs: number): void {
    if (this.#log.transactions.hasEnded(writer.producerId, marker.number)) return;
    const batch = markerBatch(marker, writer, unixMs);
    placeBatch(batch, this.#log.endOffset, this.epoch);
    this.#log.append(batch, this.#state);
    this.#advance();
  }

  /** Calls back once all in-sync replicas have this offset, or at the deadline, when the outcome is unknown. */
  whenCommitted(lastOffset: number, deadlines: Deadlines, deadline: number, done: (error: ErrorNumber) => void): void {
    if (lastOffset < this.#highWatermark) {
      done(this.#committedWith());
      return;
    }
    const stopClock = deadlines.add(deadline, () => {
      this.#waits.delete(wait);
      done(ErrorCode.REQUEST_TIMED_OUT);
    });
    const wait: CommitWait = {
      lastOffset,
      done: (error) => {
        stopClock();
        done(error);
      },
    };
    this.#waits.add(wait);
  }

  /** Records that the follower has every message before this offset. */
  onFollowerFetch({ id, epoch }: Registration, endOffset: number, now: number): void {
    const follower = this.#followers.get(id);
    if (follower === undefined) return;
    const isChanged = follower.brokerEpoch !== epoch || follower.endOffset !== endOffset;
    const isInSync = this.#state.isr.includes(id);
    if (!isInSync && follower.brokerEpoch !== epoch) forgetProgress(follower);
    this.#renewIdle(follower, now);
    follower.isSilent = false;
    follower.brokerEpoch = epoch;
    follower.endOffset = endOffset;
    const hasReached = endOffset >= follower.goalOffset;
    if (hasReached) follower.caughtUpAt = Math.max(follower.caughtUpAt, follower.goalAt);
    // A follower outside the ISR must reach its goal with one fetch, so that it delays the high watermark only briefly.
    if (hasReached || (isChanged && !isInSync)) {
      follower.goalOffset = this.#log.endOffset;
      follower.goalAt = now;
    }
    this.#advance();
    if (isChanged && !isInSync) this.#moved();
  }

  /**
   * Updates an idle follower's caught-up time. A follower that has everything sends no request, and stays caught up
   * until the log grows.
   */
  #renewIdle(follower: Follower, now: number): void {
    if (follower.endOffset < follower.goalOffset) return;
    follower.caughtUpAt = follower.goalAt = now;
    follower.goalOffset = this.#log.endOffset;
  }

  onFollowerStart(id: number, startOffset: number): void {
    const follower = this.#followers.get(id);
    if (follower === undefined || follower.startOffset === startOffset) return;
    follower.startOffset = startOffset;
    this.#moved();
  }

  /** The follower has lost messages, and leaves the ISR until it has copied them again. */
  onFollowerDamage(id: number): void {
    const follower = this.#followers.get(id);
    if (follower === undefined) return;
    if (follower.caughtUpAt > -Infinity) this.#moved();
    forgetProgress(follower);
  }

  /**
   * Returns the ISR to report if it differs from the current one: followers enter once they have caught up beyond the
   * start of this epoch, and leave after lagging for too long. Null: nothing has changed, or a report is in flight.
   */
  takeIsrReport(now: number, { isAlive, epochOf }: Registrations): IsrReport | null {
    this.#watchFollowers(now, isAlive);
    if (this.#report?.isOpen === true) return null;
    // A report with an unknown outcome is retried before any other. If it has already taken effect, the retry is
    // refused.
    const next = this.#report?.isr ?? this.#wantedIsr(now, isAlive);
    const { isr } = this.#state;
    if (next.length === isr.length && next.every((id) => isr.includes(id))) return null;
    // A follower that has not fetched yet was in sync with the previous leader.
    const isrEpochs = this.#report?.isrEpochs ?? next.map((id) => this.#followers.get(id)?.brokerEpoch || epochOf(id));
    this.#report = { isr: next, isrEpochs, isOpen: true };
    return this.#report;
  }

  /** The report was refused, or its outcome is unknown. If the metadata accepted it, the next image shows it. */
  reportFailed(report: IsrReport, code: ErrorValue['code']): void {
    // The metadata differs from what this broker knows, and may already contain this report. The next image tells.
    if (report !== this.#report || code === 'StaleEpoch') return;
    if (code === 'OutcomeUnknown') report.isOpen = false;
    else {
      this.#report = null;
      this.#advance();
    }
  }

  /** Ends the leadership. */
  end(): void {
    for (const { done } of this.#waits) done(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.#waits.clear();
  }

  #watchFollowers(now: number, isAlive: (broker: Registration) => boolean): void {
    for (const [id, follower] of this.#followers) {
      this.#renewIdle(follower, now);
      const wasJoining = follower.isJoining;
      follower.isJoining =
        !this.#state.isr.includes(id) &&
        keepsUp(follower, now, this.#state) &&
        isAlive({ id, epoch: follower.brokerEpoch });
      if (wasJoining && !follower.isJoining) this.#advance();
    }
  }

  #wantedIsr(now: number, isAlive: (broker: Registration) => boolean): readonly number[] {
    const { replicas, isr } = this.#state;
    return replicas.filter((id) => {
      const follower = this.#followers.get(id);
      if (follower === undefined) return true; // the leader itself
      if (isr.includes(id)) return keepsUp(follower, now, this.#state);
      if (follower.isSilent) return false;
      const isPastStart = follower.endOffset >= Math.max(this.#highWatermark, this.startOffset);
      return isPastStart && isAlive({ id, epoch: follower.brokerEpoch });
    });
  }

  #advance(): void {
    const { isr, minInsyncReplicas } = this.#state;
    if (isr.length < minInsyncReplicas) return;
    let committed = this.#log.endOffset;
    for (const [id, { endOffset, isJoining }] of this.#followers) {
      if (isJoining || isr.includes(id) || this.#report?.isr.includes(id) === true)
        committed = Math.min(committed, endOffset);
    }
    if (committed <= this.#highWatermark) return;
    this.#highWatermark = committed;
    this.#moved();
    for (const wait of this.#waits) {
      if (wait.lastOffset >= committed) continue;
      this.#waits.delete(wait);
      wait.done(this.#committedWith());
    }
  }

  #committedWith(): ErrorNumber {
    const { isr, minInsyncReplicas } = this.#state;
    return isr.length < minInsyncReplicas ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND : ErrorCode.NONE;
  }
}

/**
 * Where an epoch ends, for clients. As in Kafka, that is also known for epochs in which nothing was written. `newest`:
 * the latest epoch that the replica knows.
 */
export function endOfEpoch(log: PartitionLog, epoch: number, newest: number): EpochEnd {
  if (epoch === -1 || epoch > newest) return { epoch: -1, endOffset: -1 };
  const end = log.endOf(epoch);
  const endOffset = Math.max(end.endOffset, log.startOffset);
  // Kafka forgets the epochs of deleted messages.
  const hasNoMessages = end.epoch === -1 || endOffset === log.startOffset;
  return epoch === newest || hasNoMessages ? { epoch, endOffset } : end;
}

/** Whether the follower has caught up recently enough to stay in the ISR. */
function keepsUp({ caughtUpAt }: Follower, now: number, { replicaLagMs }: PartitionState): boolean {
  return now - caughtUpAt <= (replicaLagMs ?? defaultOf('replica.lag.time.max.ms'));
}

function noteLeft(follower: Follower, now: number, state: PartitionState): void {
  follower.isSilent ||= !keepsUp(follower, now, state);
}

function forgetProgress(follower: Follower): void {
  Object.assign(follower, UNHEARD, { startOffset: follower.startOffset });
}
