/** Takes snapshots of the metadata and the brokers' state, repeatedly until a wait is over. */
import type { Activity } from '../../broker/clients/activity.js';
import type { LogRange } from '../../broker/control/broker-snapshot.js';
import { ClusterError } from '../../errors/errors.js';
import type { MetadataStore } from '../../store/metadata-store.js';
import { checkDeadline, endsBy, type Deadline } from '../../store/waiting.js';
import type { Clock } from '../../time/clock.js';
import type { BrokerSet, BrokerSnapshots } from '../hosts/broker-set.js';
import { Consumers } from './consumers.js';
import type { KnownMetadata, KnownPartition } from './known-metadata.js';
import { createPollDelay } from './poll-delay.js';
import type { NamedPartition } from '../../broker/log/partition-state.js';

/** The cluster as one clear or wait sees it. */
export interface WatchedCluster {
  readonly store: MetadataStore;
  readonly brokers: BrokerSet;
  readonly clock: Clock;
  /** Whether a clear and the waits leave this topic alone. */
  readonly isKept?: (topic: string) => boolean;
  /** May end early, and always ends at the deadline. Rejects once the cluster has stopped. */
  readonly sleep: (ms: number, deadline: Deadline) => Promise<void>;
  /** Snapshot cached for one call. Set it to null after every wait or write. */
  snapshot: Promise<ClusterSnapshot> | null;
}

export interface ClusterSnapshot {
  /** When the snapshot was started, by `clock.now()`. */
  readonly beganMs: number;
  /**
   * The brokers had applied this metadata. A committed offset lies beyond its log's end only if the log has lost
   * messages.
   */
  readonly known: KnownMetadata;
  /** Leaves out fetches that only wait at the end of a log that is unchanged since the last clear. */
  readonly consumers: Consumers;
  /** Null if the partition has no leader that responds. */
  readonly rangeOf: (partition: KnownPartition) => LogRange | null;
  /** The topics that may have changed since the last clear. Null if any topic may have. */
  readonly touchedTopics: ReadonlySet<string> | null;
  /** The last activity on any broker, in Unix ms. */
  readonly lastActivityAt: number;
}

/** Returns the cached snapshot, or takes one. The metadata is read only after `written` settles. */
export function getSnapshot(cluster: WatchedCluster, written?: Promise<unknown>): Promise<ClusterSnapshot> {
  return (cluster.snapshot ??= takeSnapshot(cluster, written));
}

async function takeSnapshot(cluster: WatchedCluster, written?: Promise<unknown>): Promise<ClusterSnapshot> {
  const { brokers, clock } = cluster;
  const beganMs = clock.now();
  const before = brokers.known;
  const [early, known] = await Promise.all([
    brokers.takeSnapshot(before.changedAt),
    Promise.resolve(written).then(() => brokers.readMetadata()),
  ]);
  const isOutdated = known.changedAt !== before.changedAt || isAhead(known, before, early);
  const { activity, rangeOf, lastActivityAt, ...surveyed } = isOutdated
    ? await brokers.takeSnapshot(known.changedAt)
    : early;
  const touchedTopics = known.changedAt > brokers.lastClear.restoredAt ? null : surveyed.touchedTopics;
  const consumers = consumersOf(brokers, known, activity, clock.unixMs());
  brokers.commitModes.update(consumers, (topic) => isClearable(cluster, topic));
  return { beganMs, known, consumers, rangeOf, touchedTopics, lastActivityAt };
}

/** Whether a group has committed messages that were written after the broker snapshot. */
function isAhead({ groups, topics }: KnownMetadata, before: KnownMetadata, { rangeOf }: BrokerSnapshots): boolean {
  const isBeyond = ({ topic, partition, offset }: NamedPartition & { offset: number }): boolean => {
    const found = topics.get(topic)?.partitions[partition];
    // A topic may lack some of its partitions.
    return found?.partition !== partition || offset > (rangeOf(found)?.written ?? offset);
  };
  const changed = [...groups].filter(([groupId, group]) => group !== before.groups.get(groupId));
  return changed.some(([, { offsets }]) => [...offsets.values()].some(isBeyond));
}

/** A snapshot of the consumers that includes all fetches. */
export async function getConsumers({ brokers, clock }: WatchedCluster): Promise<Consumers> {
  const known = await brokers.readMetadata();
  return consumersOf(brokers, known, await brokers.activity(), clock.unixMs());
}

export function consumersOf(brokers: BrokerSet, known: KnownMetadata, activity: Activity, unixMs: number): Consumers {
  const uses = brokers.clientUses();
  const groups = Array.from(known.groups.values(), ({ group }) => group).filter(({ state }) => state !== 'Empty');
  const disconnected = [...uses.disconnectedMembers];
  return new Consumers({ unixMs, groups, activity, disconnected, hasClient: (id) => uses.hasClient(id) });
}

export function isClearable({ isKept }: WatchedCluster, topic: string): boolean {
  return isKept?.(topic) !== true;
}

/**
 * Repeats the check until it succeeds, even while the metadata has no quorum. Resolves with false at the deadline.
 * `restMs`: for how long nothing can change without activity on a broker, if that is known.
 */
export async function repeatUntil(
  cluster: WatchedCluster,
  deadline: Deadline,
  isDone: () => Promise<boolean>,
  unchangedForMs?: () => number | undefined,
): Promise<boolean> {
  const pollDelay = createPollDelay({ ...cluster, sleep: (ms) => cluster.sleep(ms, deadline) });
  const orRetry = (error: unknown): false => {
    if (error instanceof ClusterError && error.retryable) return false;
    throw error;
  };
  try {
    while (!(await endsBy(isDone().catch(orRetry), deadline))) {
      checkDeadline(deadline);
      await pollDelay(unchangedForMs?.());
      cluster.snapshot = null;
    }
    return true;
  } catch (error) {
    cluster.snapshot = null;
    if (error instanceof ClusterError && error.code === 'Timeout') return false;
    throw error;
  }
}
