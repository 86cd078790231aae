/** Waits until written messages are readable. With `acks=1`, a service commits its input before its output is. */
import { remainingMs, type Deadline } from '../../../consensus/client/waiting.ts';
import { isClearable, repeatUntil, type ClusterSnapshot, type WatchedCluster } from './cluster-snapshot.ts';
import { NOTICEABLE_MS } from '../../../kafka/broker/wait-durations.ts';
import type { KnownPartition } from './known-metadata.ts';
import type { BusyReason } from './busy-reason.ts';
import { partitionId } from '../../../metadata/model.ts';

/** A test may heal a fault while it waits. If not, the rest of the time is for the test to go on after the warning. */
const BLOCKED_SHARE = 0.8;

/** A partition whose high watermark is below its log end offset. */
interface Unreplicated extends KnownPartition {
  readonly highWatermark: number;
  readonly end: number;
  /** A fault keeps the high watermark from advancing. */
  readonly isBlocked: boolean;
}

/**
 * Waits for the messages in the cached snapshot, so a producer that keeps writing cannot prolong the wait. Resolves
 * with an empty array, or at the deadline with a description of each partition that is behind.
 */
export async function waitForReplication(cluster: WatchedCluster, deadline: Deadline): Promise<string[]> {
  let behind = findUnreplicated(cluster, await cluster.snapshots.get());
  if (behind.length === 0) return [];
  const ends = new Map(behind.map(({ key, end }) => [key, end]));
  const givesUpMs = cluster.clock.now() + Math.max(NOTICEABLE_MS, BLOCKED_SHARE * remainingMs(deadline));
  const isOver = (): boolean => behind.every(({ isBlocked }) => isBlocked && cluster.clock.now() > givesUpMs);
  await repeatUntil(cluster, deadline, async () => {
    const all = findUnreplicated(cluster, await cluster.snapshots.get());
    behind = all.filter(({ key, highWatermark }) => highWatermark < (ends.get(key) ?? 0));
    return isOver();
  });
  const descriptions = behind.map(describeUnreplicated);
  if (!isOver()) return descriptions;
  if (behind.length > 0) cluster.warn?.(`waitForIdle() has ended during a fault: ${descriptions[0]}.`);
  return [];
}

/** A consumer cannot read what a fault keeps from being replicated. Its description is replaced by that cause. */
export function blameReplication(
  cluster: WatchedCluster,
  snapshot: ClusterSnapshot,
  busy: readonly BusyReason[],
): string[] {
  const blocked = findUnreplicated(cluster, snapshot).filter(({ isBlocked }) => isBlocked);
  const causes = new Map(blocked.map((each) => [partitionId(each.topic, each.partition), describeUnreplicated(each)]));
  const blamed = busy.map((each) => (typeof each === 'string' ? each : (causes.get(each.unread) ?? each.description)));
  return [...new Set(blamed)];
}

function describeUnreplicated({ topic, partition, highWatermark }: Unreplicated): string {
  return `partition ${partition} of topic ${topic} is not replicated from offset ${highWatermark}, so consumers cannot read those messages`;
}

function findUnreplicated(cluster: WatchedCluster, { known, rangeOf, touchedTopics }: ClusterSnapshot): Unreplicated[] {
  const topics = [...(touchedTopics ?? known.topics.keys())].filter((topic) => isClearable(cluster, topic));
  const partitions = topics.flatMap((topic) => known.topics.get(topic)?.partitions ?? []);
  return partitions.flatMap((each) => {
    const range = rangeOf(each);
    if (range === null || range.committed >= range.written) return [];
    const isBlocked =
      range.isBelowMinIsr === true || !each.isr.every((id) => cluster.brokers.canReplicate(each.leader, id));
    return { ...each, highWatermark: range.committed, end: range.written, isBlocked };
  });
}
