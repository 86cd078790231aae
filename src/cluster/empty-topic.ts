/** `topic.empty()`: deletes the messages of every partition with DeleteRecords. Loaded by the first call. */
import type { KafkaClient, Place } from '../kafka/client/client.js';
import { deleteRecords } from '../kafka/protocol/schemas/records.js';
import { withClient } from './helper-client.js';
import { topicNotFound, type TopicCall } from './topic-calls.js';

/** Kafka's offset for "everything committed". */
const ALL = -1;
/** How long the leader waits for its followers. The client then asks again. */
const FOLLOWERS_TIMEOUT_MS = 5_000;
const PARTITIONS_AT_ONCE = 100;

export function emptyTopic({ cluster, topic, deadline }: TopicCall): Promise<void> {
  return withClient(cluster, deadline, 'OutcomeUnknown', async (client) => {
    const count = await client.countPartitions(topic);
    if (count === null) throw topicNotFound(topic);
    for (let from = 0; from < count; from += PARTITIONS_AT_ONCE) {
      const length = Math.min(PARTITIONS_AT_ONCE, count - from);
      await Promise.all(Array.from({ length }, (_, at) => emptyPartition(client, { topic, partition: from + at })));
    }
  });
}

async function emptyPartition(client: KafkaClient, place: Place): Promise<void> {
  const topics = [{ name: place.topic, partitions: [{ partitionIndex: place.partition, offset: ALL }] }];
  await client.askLeader(place, async (leader) => {
    const answer = await client.ask(leader, deleteRecords, { topics, timeoutMs: FOLLOWERS_TIMEOUT_MS });
    return answer.topics[0]?.partitions[0];
  });
}
