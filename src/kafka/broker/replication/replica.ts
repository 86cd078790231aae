/**
 * One partition on this broker: its log and the broker's current role, which is leader, follower, or neither if the
 * partition has no leader. A replica whose log is not known to be intact leads only after comparing it with the other
 * replicas.
 */
import { must } from '../../../base/errors/assert.ts';
import { readHeader } from '../../protocol/record-batch.ts';
import type { Checkpoint } from '../log/checkpoints.ts';
import { Leadership, type LeadershipOptions } from './leadership.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import type { PartitionState } from '../log/partition-state.ts';
import type { FetchedPartition, FollowedPartition, LogPosition } from './peer-messages.ts';

export interface ReplicaOptions extends Omit<LeadershipOptions, 'highWatermark'> {
  readonly checkpoint: Checkpoint;
  /** The partition has come to this broker while it ran, so its log cannot have lost anything. */
  readonly isNew: boolean;
}

export class Replica {
  readonly log: PartitionLog;
  /** The checkpoint at the time the log was opened. */
  readonly checkpoint: Checkpoint;
  /**
   * Whether consumers fetch from this replica while it is a follower. That costs a message for each high watermark
   * change.
   */
  isRead = false;
  readonly #brokerId: number;
  readonly #moved: () => void;
  #state: PartitionState;
  #leadership: Leadership | null = null;
  /** The last epoch in which this replica has led. */
  #leaderEpoch = -1;
  /** As reported by the leader, while another broker leads. */
  #highWatermark: number;
  #condition: LogPosition['condition'];

  constructor({ brokerId, log, moved, checkpoint, isNew }: ReplicaOptions, state: PartitionState, now: number) {
    this.#brokerId = brokerId;
    this.log = log;
    this.#moved = moved;
    this.#state = state;
    this.checkpoint = checkpoint;
    this.#highWatermark = Math.max(log.startOffset, Math.min(checkpoint.highWatermark, log.endOffset));
    this.#condition = log.damage !== null ? 'damaged' : isNew ? 'whole' : 'unproven';
    this.#begin(now);
  }

  get state(): PartitionState {
    return this.#state;
  }

  /** Null: another broker leads, or none does. */
  get leadership(): Leadership | null {
    return this.#leadership;
  }

  /** As in Kafka, an epoch that the replica has led counts even without messages. */
  get newestEpoch(): number {
    return this.#leadership?.epoch ?? Math.max(this.log.lastEpoch, this.#leaderEpoch);
  }

  get highWatermark(): number {
    return this.#leadership?.highWatermark ?? this.#highWatermark;
  }

  /** The last stable offset, up to which read_committed consumers can read. */
  get lastStableOffset(): number {
    return Math.max(this.log.startOffset, this.log.transactions.lastStableOffset(this.highWatermark));
  }

  get isWhole(): boolean {
    return this.#condition === 'whole';
  }

  get isDamaged(): boolean {
    return this.#condition === 'damaged';
  }

  get position(): FollowedPartition {
    const { key, leaderEpoch } = this.#state;
    const { startOffset, damage } = this.log;
    const { endOffset: offset, lastEpoch } = damage ?? this.log;
    const highWatermark = Math.max(this.highWatermark, this.isDamaged ? this.checkpoint.highWatermark : 0);
    return {
      key,
      leaderEpoch,
      offset,
      lastEpoch,
      startOffset,
      highWatermark,
      condition: this.#condition,
      holes: damage?.holes ?? 0,
      ...(this.isRead && { isRead: true }),
    };
  }

  /** Starts leading with the current log, since no replica has a better one. */
  leadWithOwnLog(now: number): void {
    const { highWatermark } = this.position;
    if (this.log.damage !== null) this.log.rescue();
    this.#highWatermark = Math.max(this.log.startOffset, Math.min(highWatermark, this.log.endOffset));
    this.#condition = 'whole';
    this.#begin(now);
  }

  /**
   * Applies the partition's state from the metadata, unless it is stale. Returns true for a new leader or a new leader
   * epoch.
   */
  applyPartitionState(state: PartitionState, now: number): boolean {
    if (state.leaderEpoch < this.#state.leaderEpoch) return false;
    const isSameEpoch = state.leaderEpoch === this.#state.leaderEpoch && state.leader === this.#state.leader;
    this.#state = state;
    if (isSameEpoch) {
      this.#leadership?.update(state, now);
      return false;
    }
    this.#highWatermark = this.highWatermark;
    this.end();
    this.#begin(now);
    return true;
  }

  /** Applies the leader's response to a fetch in the current leader epoch. */
  follow(fetched: FetchedPartition): void {
    const { offset, diverging, wholeAt = Infinity } = fetched;
    if (this.log.damage === null) {
      const isConfirmed = offset === this.log.endOffset && diverging === undefined;
      this.#copy(fetched);
      if (isConfirmed && this.log.endOffset >= wholeAt) this.#condition = 'whole';
    } else if (wholeAt < Infinity) {
      this.log.discardDamage();
      this.#highWatermark = this.log.startOffset;
    }
  }

  #copy({ diverging, logStartOffset, offset, records, highWatermark }: FetchedPartition): void {
    const isContinued = offset === this.log.endOffset;
    if (diverging !== undefined) {
      // That epoch may end earlier in this log. The leader is then asked again from there.
      this.log.truncateTo(Math.min(diverging.endOffset, this.log.endOf(diverging.epoch).endOffset));
    }
    if (logStartOffset > this.log.endOffset) this.log.truncateFullyAndStartAt(logStartOffset);
    for (let at = 0; isContinued && at < records.length;) {
      const { bytes, baseOffset } = must(readHeader(records, at), 'whole batches');
      // The first message that the leader keeps may be in the middle of a batch.
      if (baseOffset < this.log.endOffset && this.log.isEmpty) this.log.truncateFullyAndStartAt(baseOffset);
      // Compaction has removed what is missing in between.
      if (baseOffset < this.log.endOffset) break;
      this.log.append(records.subarray(at, at + bytes), this.#state);
      at += bytes;
    }
    this.log.deleteBefore(Math.min(logStartOffset, this.log.endOffset));
    // What is left may still differ from the leader's log, and is compared again.
    const known = diverging === undefined ? Math.max(highWatermark, this.#highWatermark) : this.#highWatermark;
    this.#highWatermark = Math.max(this.log.startOffset, Math.min(known, this.log.endOffset));
  }

  /** Deletes the messages before an offset that the leader has committed, even those of open transactions. */
  clearBefore(committed: number): void {
    const { log } = this;
    if (!this.isWhole) return;
    const silent = log.producers.idsBefore(log.startOffset);
    log.deleteBefore(Math.min(committed, this.#leadership?.highWatermark ?? log.endOffset));
    this.#highWatermark = Math.max(this.#highWatermark, log.startOffset);
    for (const producerId of log.producers.idsBefore(log.startOffset)) log.transactions.forgetOpen(producerId);
    // These producers have not written since the last clear. As after an expiry, they can continue with any sequence
    // number.
    for (const producerId of silent) if (!log.producers.survivors.has(producerId)) log.producers.forget(producerId);
  }

  end(): void {
    this.#leaderEpoch = this.#leadership?.epoch ?? this.#leaderEpoch;
    this.#leadership?.end();
    this.#leadership = null;
  }

  #begin(now: number): void {
    if (this.#state.leader !== this.#brokerId || !this.isWhole) return;
    const options = {
      brokerId: this.#brokerId,
      log: this.log,
      highWatermark: this.#highWatermark,
      moved: this.#moved,
    };
    this.#leadership = new Leadership(options, this.#state, now);
  }
}
