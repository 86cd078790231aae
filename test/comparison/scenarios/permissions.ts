/** Every API, sent by a user with some of the permissions that it needs. */
import * as fc from 'fast-check';
import { must } from '../../../src/base/errors/assert.ts';
import { oldestInKafka } from '../../../src/kafka/broker/apis/shared/old-versions.ts';
import { CLUSTER_NAME, Operation, Permission, ResourceType } from '../../../src/kafka/broker/security/access-rules.ts';
import type { Api, ResponseOf } from '../../../src/kafka/protocol/api.ts';
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import { NO_UUID, type Draft, type Fields } from '../../../src/kafka/protocol/fields.ts';
import { batchOf } from '../../../src/kafka/protocol/records.ts';
import * as admin from '../../../src/kafka/protocol/schemas/administration.ts';
import * as cluster from '../../../src/kafka/protocol/schemas/cluster.ts';
import * as groups from '../../../src/kafka/protocol/schemas/groups.ts';
import * as quotas from '../../../src/kafka/protocol/schemas/quotas.ts';
import * as records from '../../../src/kafka/protocol/schemas/records.ts';
import * as security from '../../../src/kafka/protocol/schemas/security.ts';
import * as transactions from '../../../src/kafka/protocol/schemas/transactions.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, operation } from '../scenario.ts';
import { createTopic, TIMEOUT_MS as timeoutMs, UNKNOWN_ID } from './shared/topics.ts';

/** The ids of the topics. */
type State = Map<string, string>;

interface Terms {
  readonly version: number;
  /** Some of `@a`, `@b` and one that does not exist. Each has a name or an id, as the version wants. */
  readonly topics: readonly { readonly name: string; readonly topic: string; readonly topicId: string }[];
  readonly flag: boolean;
}

interface Attempt {
  readonly api: Api;
  readonly request: (terms: Terms) => object;
  /** The key whose coordinator gets the request. Default: broker 1, which leads all partitions. */
  readonly to: string | undefined;
}

function attempt<Request extends Fields>(api: Api<Request>, request: (terms: Terms) => Draft<Request>, to?: string) {
  return { api, request, to } as unknown as Attempt;
}

const groupId = '@g';
const consumerGroup = '@gc';
const transactionalId = '@x';
/** No member and no producer has these, so that a request that is allowed changes nothing. */
const member = { groupId, memberId: 'unknown', generationId: 7 };
const producer = { transactionalId, producerId: 2 ** 50, producerEpoch: 0 };
const partitions = [{ partitionIndex: 0, partition: 0, committedOffset: 0, offset: 0, timestamp: -1, leaderEpoch: 0 }];
const withPartitions = ({ topics }: Terms) => topics.map((topic) => ({ ...topic, partitions }));
const withIndexes = ({ topics }: Terms) =>
  topics.map((topic) => ({ ...topic, partitions: [0], partitionIndexes: [0] }));
const resources = ({ topics, flag }: Terms) => [
  ...topics.map(({ name }) => ({ resourceType: 2, resourceName: name, configs: [] })),
  { resourceType: flag ? 4 : 32, resourceName: flag ? '1' : groupId, configs: [] },
];
const rule = {
  resourceType: 2,
  resourceName: '@a',
  resourcePatternType: 3,
  host: '*',
  operation: 3,
  permissionType: 3,
};
const filter = {
  resourceTypeFilter: 1,
  patternTypeFilter: 1,
  principalFilter: 'User:%bob',
  operation: 1,
  permissionType: 1,
};

