/** What `cluster.age()` asks the leaders, and how their answers become its operation. The simulator does the same. */
import type { AgeMessages } from '../../metadata/ages.js';
import type { PartitionInfo, TopicInfo } from '../../metadata/model.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import type { LogEnd } from '../apis/list-offsets.js';
import { kafkaEpochOf } from '../log/partition-state.js';

/** Two for each partition. Only the leader of that very epoch answers, since a former one may have a longer log. */
export function endsToAsk(partitions: readonly Readonly<PartitionInfo>[]): LogEnd[] {
  return partitions.flatMap((info) => {
    const asked = { topic: info.topic, partition: info.partition, leaderEpoch: kafkaEpochOf(info) };
    return [
      { ...asked, side: 'start' },
      { ...asked, side: 'written' },
    ];
  });
}

/** `answers`: to `endsToAsk`. Null: a leader that `runs` has not answered. */
export function agedTopics(
  topics: readonly Readonly<TopicInfo>[],
  partitions: readonly Readonly<PartitionInfo>[],
  answers: readonly (number | null)[],
  runs: (brokerId: number) => boolean,
): AgeMessages['topics'] | null {
  const byName = new Map(
    topics.map((info) => {
      const zeros = (): number[] => Array<number>(info.numPartitions).fill(0);
      return [info.name, { topicId: topicIdOf(info), ends: zeros(), starts: zeros(), leaderEpochs: zeros() }];
    }),
  );
  for (const [index, info] of partitions.entries()) {
    const end = answers[2 * index + 1] ?? (runs(info.leader) ? null : -1);
    if (end === null) return null;
    const known = byName.get(info.topic);
    if (known === undefined) continue;
    known.ends[info.partition] = end;
    known.starts[info.partition] = answers[2 * index] ?? 0;
    known.leaderEpochs[info.partition] = kafkaEpochOf(info);
  }
  return [...byName.values()].filter(({ ends }) => ends.some((end) => end !== 0));
}
