/** `topic.empty()`: deletes the messages of every partition with DeleteRecords. Loaded by the first call. */
import { ClusterError } from '../../../base/errors/errors.ts';
import { warn } from '../../../base/errors/warn.ts';
import { emptyPartition } from '../../../kafka/client/deleting.ts';
import { findStart } from '../../../kafka/client/reading.ts';
import { withClient } from './helper-client.ts';
import { topicNotFound, type TopicCall } from './topic-calls.ts';

const PARTITIONS_AT_ONCE = 100;
const NAMED_PARTITIONS = 10;

export async function emptyTopic(
  { cluster, topic, deadline }: TopicCall,
  only: number | undefined,
  before: number | undefined,
): Promise<void> {
  const emptied = new Set<number>();
  let partitions: number[] = [];
  const emptying = withClient(cluster, deadline, 'OutcomeUnknown', async (client) => {
    const count = await client.countPartitions(topic);
    if (count === null) throw topicNotFound(topic);
    if (only !== undefined) {
      if (only >= count) throw new ClusterError('PartitionNotFound', `Topic "${topic}" has no partition ${only}.`);
      const topicPartition = { topic, partition: only };
      if (before !== undefined && before <= (await findStart(client, topicPartition)))
        warn(
          `empty() deletes nothing, because partition ${only} of topic "${topic}" has no message before offset ${before}.`,
        );
      return emptyPartition(client, topicPartition, before);
    }
    partitions = Array.from({ length: count }, (_, partition) => partition);
    const empty = (partition: number): Promise<unknown> =>
      emptyPartition(client, { topic, partition }).then(() => emptied.add(partition));
    for (let from = 0; from < count; from += PARTITIONS_AT_ONCE)
      await Promise.all(partitions.slice(from, from + PARTITIONS_AT_ONCE).map(empty));
  });
  try {
    await emptying;
  } catch (error) {
    if (!(error instanceof ClusterError) || emptied.size === 0) throw error;
    const left = partitions.filter((partition) => !emptied.has(partition));
    const named = `${left.slice(0, NAMED_PARTITIONS).join(', ')}${left.length > NAMED_PARTITIONS ? ' and others' : ''}`;
    const progress = `Emptied ${emptied.size} of ${partitions.length} partitions, all but ${named}.`;
    throw new ClusterError(error.code, `${error.message} ${progress}`, error.details);
  }
}
