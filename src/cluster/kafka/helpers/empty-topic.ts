/** `topic.empty()`: deletes the messages of every partition with DeleteRecords. Loaded by the first call. */
import { ClusterError } from '../../../base/errors/errors.js';
import { warn } from '../../../base/errors/warn.js';
import { emptyPartition } from '../../../kafka/client/deleting.js';
import { findStart } from '../../../kafka/client/reading.js';
import { withClient } from './helper-client.js';
import { topicNotFound, type TopicCall } from './topic-calls.js';

const PARTITIONS_AT_ONCE = 100;

export function emptyTopic(
  { cluster, topic, deadline }: TopicCall,
  only: number | undefined,
  before: number | undefined,
): Promise<void> {
  return withClient(cluster, deadline, 'OutcomeUnknown', async (client) => {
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
    for (let from = 0; from < count; from += PARTITIONS_AT_ONCE) {
      const length = Math.min(PARTITIONS_AT_ONCE, count - from);
      await Promise.all(Array.from({ length }, (_, at) => emptyPartition(client, { topic, partition: from + at })));
    }
  });
}
