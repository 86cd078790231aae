/** Steps with topics that many scenarios need. */
import {
  alterPartitionReassignments,
  createTopics,
  electLeaders,
  listPartitionReassignments,
} from '../../../../src/kafka/protocol/schemas/administration.js';
import { NO_UUID } from '../../../../src/kafka/protocol/fields.js';
import { metadata } from '../../../../src/kafka/protocol/schemas/cluster.js';
import type { Clients } from '../../clients.js';

export const TIMEOUT_MS = 30_000;
/** The id of a topic that never exists. */
export const UNKNOWN_ID = 'dW5rbm93bi10b3BpYy1pZA';

/** `assignment`: the replicas of each partition. Returns the topic's id, or `UNKNOWN_ID` if it was refused. */
export async function createTopic(
  clients: Clients,
  name: string,
  assignment: readonly (readonly number[])[],
  settings: Readonly<Record<string, string>> = {},
): Promise<string> {
  const assignments = assignment.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }));
  const configs = Object.entries(settings).map(([setting, value]) => ({ name: setting, value }));
  const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }];
  const normalise = ({ topics: [topic] }: { readonly topics: readonly object[] }): unknown => ({
    ...topic,
    configs: null,
  });
  const created = (await clients.ask(createTopics, 7, { topics, timeoutMs: TIMEOUT_MS }, { normalise }))?.topics[0];
  return created?.errorCode === 0 ? created.topicId : UNKNOWN_ID;
}

/** Kafka's reassignments go on after the response. */
export async function finishReassignments(clients: Clients): Promise<void> {
  await clients.until(async () => {
    const { topics } = await clients.look(listPartitionReassignments, 0, { topics: null });
    return !topics.some(({ name }) => name.includes('@'));
  });
  await clients.settle();
}

/** Makes the next replica the preferred one, and elects it. */
export async function moveLeader(clients: Clients, name: string, partitionIndex: number): Promise<void> {
  const request = { topics: [{ name, topicId: NO_UUID }], allowAutoTopicCreation: false };
  const { topics } = await clients.look(metadata, 12, request);
  const [first, ...others] =
    topics[0]?.partitions.find((each) => each.partitionIndex === partitionIndex)?.replicaNodes ?? [];
  if (first === undefined) return;
  const partitions = [{ partitionIndex, replicas: [...others, first] }];
  await clients.ask(alterPartitionReassignments, 0, { topics: [{ name, partitions }] });
  await clients.ask(electLeaders, 2, { topicPartitions: [{ topic: name, partitions: [partitionIndex] }] });
}
