/**
 * The mistakes that programs commonly make, one by one, so that each release shows its code and its message for them.
 */
import * as fc from 'fast-check';
import { Operation, PatternType, Permission, ResourceType } from '../../../src/kafka/broker/security/access-rules.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import {
  alterConfigs,
  alterPartitionReassignments,
  createPartitions,
  createTopics,
  deleteTopics,
  describeConfigs,
  electLeaders,
  incrementalAlterConfigs,
} from '../../../src/kafka/protocol/schemas/administration.ts';
import { saslAuthenticate, saslHandshake } from '../../../src/kafka/protocol/schemas/authentication.ts';
import { metadata } from '../../../src/kafka/protocol/schemas/cluster.ts';
import { consumerGroupHeartbeat, describeGroups, findCoordinator } from '../../../src/kafka/protocol/schemas/groups.ts';
import { alterClientQuotas } from '../../../src/kafka/protocol/schemas/quotas.ts';
import { createAcls } from '../../../src/kafka/protocol/schemas/security.ts';
import { produce } from '../../../src/kafka/protocol/schemas/records.ts';
import { TOPIC_SETTINGS } from '../../../src/metadata/settings/topic-settings.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, operation, type Settings } from '../scenario.ts';
import { encode, PAST } from './shared/batches.ts';
import { createTopic, TIMEOUT_MS, UNKNOWN_ID } from './shared/topics.ts';

type Lists = readonly (readonly number[])[];

const TOPIC = 2;
const BROKER = 4;
const DAY_MS = 86_400_000;
const BAD_NAMES = ['', '.', '..', '@a b', `@${'x'.repeat(250)}`];
const BAD_LISTS: readonly Lists[] = [[[]], [[1, 1]], [[9]], [[-1]], [[1], [1, 2]]];
const BAD_SETTINGS: readonly Settings[] = [
  { unknown: 1 },
  { 'retention.ms': 'week' },
  { 'retention.ms': -2 },
  { 'segment.bytes': 13 },
  { 'segment.bytes': 4_096 },
  { 'segment.bytes': 2 ** 31 },
  { 'segment.ms': 0 },
  { 'min.insync.replicas': 0 },
  { 'cleanup.policy': 'none' },
  { 'cleanup.policy': '' },
  { 'compression.type': 'zip' },
  { 'compression.gzip.level': 0 },
  { 'compression.zstd.level': 23 },
  { 'min.cleanable.dirty.ratio': 2 },
  { 'min.cleanable.dirty.ratio': -1 },
  { 'min.cleanable.dirty.ratio': 'half' },
  { preallocate: 'yes' },
  { 'message.timestamp.type': 'now' },
  { 'message.format.version': '2.8' },
  { 'message.format.version': 'new' },
  { 'leader.replication.throttled.replicas': 'a:b' },
  { 'min.compaction.lag.ms': 2, 'max.compaction.lag.ms': 1 },
  { 'remote.storage.enable': true },
];

const configsOf = (settings: Settings): { name: string; value: string }[] =>
  Object.entries(settings).map(([name, value]) => ({ name, value: String(value) }));
const assignmentsOf = (lists: Lists, first = 0): { partitionIndex: number; brokerIds: readonly number[] }[] =>
  lists.map((brokerIds, place) => ({ partitionIndex: first + place, brokerIds }));

/** With ZooKeeper, only the controller changes topics. That is broker 1, which starts first. */
function create(clients: Clients, changes: object, user = 'admin'): Promise<unknown> {
  const topic = { name: '@new', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [], ...changes };
  const request = { topics: [topic], validateOnly: true, timeoutMs: TIMEOUT_MS };
  return clients.ask(createTopics, 4, request, { user });
}

async function creation(clients: Clients): Promise<void> {
  for (const name of ['@a.b', '@a_b', ...BAD_NAMES]) await create(clients, { name });
  for (const numPartitions of [0, -2]) await create(clients, { numPartitions });
  for (const replicationFactor of [0, -2, 4]) await create(clients, { replicationFactor });
  await create(clients, { configs: [{ name: 'retention.ms', value: null }] });
  await create(clients, {}, '%alice');
}

async function creationByUse(clients: Clients): Promise<void> {
  await clients.ask(metadata, 9, { topics: [{ name: '@used', topicId: NO_UUID }], allowAutoTopicCreation: true });
  await clients.settle();
}

