/** Finds the partitions in which an open transaction holds messages back. */
import { kafkaInternals } from '../../cluster/kafka/internals.ts';
import type { PartitionOffsets } from '../../index.ts';
import type { Served } from '../served.ts';

export type LastStable = Pick<PartitionOffsets, 'lastStable'>;

export async function withLastStable<Partition extends { readonly topic: string; readonly partition: number }>(
  { cluster }: Served,
  partitions: readonly Partition[],
): Promise<(Partition & LastStable)[]> {
  const internals = cluster === null || partitions.length === 0 ? undefined : kafkaInternals.get(cluster);
  // One request reads both offsets at the same moment.
  const offsets = await internals?.endOffsets(
    partitions.flatMap(({ topic, partition }) => [
      { topic, partition, side: 'stable' as const },
      { topic, partition },
    ]),
  );
  return partitions.map((each, at) => {
    const [lastStable = null, end = null] = offsets?.slice(2 * at, 2 * at + 2) ?? [];
    return lastStable !== null && end !== null && lastStable < end ? { ...each, lastStable } : each;
  });
}
