/** Topics are created, grown, described, moved and deleted. */
import * as fc from 'fast-check';
import { INTERNAL_TOPICS } from '../../../src/kafka/protocol/internal-topics.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import {
  alterPartitionReassignments,
  createPartitions,
  createTopics,
  deleteTopics,
  electLeaders,
  listPartitionReassignments,
} from '../../../src/kafka/protocol/schemas/administration.ts';
import { describeCluster, describeTopicPartitions, metadata } from '../../../src/kafka/protocol/schemas/cluster.ts';
import { BROKER_IDS, type Clients } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import { createTopic, finishReassignments, noteStalledReassignment, TIMEOUT_MS, UNKNOWN_ID } from './shared/topics.ts';

/** The id that each name had last. */
type Ids = Map<string, string>;

const listOf = <Item>(item: fc.Arbitrary<Item>): fc.Arbitrary<Item[]> =>
  fc.oneof({ weight: 6, arbitrary: fc.tuple(item) }, { weight: 3, arbitrary: fc.array(item, { maxLength: 3 }) });
const rarely = mostly(fc.constant(false), true);
const broker = fc.constantFrom(...BROKER_IDS);
const name = mostly(
  fc.constantFrom('@a', '@b', '@c.d'),
  '@c_d',
  '',
  '.',
  '@a b',
  `@${'x'.repeat(241)}`,
  `@${'x'.repeat(242)}`,
  '__cluster_metadata',
);
const partition = mostly(fc.nat(1), -1, 7);
const replicasOf = (count: number): fc.Arbitrary<readonly number[]> =>
  mostly(fc.shuffledSubarray([...BROKER_IDS], { minLength: count, maxLength: count }), [], [1, 1], [1, 9], [-1], [2]);
const assignment = fc
  .integer({ min: 1, max: 3 })
  .chain((count) => fc.array(replicasOf(count), { minLength: 1, maxLength: 3 }));
/** How a request names a topic. */
const naming = mostly(fc.constantFrom('name', 'name', 'id'), 'both', 'neither');

function named(ids: Ids, topic: string, by: string): { name: string | null; topicId: string } {
  return {
    name: by === 'name' || by === 'both' ? topic : null,
    topicId: by === 'id' || by === 'both' ? (ids.get(topic) ?? UNKNOWN_ID) : NO_UUID,
  };
}

/** Kafka places replicas at random, so such a topic is deleted again before the next step. */
async function discard(clients: Clients, topicNames: readonly string[]): Promise<void> {
  if (topicNames.length === 0) return;
  await clients.look(deleteTopics, 5, { topicNames, topics: [], timeoutMs: TIMEOUT_MS });
  await clients.settle();
}

const newTopic = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      name,
      assignment,
      first: mostly(fc.constant(0), 1, -1),
      numPartitions: mostly(fc.constant(-1), 2),
      replicationFactor: mostly(fc.constant(-1), 2),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      name,
      assignment: fc.constant([]),
      first: fc.constant(0),
      numPartitions: fc.constantFrom(-1, 1, 3, 0, -2, 200_000),
      replicationFactor: fc.constantFrom(-1, 1, 3, 4, 0, -2),
    }),
  },
);

const create = operation(
  10,
  fc.record({ version: versionOf(createTopics, 2), broker, topics: listOf(newTopic), validateOnly: rarely }),
  async (clients, { version, broker, topics: given, validateOnly }, ids: Ids) => {
    const topics = given.map(({ assignment, first, ...topic }) => ({
      ...topic,
      assignments: assignment.map((brokerIds, place) => ({ partitionIndex: first + place, brokerIds })),
      configs: [],
    }));
    const response = await clients.ask(
      createTopics,
      version,
      { topics, validateOnly, timeoutMs: TIMEOUT_MS },
      { broker },
    );
    const created = validateOnly ? [] : (response?.topics ?? []).filter(({ errorCode }) => errorCode === 0);
    for (const { name, topicId } of created) if (topicId !== NO_UUID) ids.set(name, topicId);
    const isPlaced = (name: string): boolean =>
      topics.some((topic) => topic.name === name && topic.assignments.length === 0);
    await discard(clients, created.map(({ name }) => name).filter(isPlaced));
  },
);

