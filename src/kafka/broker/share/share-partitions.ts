/**
 * The share partitions that this broker leads. Their locks exist only in memory. State that must survive the broker is
 * written to the metadata, one operation at a time, each containing all changes since the previous one.
 */
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import type { ShareWrite, ShareWritten } from '../../../metadata/groups/share/state-operations.ts';
import type { Leadership } from '../replication/leadership.ts';
import type { Replica } from '../replication/replica.ts';
import { groupSetting, resetDurationMs } from '../settings/group-settings.ts';
import { sendDeadLetters } from './dead-letters.ts';
import { Deliveries, type ShareRules } from './deliveries.ts';
import type { ShareHost } from './host.ts';
import { LeaderCalls } from './leader-calls.ts';

const RETRY_MS = 200;
/** The size limit of the writes in one operation. An operation has at most 1 MiB, and one write up to 100 kB. */
const MAX_WRITTEN_LENGTH = 256 * 1024;
const WRITE_OVERHEAD = 400;

type Done = (errorCode: ErrorNumber) => void;

export interface SharePartition {
  readonly key: string;
  readonly groupId: string;
  readonly replica: Replica;
  readonly leadership: Leadership;
  /** Null while this broker has not claimed the share partition. */
  deliveries: Deliveries | null;
  /** The claim under which `deliveries` was loaded. */
  claim: number;
  /** When its locks are checked. */
  checkAt: number;
  isSendingLetters: boolean;
}

export class SharePartitions {
  readonly calls: LeaderCalls;
  readonly #host: ShareHost;
  readonly #partitions = new Map<string, SharePartition>();
  /** The claims for the next operation, with their callbacks. */
  readonly #claims = new Map<SharePartition, Done[]>();
  readonly #writes = new Map<SharePartition, Done[]>();
  #isWriting = false;
  #sequence = 0;
  #clears = 0;

  constructor(host: ShareHost) {
    this.#host = host;
    this.calls = new LeaderCalls(host);
  }

  rulesOf(groupId: string): ShareRules {
    const host = this.#host;
    return {
      maxDeliveries: groupSetting(host, groupId, 'share.delivery.count.limit'),
      maxLocks: groupSetting(host, groupId, 'share.partition.max.record.locks'),
      lockEnd: host.shell.now() + groupSetting(host, groupId, 'share.record.lock.duration.ms'),
      mayRenew: groupSetting(host, groupId, 'share.renew.acknowledge.enable'),
      hasDeadLetters: groupSetting(host, groupId, 'errors.deadletterqueue.topic.name') !== '',
    };
  }

  /** Undefined: no member has fetched it under this leadership. */
  find(groupId: string, { state, leadership }: Replica): SharePartition | undefined {
    const known = this.#partitions.get(`${state.key} ${groupId}`);
    return known?.leadership === leadership ? known : undefined;
  }

  /**
   * Claims a share partition. Each session does so again, since an administrator may have changed the state while the
   * group was empty.
   */
  claim(groupId: string, replica: Replica, leadership: Leadership, done: Done): void {
    const key = `${replica.state.key} ${groupId}`;
    const unclaimed = { deliveries: null, claim: 0, checkAt: Infinity, isSendingLetters: false };
    const partition = this.find(groupId, replica) ?? { key, groupId, replica, leadership, ...unclaimed };
    this.#partitions.set(key, partition);
    this.#queue(this.#claims, partition, done);
  }

  /** Call this after deliveries have ended. Calls `done` once the state is stored in the metadata. */
  store(partition: SharePartition, done: Done = () => undefined): void {
    this.#queue(this.#writes, partition, done);
    this.#host.grew(partition.replica, 0);
    this.watchLocks(partition);
    this.#sendLetters(partition);
  }

