/** Deletes the committed messages of a partition. */
import { deleteRecords } from '../protocol/schemas/records.ts';
import type { KafkaClient, TopicPartition } from './client.ts';

/** Kafka's offset for "everything committed". */
const ALL = -1;
/** How long the leader waits for its followers. The client then asks again. */
const FOLLOWERS_TIMEOUT_MS = 5_000;

export async function emptyPartition(client: KafkaClient, topicPartition: TopicPartition, before = ALL): Promise<void> {
  const topics = [
    { name: topicPartition.topic, partitions: [{ partitionIndex: topicPartition.partition, offset: before }] },
  ];
  await client.askLeader(topicPartition, async (leader) => {
    const response = await client.ask(leader, deleteRecords, { topics, timeoutMs: FOLLOWERS_TIMEOUT_MS });
    return response.topics[0]?.partitions[0];
  });
}
