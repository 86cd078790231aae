/** Waits until written messages are readable. With `acks=1`, a service commits its input before its output is. */
import type { Deadline } from '../../store/waiting.js';
import { isClearable, repeatUntil, type ClusterSnapshot, type WatchedCluster } from './cluster-snapshot.js';
import { NOTICEABLE_MS } from '../../time/wait-durations.js';
import type { KnownPartition } from './known-metadata.js';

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
  const givesUpMs = cluster.clock.now() + NOTICEABLE_MS;
  const isOver = await repeatUntil(cluster, deadline, async () => {
    const all = findUnreplicated(cluster, await cluster.snapshots.get());
    behind = all.filter(({ key, highWatermark }) => highWatermark < (ends.get(key) ?? 0));
    return behind.every(({ isBlocked }) => isBlocked && cluster.clock.now() > givesUpMs);
  });
  const descriptions = behind.map(
    ({ topic, partition, highWatermark }) =>
      `partition ${partition} of topic ${topic} is not replicated from offset ${highWatermark}, so consumers cannot read those messages`,
  );
  if (isOver && behind.length > 0) cluster.warn?.(`waitForIdle() has ended during a fault: ${descriptions[0]}.`);
  return isOver ? [] : descriptions;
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