const remove = operation(
  4,
  fc.record({ version: versionOf(deleteTopics, 1), broker, topics: listOf(fc.tuple(name, naming)) }),
  (clients, { version, broker, topics }, ids: Ids) => {
    const request =
      version < 6
        ? { topicNames: topics.map(([topic]) => topic), topics: [] }
        : { topicNames: [], topics: topics.map(([topic, by]) => named(ids, topic, by)) };
    return clients.ask(deleteTopics, version, { ...request, timeoutMs: TIMEOUT_MS }, { broker });
  },
);

const grow = operation(
  5,
  fc.record({
    version: versionOf(createPartitions),
    broker,
    topics: listOf(
      fc.record({
        name,
        added: fc.oneof(
          { weight: 4, arbitrary: assignment },
          { weight: 1, arbitrary: fc.constant<(readonly number[])[]>([]) },
        ),
        count: mostly(fc.constant(null), 0, -1, 2, 5),
        isPlaced: rarely,
      }),
    ),
    validateOnly: rarely,
  }),
  async (clients, { version, broker, topics: given, validateOnly }) => {
    const known = (await clients.look(metadata, 12, { topics: null })).topics;
    const topics = given.map(({ name, added, count, isPlaced }) => ({
      name,
      count: count ?? (known.find((topic) => topic.name === name)?.partitions.length ?? 0) + added.length,
      assignments: isPlaced ? null : added.map((brokerIds) => ({ brokerIds })),
    }));
    await clients.ask(createPartitions, version, { topics, validateOnly, timeoutMs: TIMEOUT_MS }, { broker });
    await discard(clients, [...new Set(given.filter(({ isPlaced }) => isPlaced).map(({ name }) => name))]);
  },
);

const describe = operation(
  10,
  fc.record({
    version: versionOf(metadata),
    broker,
    topics: mostly(listOf(fc.tuple(name, naming)), null),
    withOperations: fc.boolean(),
  }),
  async (clients, { version, broker, topics, withOperations }, ids: Ids) => {
    const known = (await clients.look(metadata, 12, { topics: null })).topics.map((topic) => topic.name);
    // Before version 4, a request creates the topics that it names.
    const wanted = topics
      ?.filter(([topic]) => version >= 4 || known.includes(topic))
      .map(([topic, by]) => named(ids, topic, version < 10 && by === 'id' ? 'name' : by));
    const operations = {
      includeClusterAuthorizedOperations: withOperations,
      includeTopicAuthorizedOperations: withOperations,
    };
    await clients.ask(
      metadata,
      version,
      { topics: wanted ?? null, allowAutoTopicCreation: false, ...operations },
      { broker, normalise: withoutInternal },
    );
  },
);

/** Kafka's internal topics are a listed departure. They are removed, so that the other topics can be compared. */
function withoutInternal<Response extends { readonly topics: readonly { readonly name: string | null }[] }>(
  response: Response,
): Response {
  return { ...response, topics: response.topics.filter(({ name }) => !INTERNAL_TOPICS.has(name ?? '')) };
}

const autoCreate = operation(
  2,
  fc.record({
    version: versionOf(metadata),
    broker,
    topic: mostly(fc.constant('@new'), '', '@a b', '__cluster_metadata'),
  }),
  async (clients, { version, broker, topic }) => {
    const request = { topics: [{ name: topic, topicId: NO_UUID }], allowAutoTopicCreation: true };
    const counted = ({
      topics,
    }: {
      readonly topics: readonly { readonly partitions: readonly { readonly replicaNodes: readonly number[] }[] }[];
    }): unknown =>
      topics.map((each) => ({ ...each, partitions: each.partitions.map(({ replicaNodes }) => replicaNodes.length) }));
    await clients.ask(metadata, version, request, { broker, normalise: counted });
    if (topic !== '@new') return;
    const again = { ...request, allowAutoTopicCreation: false };
    await clients.until(async () => (await clients.look(metadata, 12, again, { broker })).topics[0]?.errorCode === 0);
    await clients.ask(metadata, 12, again, { broker, normalise: counted });
    await clients.settle();
    await discard(clients, [topic]);
  },
);

