/**
 * The leader's side of replication to one follower broker: the partitions that it fetches, and what has changed since
 * the last response.
 */
import type { LogFolder } from '../log-folder.ts';
import type { EpochEnd } from '../log/partition-log.ts';
import type { PartitionKey } from '../log/partition-state.ts';
import type { Candidate } from './comparison.ts';
import type { FetchedPartition, FollowedPartition, PeerFetch, PeerFetched } from './peer-messages.ts';
import type { Replica } from './replica.ts';
import type { ReplicationThrottle } from './replication-throttle.ts';

const MAX_PARTITION_BYTES = 1024 * 1024;
const MAX_BYTES = 8 * 1024 * 1024;
const NOTHING = new Uint8Array(0);

/** What a session needs from its broker. */
export interface SessionOptions {
  readonly replicaOf: (key: PartitionKey) => Replica | undefined;
  readonly throttle: ReplicationThrottle;
  readonly logs: LogFolder;
  /** `replica.fetch.max.bytes`. A larger batch is still sent whole. */
  readonly fetchBytes: number;
}

export class FollowerSession {
  readonly #brokerId: number;
  readonly #replicaOf: (key: PartitionKey) => Replica | undefined;
  readonly #throttle: ReplicationThrottle;
  readonly #logs: LogFolder;
  readonly #partitionBytes: number;
  /** The partitions that the follower has requested and not yet received a response for. */
  readonly #asked = new Map<PartitionKey, FollowedPartition>();
  readonly #changes = new Set<PartitionKey>();
  #brokerEpoch = 0;
  #isWaiting = false;

  constructor(brokerId: number, { replicaOf, throttle, logs, fetchBytes }: SessionOptions) {
    this.#partitionBytes = Math.min(fetchBytes, MAX_PARTITION_BYTES);
    this.#logs = logs;
    this.#throttle = throttle;
    this.#brokerId = brokerId;
    this.#replicaOf = replicaOf;
  }

  ask({ brokerEpoch, followed, left }: PeerFetch, now: number): void {
    this.#brokerEpoch = brokerEpoch;
    for (const key of left) this.#asked.delete(key);
    for (const partition of followed) {
      this.#asked.set(partition.key, partition);
      this.poll(partition.key, now);
    }
    this.#isWaiting = true;
  }

  /** The follower's log, if it has an open request under this epoch. */
  candidate(key: PartitionKey, leaderEpoch: number): Candidate | undefined {
    const asked = this.#asked.get(key);
    return asked?.leaderEpoch === leaderEpoch ? { ...asked, id: this.#brokerId, epoch: this.#brokerEpoch } : undefined;
  }

  /**
   * Call this when the log has grown or this broker has become leader. If the follower fetched in another leader epoch,
   * one of the two brokers has stale metadata. The request then waits until both agree, or until the follower resends
   * it.
   */
  poll(key: PartitionKey, now: number): void {
    const asked = this.#asked.get(key);
    const replica = this.#replicaOf(key);
    if (asked === undefined || replica?.leadership?.epoch !== asked.leaderEpoch) return;
    const { log, leadership } = replica;
    leadership.onFollowerStart(this.#brokerId, asked.startOffset);
    if (asked.condition === 'damaged') leadership.onFollowerDamage(this.#brokerId);
    else if (divergence(replica, asked) === null && asked.offset >= log.startOffset) {
      leadership.onFollowerFetch({ id: this.#brokerId, epoch: this.#brokerEpoch }, asked.offset, now);
      if (isUpToDate(asked, replica)) return;
    }
    this.#changes.add(key);
  }

  /** Sends changed high watermarks separately. Followers otherwise learn them only with their next records. */
  sendHighWatermarks(): void {
    for (const [key, { highWatermark }] of this.#asked) {
      const replica = this.#replicaOf(key);
      if (replica?.leadership && replica.highWatermark > highWatermark) this.#changes.add(key);
    }
  }

  /** Returns the next fetch response, or null if there is nothing new or no request is pending. */
  nextFetchResponse(now: number): PeerFetched | null {
    if (!this.#isWaiting || this.#changes.size === 0) return null;
    const partitions: FetchedPartition[] = [];
    const held: PartitionKey[] = [];
    let bytes = 0;
    for (const key of this.#changes) {
      if (bytes >= MAX_BYTES) break;
      this.#changes.delete(key);
      const asked = this.#asked.get(key);
      const replica = this.#replicaOf(key);
      if (asked === undefined || replica?.leadership?.epoch !== asked.leaderEpoch) continue;
      const partition = this.#read(replica, asked, now);
      if (partition === undefined) {
        held.push(key);
        continue;
      }
      this.#throttle.count(replica.state, this.#brokerId, { bytes: partition.records.length, now });
      this.#asked.delete(key);
      bytes += partition.records.length;
      partitions.push(partition);
    }
    for (const key of held) this.#changes.add(key);
    if (partitions.length === 0) return null;
    this.#isWaiting = false;
    return { kind: 'fetched', partitions };
  }

  /** Undefined: the follower must wait for the throttle or the disk. */
  #read(replica: Replica, asked: FollowedPartition, now: number): FetchedPartition | undefined {
    if (!this.#throttle.mayCopy(replica.state, this.#brokerId, now)) return undefined;
    return this.#logs.attempt(replica, () => answerTo(replica, asked, this.#partitionBytes));
  }
}

function isUpToDate(asked: FollowedPartition, { log, highWatermark }: Replica): boolean {
  if (asked.isRead === true && asked.highWatermark < highWatermark) return false;
  return asked.offset >= log.endOffset && asked.startOffset >= log.startOffset && asked.condition === 'whole';
}

function answerTo(replica: Replica, asked: FollowedPartition, maxBytes: number): FetchedPartition {
  const { log, highWatermark } = replica;
  const { key, leaderEpoch, offset } = asked;
  // Verify this log first: the follower will delete its damaged segments, which may hold messages that this log has
  // lost unnoticed.
  if (asked.condition === 'damaged') log.verify();
  const diverging = divergence(replica, asked);
  const continues = diverging === null && offset >= log.startOffset;
  const records = continues ? log.read(offset, maxBytes, Infinity) : NOTHING;
  const fetched = { key, leaderEpoch, offset, highWatermark, logStartOffset: log.startOffset, records };
  const response = asked.condition === 'whole' ? fetched : { ...fetched, wholeAt: log.endOffset };
  return diverging === null ? response : { ...response, diverging };
}

/** Null: the leader's log continues the follower's. */
function divergence({ log }: Replica, { offset, lastEpoch }: FollowedPartition): EpochEnd | null {
  if (lastEpoch === -1) return offset > log.endOffset ? { epoch: -1, endOffset: log.endOffset } : null;
  const end = log.endOf(lastEpoch);
  return end.epoch < lastEpoch || end.endOffset < offset ? end : null;
}
