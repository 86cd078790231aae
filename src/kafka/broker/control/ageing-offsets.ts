/**
 * The offsets that `cluster.age()` requests from the leaders, and how it builds its operation from the results. The
 * simulator uses the same code.
 */
import type { AgeMessages } from '../../../metadata/ages.ts';
import type { PartitionInfo, TopicInfo } from '../../../metadata/model.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import type { LogEnd } from '../apis/list-offsets.ts';
import { kafkaEpochOf } from '../log/partition-state.ts';

/**
 * Two offset requests per partition. Only the leader in exactly that epoch responds, since a former leader may have a
 * longer log.
 */
export function endsToAsk(partitions: readonly Readonly<PartitionInfo>[]): LogEnd[] {
  return partitions.flatMap((info) => {
    const asked = { topic: info.topic, partition: info.partition, leaderEpoch: kafkaEpochOf(info) };
    return [
      { ...asked, side: 'start' },
      { ...asked, side: 'written' },
    ];
  });
}

/**
 * Builds the operation's topics from the results for `endsToAsk`. Returns null if a running leader has not responded.
 */
export function agedTopics(
  topics: readonly Readonly<TopicInfo>[],
  partitions: readonly Readonly<PartitionInfo>[],
  responses: readonly (number | null)[],
  runs: (brokerId: number) => boolean,
): AgeMessages['topics'] | null {
  const byName = new Map(
    topics.map((info) => {
      const zeros = (): number[] => Array<number>(info.numPartitions).fill(0);
      return [info.name, { topicId: topicIdOf(info), ends: zeros(), starts: zeros(), leaderEpochs: zeros() }];
    }),
  );
  for (const [index, info] of partitions.entries()) {
    const end = responses[2 * index + 1] ?? (runs(info.leader) ? null : -1);
    if (end === null) return null;
    const known = byName.get(info.topic);
    if (known === undefined) continue;
    known.ends[info.partition] = end;
    known.starts[info.partition] = responses[2 * index] ?? 0;
    known.leaderEpochs[info.partition] = kafkaEpochOf(info);
  }
  return [...byName.values()].filter(({ ends }) => ends.some((end) => end !== 0));
}