const describePages = operation(
  5,
  fc.record({
    broker,
    names: fc.array(name, { minLength: 1, maxLength: 3 }),
    responsePartitionLimit: fc.constantFrom(2_000, 1, 2, 3, 0, -1),
    cursor: fc.option(fc.record({ topicName: name, partitionIndex: partition }), { freq: 2 }),
  }),
  (clients, { broker, names, ...rest }) =>
    clients.ask(describeTopicPartitions, 0, { topics: names.map((name) => ({ name })), ...rest }, { broker }),
);

const reassign = operation(
  8,
  fc.record({
    version: versionOf(alterPartitionReassignments),
    broker,
    topics: listOf(
      fc.record({
        name,
        partitionIndex: partition,
        replicas: mostly(
          assignment.map(([first = []]) => first),
          null,
        ),
      }),
    ),
    allowReplicationFactorChange: mostly(fc.constant(true), false),
  }),
  async (clients, { version, broker, topics: given, allowReplicationFactorChange }) => {
    const moving = (await clients.look(listPartitionReassignments, 0, { topics: null })).topics;
    const isMoving = (name: string, index: number): boolean =>
      moving.some((topic) => topic.name === name && topic.partitions.some((each) => each.partitionIndex === index));
    // A new target for a reassignment in progress is a listed departure.
    const allowed = given.filter(
      ({ name, partitionIndex, replicas }) => replicas === null || !isMoving(name, partitionIndex),
    );
    // Two changes of one partition would race with its replicas.
    const topics = [
      ...new Map(
        allowed.map(({ name, ...each }) => [`${name} ${each.partitionIndex}`, { name, partitions: [each] }]),
      ).values(),
    ];
    await clients.ask(alterPartitionReassignments, version, { topics, allowReplicationFactorChange }, { broker });
    await finishReassignments(clients);
    await noteStalledReassignment(clients);
  },
);

const listReassignments = operation(
  1,
  fc.record({ broker, topics: mostly(listOf(fc.record({ name, partitionIndexes: listOf(partition) })), null) }),
  (clients, { broker, topics }) => clients.ask(listPartitionReassignments, 0, { topics }, { broker }),
);

const elect = operation(
  6,
  fc.record({
    version: versionOf(electLeaders),
    broker,
    electionType: mostly(fc.constant(0), 1, 1, 2),
    // A repeated partition is a listed departure.
    topicPartitions: fc.uniqueArray(
      fc.record({ topic: name, partitions: fc.uniqueArray(partition, { minLength: 1, maxLength: 2 }) }),
      { maxLength: 2, selector: ({ topic }) => topic },
    ),
  }),
  (clients, { version, broker, ...request }) => clients.ask(electLeaders, version, request, { broker }),
);

const cluster = operation(
  1,
  fc.record({
    version: versionOf(describeCluster),
    broker,
    includeClusterAuthorizedOperations: fc.boolean(),
    endpointType: mostly(fc.constant(1), 0, 2, 3),
    includeFencedBrokers: fc.boolean(),
  }),
  (clients, { version, broker, ...request }) => clients.ask(describeCluster, version, request, { broker }),
);

const start = operation(0, fc.constant(null), async (clients, _, ids: Ids) => {
  ids.set(
    '@a',
    await createTopic(clients, '@a', [
      [1, 2, 3],
      [2, 3, 1],
    ]),
  );
});

const describeAll = operation(0, broker, (clients, broker) =>
  clients.ask(metadata, metadata.newest, { topics: null }, { broker, normalise: withoutInternal }),
);

export const scenarios = [
  defineScenario<Ids>({
    name: 'topics',
    state: () => new Map(),
    operations: {
      start,
      create,
      remove,
      grow,
      describe,
      autoCreate,
      describePages,
      reassign,
      listReassignments,
      elect,
      cluster,
      describeAll,
    },
    opening: ['start'],
    closing: ['describeAll'],
    length: [6, 18],
    recordedSeeds: 35,
  }),
];
