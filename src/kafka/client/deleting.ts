/** Deletes the committed messages of a partition. */
import { deleteRecords } from '../protocol/schemas/records.js';
import type { KafkaClient, Place } from './client.js';

/** Kafka's offset for "everything committed". */
const ALL = -1;
/** How long the leader waits for its followers. The client then asks again. */
const FOLLOWERS_TIMEOUT_MS = 5_000;

export async function emptyPartition(client: KafkaClient, place: Place): Promise<void> {
  const topics = [{ name: place.topic, partitions: [{ partitionIndex: place.partition, offset: ALL }] }];
  await client.askLeader(place, async (leader) => {
    const answer = await client.ask(leader, deleteRecords, { topics, timeoutMs: FOLLOWERS_TIMEOUT_MS });
    return answer.topics[0]?.partitions[0];
  });
}
