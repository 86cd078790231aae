/** Takes snapshots of the metadata and the brokers' state, repeatedly until a wait is over. */
import type { Activity } from '../../../kafka/broker/clients/activity.ts';
import type { LogRange } from '../../../kafka/broker/control/broker-snapshot.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import { checkDeadline, endsBy, type Deadline } from '../../../consensus/client/waiting.ts';
import type { Clock } from '../../../base/time/clock.ts';
import type { BrokerSet, BrokerSnapshots } from '../hosts/broker-set.ts';
import type { IsolationState } from '../isolation/isolation-state.ts';
import { Consumers } from './consumers.ts';
import type { KnownMetadata, KnownPartition } from './known-metadata.ts';
import { createPollDelay } from './poll-delay.ts';
import type { NamedPartition } from '../../../kafka/broker/log/partition-state.ts';

/** The parts of a cluster that a clear or a wait works with. */
export interface ClusterParts {
  readonly store: MetadataStore;
  readonly brokers: BrokerSet;
  readonly state: IsolationState;
  readonly clock: Clock;
  /** Whether a clear and the waits leave this topic alone. */
  readonly isKept?: (topic: string) => boolean;
  /** The option `waitForCommits`. Absent if it names no group. */
  readonly waitForCommits?: readonly string[];
  readonly warn?: (message: string) => void;
  readonly onBusy?: (reasons: readonly string[]) => void;
  /** May end early, and always ends at the deadline. Rejects once the cluster has stopped. */
  readonly sleep: (ms: number, deadline: Deadline) => Promise<void>;
}

/** The cluster as one clear or wait sees it. */
export interface WatchedCluster extends ClusterParts {
  readonly snapshots: SnapshotCache;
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

/** The snapshot that the steps of one call share. */
export interface SnapshotCache {
  /** Returns the cached snapshot, or takes one. The metadata is read only after `written` settles. */
  get(written?: Promise<unknown>): Promise<ClusterSnapshot>;
  /** Call this after every wait or write. */
  invalidate(): void;
}

/** Call this once for each clear or wait. */
export function watch<Parts extends ClusterParts>(cluster: Parts): Parts & WatchedCluster {
  let snapshot: Promise<ClusterSnapshot> | null = null;
  const snapshots: SnapshotCache = {
    get: (written) => (snapshot ??= takeSnapshot(cluster, written)),
    invalidate: () => (snapshot = null),
  };
  return { ...cluster, snapshots };
}

async function takeSnapshot(cluster: ClusterParts, written?: Promise<unknown>): Promise<ClusterSnapshot> {
  const { brokers, state, clock } = cluster;
  const beganMs = clock.now();
  const before = state.known;
  const [early, known] = await Promise.all([
    // A wait for commits needs log ends that were read after the offsets: see `committed.ts`.
    cluster.waitForCommits === undefined ? brokers.takeSnapshot(before.changedAt) : null,
    Promise.resolve(written).then(() => state.readMetadata()),
  ]);
  const isCurrent = early !== null && known.changedAt === before.changedAt && !isAhead(known, before, early);
  const { activity, rangeOf, lastActivityAt, ...logs } = isCurrent
    ? early
    : await brokers.takeSnapshot(known.changedAt);
  const touchedTopics = known.changedAt > state.lastClear.restoredAt ? null : logs.touchedTopics;
  const consumers = consumersOf(brokers, known, activity, clock.unixMs());
  const hadOutage = known.brokers.some(({ id }) => brokers.clientUses().lastStopOf(id) > state.lastClear.endedAt);
  state.commitModes.update(consumers, (topic) => isClearable(cluster, topic), hadOutage);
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
  return changed.some(([, { offsets }]) => offsets.values().some(isBeyond));
}

/** A snapshot of the consumers that includes all fetches. */
export async function getConsumers({ brokers, state, clock }: ClusterParts): Promise<Consumers> {
  const known = await state.readMetadata();
  return consumersOf(brokers, known, await brokers.activity(), clock.unixMs());
}

export function consumersOf(brokers: BrokerSet, known: KnownMetadata, activity: Activity, unixMs: number): Consumers {
  const uses = brokers.clientUses();
  const groups = Array.from(known.groups.values(), ({ group }) => group).filter(({ state }) => state !== 'Empty');
  const disconnected = uses.disconnectedMembers(activity);
  return new Consumers({ unixMs, groups, activity, disconnected, hasClient: (id) => uses.hasClient(id) });
}

export function isClearable({ isKept }: ClusterParts, topic: string): boolean {
  return isKept?.(topic) !== true;
}

/**
 * Repeats the check until it succeeds, even while the metadata has no quorum. Resolves with false at the deadline.
 * `unchangedForMs`: for how long nothing can change without activity on a broker, if that is known.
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
      cluster.snapshots.invalidate();
    }
    return true;
  } catch (error) {
    cluster.snapshots.invalidate();
    if (error instanceof ClusterError && error.code === 'Timeout') return false;
    throw error;
  }
}
