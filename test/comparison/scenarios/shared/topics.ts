/** Steps with topics that many scenarios need. */
import {
  alterPartitionReassignments,
  createTopics,
  electLeaders,
  listPartitionReassignments,
} from '../../../../src/kafka/protocol/schemas/administration.ts';
import { NO_UUID } from '../../../../src/kafka/protocol/fields.ts';
import { metadata } from '../../../../src/kafka/protocol/schemas/cluster.ts';
import { BROKER_IDS, type Clients } from '../../clients.ts';
import { STOPPED_ID } from '../../outages.ts';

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

export interface OwnPartition {
  readonly topic: string;
  readonly partitionIndex: number;
  readonly leaderId: number;
  readonly replicaNodes: readonly number[];
  readonly isrNodes: readonly number[];
}

/** The partitions of this run's topics. */
export async function ownPartitions(clients: Clients): Promise<OwnPartition[]> {
  const topics = [...clients.createdTopics]
    .filter((name) => name.startsWith('@'))
    .map((name) => ({ name, topicId: NO_UUID }));
  const response = await clients.look(metadata, 12, { topics, allowAutoTopicCreation: false });
  return response.topics.flatMap(({ name, partitions }) => partitions.map((each) => ({ ...each, topic: name ?? '' })));
}

/** Kafka's reassignments go on after the response. While a broker is down, they go only as far as they can. */
export async function finishReassignments(clients: Clients): Promise<void> {
  const { runningIds } = clients;
  const hasCaughtUp = ({ leaderId, replicaNodes, isrNodes }: OwnPartition): boolean =>
    leaderId < 0 || replicaNodes.every((id) => isrNodes.includes(id) || !runningIds.includes(id));
  await clients.until(async () => {
    if (runningIds.length < BROKER_IDS.length) return (await ownPartitions(clients)).every(hasCaughtUp);
    const { topics } = await clients.look(listPartitionReassignments, 0, { topics: null });
    return !topics.some(({ name }) => name.includes('@'));
  });
  await clients.settle();
}

/** Compares the number of reassignments that are in progress and keep the stopped broker. */
export async function noteStalledReassignment(clients: Clients): Promise<void> {
  if (clients.runningIds.length === BROKER_IDS.length) return;
  const { topics } = await clients.look(listPartitionReassignments, 0, { topics: null });
  const moving = topics.filter(({ name }) => name.includes('@')).flatMap(({ partitions }) => partitions);
  const keepsStopped = ({ replicas, addingReplicas, removingReplicas }: (typeof moving)[number]): boolean =>
    replicas.includes(STOPPED_ID) && ![...addingReplicas, ...removingReplicas].includes(STOPPED_ID);
  const count = moving.filter(keepsStopped).length;
  clients.observe('StalledReassignments', count);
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