async function assignment(clients: Clients): Promise<void> {
  const assigned = { numPartitions: -1, replicationFactor: -1 };
  await create(clients, { assignments: assignmentsOf([[1]]) });
  await create(clients, { ...assigned, assignments: assignmentsOf([[1]], 1) });
  for (const lists of BAD_LISTS) await create(clients, { ...assigned, assignments: assignmentsOf(lists) });
}

async function growth(clients: Clients): Promise<void> {
  const grow = (name: string, count: number, lists?: Lists, user = 'admin'): Promise<unknown> => {
    const topics = [{ name, count, assignments: lists?.map((brokerIds) => ({ brokerIds })) ?? null }];
    return clients.ask(createPartitions, 3, { topics, validateOnly: true, timeoutMs: TIMEOUT_MS }, { user });
  };
  await grow('@missing', 3);
  for (const count of [1, 2]) await grow('@a.b', count);
  await grow('@a.b', 3, undefined, '%alice');
  await grow('@a.b', 4, [[1]]);
  for (const lists of BAD_LISTS) await grow('@a.b', 2 + lists.length, lists);
}

async function deletion(clients: Clients): Promise<void> {
  const remove = (name: string | null, topicId: string, user = 'admin'): Promise<unknown> =>
    clients.ask(deleteTopics, 6, { topicNames: [], topics: [{ name, topicId }], timeoutMs: TIMEOUT_MS }, { user });
  await remove('@missing', NO_UUID);
  await remove('@a.b', NO_UUID, '%alice');
  await remove(null, UNKNOWN_ID);
}

async function movement(clients: Clients): Promise<void> {
  const move = (name: string, partitionIndex: number, replicas: readonly number[] | null): Promise<unknown> =>
    clients.ask(alterPartitionReassignments, 0, { topics: [{ name, partitions: [{ partitionIndex, replicas }] }] });
  for (const [topic, partition] of [
    ['@missing', 0],
    ['@a.b', 7],
    ['@a.b', 0],
  ] as const) {
    await clients.ask(electLeaders, 2, { topicPartitions: [{ topic, partitions: [partition] }] });
    await move(topic, partition, null);
  }
  for (const replicas of [[], [1, 1], [9]]) await move('@a.b', 0, replicas);
}

async function newSettings(clients: Clients): Promise<void> {
  for (const settings of BAD_SETTINGS) await create(clients, { configs: configsOf(settings) });
}

/** Which settings a release has, and their lowest values. */
async function everySetting(clients: Clients): Promise<void> {
  for (const [name, { rule, default: usual, isInternal }] of TOPIC_SETTINGS) {
    const lowest = (rule.type === 'int' || rule.type === 'long') && !isInternal ? [rule.from - 1n, rule.from] : [];
    for (const value of [rule.type === 'version' ? '2.8' : usual, ...lowest])
      await create(clients, { configs: configsOf({ [name]: String(value) }) });
  }
}

async function changedSettings(clients: Clients): Promise<void> {
  const alter = async (resourceName: string, settings: Settings, user = 'admin'): Promise<void> => {
    const configs = configsOf(settings).map((each) => ({ ...each, configOperation: 0 }));
    const request = { resources: [{ resourceType: TOPIC, resourceName, configs }], validateOnly: true };
    await clients.ask(incrementalAlterConfigs, 1, request, { user });
    await clients.ask(alterConfigs, 2, request, { user });
  };
  await alter('@missing', { 'retention.ms': 1 });
  await alter('@a.b', { 'retention.ms': 1 }, '%alice');
  for (const settings of BAD_SETTINGS) await alter('@a.b', settings);
}

async function brokerSettings(clients: Clients): Promise<void> {
  const wanted = configsOf({
    'log.segment.bytes': 4_096,
    'min.insync.replicas': 2,
    'log.message.timestamp.difference.max.ms': 1_000,
    'log.retention.ms': 'week',
    'num.partitions': 2,
  });
  for (const config of wanted) {
    const resources = [{ resourceType: BROKER, resourceName: '1', configs: [{ ...config, configOperation: 0 }] }];
    await clients.ask(incrementalAlterConfigs, 1, { resources, validateOnly: true });
  }
}

async function description(clients: Clients): Promise<void> {
  const describe = (resourceName: string, user = 'admin'): Promise<unknown> => {
    const resources = [{ resourceType: TOPIC, resourceName, configurationKeys: null }];
    return clients.ask(describeConfigs, 4, { resources, includeSynonyms: true }, { user });
  };
  for (const name of ['@missing', '@a b', '@a.b']) await describe(name);
  await describe('@a.b', '%alice');
}