  watchLocks(partition: SharePartition): void {
    const at = partition.deliveries?.lockEnd ?? Infinity;
    if (at >= partition.checkAt) return;
    partition.checkAt = at;
    this.#host.deadlines.add(at, () => {
      if (partition.checkAt !== at) return;
      partition.checkAt = Infinity;
      this.#release(partition, { now: this.#host.shell.now() });
      this.watchLocks(partition);
    });
  }

  releaseAll(groupId: string, memberId: string): void {
    for (const partition of this.#partitions.values())
      if (partition.groupId === groupId) this.#release(partition, { memberId });
  }

  #release(partition: SharePartition, which: Parameters<Deliveries['release']>[0]): void {
    if (partition.deliveries?.release(which, this.rulesOf(partition.groupId)) === true) this.store(partition);
  }

  /** For `cluster.age()`. */
  shortenLocks(ms: number): void {
    for (const partition of this.#partitions.values()) {
      partition.deliveries?.shortenLocks(ms);
      this.#release(partition, { now: this.#host.shell.now() });
      this.watchLocks(partition);
    }
  }

  /** Forgets the share partitions that this broker no longer leads. */
  sweep(): void {
    for (const partition of this.#partitions.values())
      if (partition.replica.leadership !== partition.leadership) this.#forget(partition);
  }

  /** For `cluster.clear()`, which has moved the stored state back to the end of a log that has lost messages. */
  forgetLost(): void {
    this.#clears += 1;
    for (const partition of this.#partitions.values()) {
      if (partition.deliveries?.exceeds(partition.replica.log.endOffset) !== true) continue;
      this.#forget(partition);
      this.#host.grew(partition.replica, 0);
    }
  }

  #forget(partition: SharePartition): void {
    partition.deliveries = null;
    if (this.#partitions.get(partition.key) === partition && !this.#claims.has(partition))
      this.#partitions.delete(partition.key);
  }

  #queue(queue: Map<SharePartition, Done[]>, partition: SharePartition, done: Done): void {
    if (queue.get(partition)?.push(done) === undefined) queue.set(partition, [done]);
    this.#writeSoon(0);
  }

  /** Writes at the end of the turn, so that all partitions of a request share one operation. */
  #writeSoon(delayMs: number): void {
    if (this.#isWriting) return;
    this.#isWriting = true;
    this.#host.deadlines.add(this.#host.shell.now() + delayMs, () => this.#write());
  }

  #write(): void {
    const taken: { partition: SharePartition; waiting: Done[]; write: ShareWrite }[] = [];
    let length = 0;
    // A write must not follow a claim that finds its state replaced.
    for (const queue of [this.#writes, this.#claims]) {
      for (const [partition, waiting] of queue) {
        if (length > MAX_WRITTEN_LENGTH) break;
        queue.delete(partition);
        const write = this.#describe(partition, queue === this.#claims);
        if (write === null) for (const done of waiting) done(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        else taken.push({ partition, waiting, write });
        length += WRITE_OVERHEAD + partition.groupId.length + (write?.runs?.length ?? 0);
      }
    }
    const data = { writes: taken.map(({ write }) => write) };
    const clears = this.#clears;
    this.#host.shell.callStore('propose', [{ type: 'write_share_state', data }], (response) => {
      const results = 'error' in response ? [] : (response.value.value as ShareWritten[]);
      // A clear may have rewound the state since a claim read it, in which case the claim is repeated.
      const codes = taken.map(({ partition, write }, index) =>
        write.claim === undefined && clears !== this.#clears
          ? null
          : this.#applyWriteResult(partition, write, results[index]),
      );
      for (const [index, { partition, waiting }] of taken.entries())
        for (const done of codes[index] === null ? waiting.splice(0) : []) this.#queue(this.#claims, partition, done);
      this.#isWriting = false;
      if (this.#writes.size + this.#claims.size > 0) this.#writeSoon('error' in response ? RETRY_MS : 0);
      for (const [index, { waiting }] of taken.entries())
        for (const done of waiting) done(codes[index] ?? ErrorCode.NONE);
    });
  }

  /** Returns null if this broker no longer leads the partition. */
  #describe({ groupId, replica, leadership, deliveries, claim }: SharePartition, isClaim: boolean): ShareWrite | null {
    const { topic, topicId, partition, leaderEpoch } = replica.state;
    if (replica.leadership !== leadership) return null;
    const names = { groupId, topic, topicId, partition, leaderEpoch, sequence: (this.#sequence += 1) };
    if (!isClaim) return deliveries && { ...names, ...deliveries.stored, claim };
    const offset = this.#firstOffset(groupId, replica);
    return offset === undefined ? null : { ...names, offset };
  }

  /** Where a group begins that has never read the partition. Undefined: the disk has failed. */
  #firstOffset(groupId: string, replica: Replica): number | undefined {
    const { log, highWatermark } = replica;
    const reset = groupSetting(this.#host, groupId, 'share.auto.offset.reset');
    const durationMs = resetDurationMs(reset);
    if (durationMs === undefined) return reset === 'earliest' ? log.startOffset : highWatermark;
    const since = this.#host.shell.unixMs() - durationMs;
    return this.#host.logs.attempt(replica, () => Math.min(log.findTime(since)?.offset ?? Infinity, highWatermark));
  }

  /** `result` is undefined if the metadata store did not respond. */
  #applyWriteResult(partition: SharePartition, write: ShareWrite, result: ShareWritten | undefined): ErrorNumber {
    const isClaim = write.claim === undefined;
    if (result === undefined) {
      if (!isClaim && !this.#writes.has(partition)) this.#writes.set(partition, []);
      return isClaim ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.COORDINATOR_NOT_AVAILABLE;
    }
    if (result === null) {
      this.#forget(partition);
      return isClaim ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    if (isClaim && (result.claim !== partition.claim || partition.deliveries === null)) this.#load(partition, result);
    return ErrorCode.NONE;
  }

  #load(partition: SharePartition, { offset, runs, claim }: NonNullable<ShareWritten>): void {
    // The pending writes belong to the discarded state.
    for (const done of this.#writes.get(partition)?.splice(0) ?? []) done(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    partition.deliveries = new Deliveries(offset, runs);
    partition.claim = claim;
    if (partition.replica.leadership === partition.leadership) this.#partitions.set(partition.key, partition);
    this.#sendLetters(partition);
  }

  #sendLetters(partition: SharePartition): void {
    const { groupId, replica, deliveries } = partition;
    const [dead] = partition.isSendingLetters ? [] : (deliveries?.dead ?? []);
    if (dead === undefined) return;
    partition.isSendingLetters = true;
    sendDeadLetters(this.#host, this.calls, { ...dead, groupId, replica }, (finished) => {
      this.#host.deadlines.add(this.#host.shell.now() + (finished === null ? RETRY_MS : 0), () => {
        partition.isSendingLetters = false;
        if (finished === null || partition.deliveries !== deliveries) this.#sendLetters(partition);
        else {
          deliveries?.finish(finished);
          this.store(partition);
        }
      });
    });
  }
}