const ATTEMPTS: readonly Attempt[] = [
  attempt(records.produce, ({ topics, flag }) => {
    const partitionData = [{ index: 0, records: batchOf(['a']) }];
    const topicData = topics.map((topic) => ({ ...topic, partitionData }));
    return { transactionalId: flag ? transactionalId : null, acks: -1, timeoutMs, topicData };
  }),
  attempt(records.produce, ({ topics }) => {
    const batch = batchOf(['a'], { ...producer, baseSequence: 0, isTransactional: true });
    const topicData = topics.map((topic) => ({ ...topic, partitionData: [{ index: 0, records: batch }] }));
    return { transactionalId, acks: -1, timeoutMs, topicData };
  }),
  attempt(records.fetch, ({ topics }) => {
    const wanted = topics.map((each) => ({
      ...each,
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 999 }],
    }));
    return { maxWaitMs: 0, minBytes: 0, topics: wanted, forgottenTopicsData: [] };
  }),
  attempt(records.listOffsets, (terms) => ({ replicaId: -1, topics: withPartitions(terms) })),
  attempt(records.deleteRecords, (terms) => ({ topics: withPartitions(terms), timeoutMs })),
  attempt(records.offsetForLeaderEpoch, (terms) => ({ replicaId: -1, topics: withPartitions(terms) })),
  attempt(records.initProducerId, () => ({ transactionalId: null, transactionTimeoutMs: 0 })),
  attempt(records.initProducerId, () => ({ transactionalId, transactionTimeoutMs: 0 }), transactionalId),
  attempt(cluster.metadata, ({ topics, flag, version }) => ({
    topics: topics.map((topic) => (flag && version >= 12 ? { ...topic, name: null } : { ...topic, topicId: NO_UUID })),
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: true,
    includeClusterAuthorizedOperations: true,
  })),
  attempt(cluster.metadata, ({ version }) => ({
    topics: version === 0 ? [] : null,
    includeTopicAuthorizedOperations: true,
  })),
  // No topic can have this name.
  attempt(cluster.metadata, () => ({ topics: [{ name: '@a b', topicId: NO_UUID }], allowAutoTopicCreation: true })),
  attempt(cluster.describeTopicPartitions, ({ topics }) => ({ topics })),
  attempt(cluster.describeCluster, () => ({ includeClusterAuthorizedOperations: true })),
  attempt(cluster.describeLogDirs, (terms) => ({ topics: withIndexes(terms) })),
  attempt(cluster.describeQuorum, () => ({ topics: [{ topicName: '__cluster_metadata', partitions }] })),
  attempt(admin.createTopics, ({ topics }) => {
    const layout = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    return { topics: topics.map(({ name }) => ({ name, ...layout })), validateOnly: true };
  }),
  attempt(admin.deleteTopics, ({ topics, flag }) => {
    const others = topics.filter(({ name }) => name !== '@a');
    const named = others.map((topic) => (flag ? { ...topic, name: null } : { ...topic, topicId: NO_UUID }));
    return { topics: named, topicNames: others.map(({ name }) => name), timeoutMs };
  }),
  attempt(admin.createPartitions, ({ topics }) => ({
    topics: topics.map(({ name }) => ({ name, count: 2, assignments: null })),
    timeoutMs,
    validateOnly: true,
  })),
  attempt(admin.describeConfigs, (terms) => ({
    resources: resources(terms).map((each) => ({ ...each, configurationKeys: null })),
  })),
  attempt(admin.alterConfigs, (terms) => ({ resources: resources(terms), validateOnly: true })),
  attempt(admin.incrementalAlterConfigs, (terms) => ({ resources: resources(terms), validateOnly: true })),
  attempt(admin.listConfigResources, () => ({ resourceTypes: [2] })),
  attempt(admin.electLeaders, (terms) => ({ topicPartitions: withIndexes(terms) })),
  attempt(admin.alterPartitionReassignments, (terms) => ({ topics: withPartitions(terms) })),
  attempt(admin.listPartitionReassignments, (terms) => ({ topics: withIndexes(terms) })),
  attempt(groups.findCoordinator, ({ flag, version }) => {
    const key = flag && version > 0 ? transactionalId : groupId;
    return { key, keyType: key === groupId ? 0 : 1, coordinatorKeys: [key, '@other'] };
  }),
  attempt(
    groups.joinGroup,
    () => {
      const protocols = [{ name: 'range', metadata: new Uint8Array(0) }];
      return { ...member, sessionTimeoutMs: 30_000, protocolType: 'consumer', protocols };
    },
    groupId,
  ),
  attempt(
    groups.syncGroup,
    () => ({ ...member, assignments: [], protocolType: 'consumer', protocolName: 'range' }),
    groupId,
  ),
  attempt(groups.heartbeat, () => member, groupId),
  attempt(groups.leaveGroup, () => ({ ...member, members: [member] }), groupId),
  attempt(groups.offsetCommit, (terms) => ({ groupId, topics: withPartitions(terms) }), groupId),
  attempt(
    groups.offsetFetch,
    (terms) => {
      const topics = terms.flag && terms.version > 1 ? null : withIndexes(terms);
      return { groupId, topics, groups: [{ groupId, topics }] };
    },
    groupId,
  ),
  attempt(groups.offsetDelete, (terms) => ({ groupId, topics: withPartitions(terms) }), groupId),
  attempt(groups.describeGroups, () => ({ groups: [groupId], includeAuthorizedOperations: true }), groupId),
  attempt(groups.listGroups, () => ({ statesFilter: ['Empty'], typesFilter: [] }), groupId),
  attempt(groups.deleteGroups, () => ({ groupsNames: [consumerGroup] }), consumerGroup),
  attempt(
    groups.consumerGroupHeartbeat,
    ({ topics }) => {
      return {
        groupId: consumerGroup,
        memberId: 'unknown',
        memberEpoch: 7,
        subscribedTopicNames: topics.map(({ name }) => name),
      };
    },
    consumerGroup,
  ),
  attempt(
    groups.consumerGroupDescribe,
    () => ({ groupIds: [consumerGroup], includeAuthorizedOperations: true }),
    consumerGroup,
  ),
  attempt(
    { ...transactions.addPartitionsToTxn, newest: 3 },
    (terms) => ({ ...producer, topics: withIndexes(terms) }),
    transactionalId,
  ),
  attempt(transactions.addOffsetsToTxn, () => ({ ...producer, groupId }), transactionalId),
  attempt(transactions.endTxn, () => ({ ...producer, committed: true }), transactionalId),
  attempt(transactions.txnOffsetCommit, (terms) => ({ ...producer, groupId, topics: withPartitions(terms) }), groupId),
  attempt(transactions.describeProducers, (terms) => ({ topics: withIndexes(terms) })),
  attempt(transactions.describeTransactions, () => ({ transactionalIds: [transactionalId] }), transactionalId),
  attempt(transactions.listTransactions, () => ({ stateFilters: [], producerIdFilters: [] }), transactionalId),
  attempt(security.createAcls, () => ({ creations: [{ ...rule, principal: 'User:%bob' }] })),
  attempt(security.describeAcls, () => filter),
  attempt(security.deleteAcls, () => ({ filters: [filter] })),
  attempt(security.describeUserScramCredentials, () => ({ users: [{ name: '@user' }] })),
  attempt(security.alterUserScramCredentials, () => ({ deletions: [{ name: '@user', mechanism: 1 }], upsertions: [] })),
  attempt(quotas.describeClientQuotas, () => ({ components: [], strict: true })),
  attempt(quotas.alterClientQuotas, () => {
    return { entries: [{ entity: [{ entityType: 'client-id', entityName: '@c' }], ops: [] }], validateOnly: true };
  }),
];