async function messages(clients: Clients): Promise<void> {
  let count = 0;
  const write = async (settings: Record<string, string>, timestamp: number, size = 1): Promise<void> => {
    const name = `@t${(count += 1)}`;
    if ((await createTopic(clients, name, [[1]], settings)) === UNKNOWN_ID) return;
    const records = encode({ messages: [{ key: null, size, time: 0 }], timestamp, codec: 0, flaw: null });
    const topicData = [{ name, topicId: NO_UUID, partitionData: [{ index: 0, records }] }];
    await clients.ask(produce, 9, { acks: -1, timeoutMs: TIMEOUT_MS, topicData });
  };
  await write({ 'cleanup.policy': 'compact' }, PAST);
  await write({ 'max.message.bytes': '100' }, PAST, 200);
  await write({ 'segment.bytes': '100' }, PAST, 200);
  const tomorrow = Date.now() + DAY_MS;
  await write({}, tomorrow);
  for (const limit of ['difference', 'before', 'after']) {
    for (const timestamp of [PAST, tomorrow])
      await write({ [`message.timestamp.${limit}.max.ms`]: '60000' }, timestamp);
  }
}

async function login(clients: Clients): Promise<void> {
  const tokens = { PLAIN: '\0admin\0wrong', 'SCRAM-SHA-256': 'n,,n=nobody,r=mine' };
  for (const [mechanism, token] of Object.entries(tokens)) {
    const route = { user: null, client: mechanism };
    await clients.ask(saslHandshake, 1, { mechanism }, route);
    await clients.ask(saslAuthenticate, 2, { authBytes: Buffer.from(token) }, route);
  }
}

async function groups(clients: Clients): Promise<void> {
  const route = { broker: await clients.coordinatorOf('group', '@g') };
  const beat = (changes: object): Promise<unknown> => {
    const request = { groupId: '@g', memberId: 'one', memberEpoch: 0, rebalanceTimeoutMs: TIMEOUT_MS };
    const subscription = { subscribedTopicNames: ['@none'], topicPartitions: [] };
    const normalise = ({ errorCode }: { readonly errorCode: number }): unknown => ({ errorCode });
    return clients.ask(consumerGroupHeartbeat, 1, { ...request, ...subscription, ...changes }, { ...route, normalise });
  };
  await clients.ask(describeGroups, 6, { groups: ['@g'], includeAuthorizedOperations: false }, route);
  await beat({ serverAssignor: 'sticky' });
  await beat({ subscribedTopicNames: null });
  await beat({});
  await beat({ memberEpoch: 9 });
  await beat({ memberId: 'other', memberEpoch: 2 });
}

async function access(clients: Clients): Promise<void> {
  const route = { user: '%alice' };
  for (const keyType of [0, 1])
    await clients.ask(findCoordinator, 3, { key: '@g', keyType, coordinatorKeys: [] }, route);
  const entries = [{ entity: [{ entityType: 'client-id', entityName: '@c' }], ops: [] }];
  await clients.ask(alterClientQuotas, 1, { entries, validateOnly: true }, route);
  const rule = {
    resourcePatternType: PatternType.Literal,
    principal: 'User:%bob',
    host: '*',
    operation: Operation.Read,
    permissionType: Permission.Allow,
  };
  for (const [resourceType, resourceName] of [
    [ResourceType.Topic, ''],
    [ResourceType.Cluster, '@other'],
  ] as const)
    await clients.ask(createAcls, 2, { creations: [{ ...rule, resourceType, resourceName }] });
}

const start = (clients: Clients): Promise<unknown> => createTopic(clients, '@a.b', [[1], [1]]);
const MISTAKES = {
  creation,
  creationByUse,
  assignment,
  growth,
  deletion,
  movement,
  newSettings,
  everySetting,
  changedSettings,
  brokerSettings,
  description,
  messages,
  login,
  groups,
  access,
};

export const scenarios = [
  defineScenario({
    name: 'common-errors',
    state: () => null,
    operations: {
      start: operation(0, fc.constant(null), start),
      ...Object.fromEntries(
        Object.entries(MISTAKES).map(([name, run]) => [name, operation(1, fc.constant(null), run)]),
      ),
    },
    opening: ['start'],
    closing: [],
    length: [1, 1],
    share: 1,
    comparesMessages: true,
    // Each operation has a kept script.
    recordedSeeds: 0,
  }),
];