/**
 * Other scenarios compare these fields. Here it only matters whether a client learns anything of them. Conclave has no
 * internal topics.
 */
const DETAILS = /^(configs|nodeId|members|currentVoters|observers|nodes|partitionSize|groupEpoch|assignmentEpoch)$/;

function withoutDetails(value: unknown, name = ''): unknown {
  if (DETAILS.test(name)) return Array.isArray(value) ? value.length > 0 : value !== null && value !== -1;
  if (Array.isArray(value))
    return value.filter((each) => !JSON.stringify(each).includes('Name":"__')).map((each) => withoutDetails(each));
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([field, each]) => [field, withoutDetails(each, field)]));
}

/** For DescribeQuorum, DescribeLogDirs and ListGroups, whose successes differ between runs. */
function outcomeOf(response: object): unknown {
  const { errorCode, groups: listed } = response as { errorCode?: number; groups?: readonly { groupId: string }[] };
  return {
    errorCode,
    isListed: listed?.some((each) => each.groupId === groupId),
    isEmpty: JSON.stringify(response).includes('"results":[]'),
  };
}

const attempts = fc.record({
  which: fc.nat(ATTEMPTS.length - 1).map((place) => `${ATTEMPTS[place]?.api.name ?? ''} ${place}`),
  version: fc.nat(999),
  names: fc.subarray(['@a', '@b', '@missing'], { minLength: 1 }),
  flag: fc.boolean(),
});

const send = operation(12, attempts, async (clients, { which, names, flag, ...given }, ids: State) => {
  const { api, request, to } = must(ATTEMPTS[Number(which.split(' ')[1])], which);
  const version = oldestInKafka(api) + (given.version % (api.newest - oldestInKafka(api) + 1));
  const topics = names.map((name) => ({ name, topic: name, topicId: ids.get(name) ?? UNKNOWN_ID }));
  const broker =
    to === undefined ? 1 : await clients.coordinatorOf(to === transactionalId ? 'transaction' : 'group', to);
  const normalise = /Quorum|LogDirs|ListGroups/.test(api.name) ? outcomeOf : withoutDetails;
  const route = { broker, user: '%alice', normalise };
  const response = await clients.ask(api, version, request({ version, topics, flag }) as never, route);
  if (api.name === 'Metadata' && version < 4) await discardCreated(clients, response as MetadataResponse | null);
});

type MetadataResponse = ResponseOf<typeof cluster.metadata>;

/** Before version 4, Metadata creates the missing topics after its response, on brokers that Kafka draws at random. */
async function discardCreated(clients: Clients, response: MetadataResponse | null): Promise<void> {
  for (const { name = null, errorCode } of response?.topics ?? []) {
    if (name === null || errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) continue;
    const request = { topics: [{ name, topicId: NO_UUID }], allowAutoTopicCreation: false };
    const exists = async (): Promise<boolean> =>
      (await clients.look(cluster.metadata, 12, request)).topics[0]?.errorCode === ErrorCode.NONE;
    clients.observe('created', await clients.until(exists));
    await clients.ask(admin.deleteTopics, 5, { topicNames: [name], topics: [], timeoutMs });
  }
}

const { Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs, All } = Operation;
const COMMON = [Describe, DescribeConfigs, AlterConfigs, All];
const RESOURCES = [
  [ResourceType.Topic, ['@a', '@b', '@'], [...COMMON, Read, Write, Create, Delete, Alter]],
  [ResourceType.Topic, ['@'], [Describe, Read, Write]],
  [ResourceType.Group, ['@'], [...COMMON, Read, Read, Delete]],
  [ResourceType.TransactionalId, ['@'], [Describe, Write, Write]],
  [
    ResourceType.Cluster,
    [CLUSTER_NAME],
    [...COMMON, Create, Alter, Operation.ClusterAction, Operation.IdempotentWrite],
  ],
] as const;

const rules = fc.oneof(
  ...RESOURCES.map(([resourceType, names, operations]) =>
    fc.record({
      resourceType: fc.constant(resourceType),
      resourceName: fc.constantFrom<string>(...names),
      operation: fc.constantFrom<number>(...operations),
      permissionType: fc.constantFrom(Permission.Deny, ...Array.from({ length: 6 }, () => Permission.Allow)),
    }),
  ),
);

const grant = operation(1, fc.array(rules, { minLength: 1, maxLength: 4 }), (clients, given) => {
  const creations = given.map((each) => {
    return { ...each, resourcePatternType: each.resourceName === '@' ? 4 : 3, principal: 'User:%alice', host: '*' };
  });
  return clients.ask(security.createAcls, 3, { creations });
});

/** A group with offsets, a group with a member, and an open transaction. */
async function prepare(clients: Clients, _: null, ids: State): Promise<void> {
  for (const name of ['@a', '@b']) ids.set(name, await createTopic(clients, name, [[1]]));
  const terms = {
    version: 0,
    flag: false,
    topics: [...ids].map(([name, topicId]) => ({ name, topic: name, topicId })),
  };
  const at = async (kind: 'group' | 'transaction', key: string) => ({ broker: await clients.coordinatorOf(kind, key) });
  await clients.look(groups.offsetCommit, 9, { groupId, topics: withPartitions(terms) }, await at('group', groupId));
  const joining = { memberId: 'one', memberEpoch: 0, rebalanceTimeoutMs: timeoutMs, topicPartitions: [] };
  const beat = { groupId: consumerGroup, ...joining, subscribedTopicNames: ['@a'] };
  await clients.look(groups.consumerGroupHeartbeat, 1, beat, await at('group', consumerGroup));
  const route = await at('transaction', transactionalId);
  const identity = await clients.look(
    records.initProducerId,
    5,
    { transactionalId, transactionTimeoutMs: 600_000 },
    route,
  );
  await clients.look(
    transactions.addPartitionsToTxn,
    3,
    { ...identity, transactionalId, topics: withIndexes(terms) },
    route,
  );
}

export const scenarios = [
  defineScenario<State>({
    name: 'permissions',
    state: () => new Map(),
    operations: { prepare: operation(0, fc.constant(null), prepare), grant, send },
    opening: ['prepare', 'grant'],
    closing: [],
    length: [30, 60],
    recordedSeeds: 10,
  }),
];
