/**
 * The requests that are sent to both clusters, valid and invalid. Each is sent in every version that both support,
 * without the fields that a version lacks. They are sent in this order, to the same topics.
 */
import type { Api } from '../../src/kafka/protocol/api.js';
import * as administration from '../../src/kafka/protocol/schemas/administration.js';
import * as cluster from '../../src/kafka/protocol/schemas/cluster.js';
import * as groups from '../../src/kafka/protocol/schemas/groups.js';
import * as records from '../../src/kafka/protocol/schemas/records.js';
import * as security from '../../src/kafka/protocol/schemas/security.js';
import * as transactions from '../../src/kafka/protocol/schemas/transactions.js';
import { NO_UUID } from '../../src/kafka/protocol/fields.js';
import type { Values } from '../../bench/kafka/connection.js';
import { batchOf, TIME } from './records.js';

/** Values that differ between the two clusters, as each of them reported them. */
export interface World {
  readonly topicId: string;
  /** The leader epoch of every partition. */
  readonly epoch: number;
  /** A name that no other request uses. */
  readonly fresh: string;
}

export interface Case {
  readonly api: Api;
  readonly name: string;
  readonly ask: (world: World) => Values;
}

/** A topic with two partitions, and three messages in the first, in two batches. */
export const KNOWN = 'known';
/** The topic for all writes. */
export const WRITTEN = 'written';
const UNKNOWN_ID = 'AAAAAAAAAAAAAAAAAAAAZw';

type Asked = Readonly<Record<string, Values | ((world: World) => Values)>>;

function cases(api: unknown, asked: Asked): Case[] {
  return Object.entries(asked).map(([name, given]) => ({
    api: api as Api,
    name,
    ask: typeof given === 'function' ? given : () => given,
  }));
}

// ------------------------------------------------------------ metadata

const client = { clientSoftwareName: 'comparison', clientSoftwareVersion: '1' };
const named = (name: string | null, topicId = NO_UUID): Values => ({ name, topicId });
const asking = (...topics: Values[]): Values => ({ topics, allowAutoTopicCreation: false });

const metadataCases = [
  ...cases(cluster.apiVersions, {
    sound: client,
    'no name of the client': { ...client, clientSoftwareName: '' },
    'another cluster': { ...client, clusterId: 'other', nodeId: 1 },
  }),
  ...cases(cluster.metadata, {
    'a topic': asking(named(KNOWN)),
    'no topic': asking(),
    'a topic by its id': ({ topicId }) => asking(named(null, topicId)),
    'an unknown id': asking(named(null, UNKNOWN_ID)),
    'an id and a name': ({ topicId }) => asking(named(KNOWN, topicId)),
    'neither id nor name': asking(named(null)),
    'an unknown topic': asking(named('missing')),
    'a name that cannot be': asking(named('a b')),
    'an empty name': asking(named('')),
    'the same topic twice': asking(named(KNOWN), named(KNOWN)),
    'allowed operations': {
      ...asking(named(KNOWN), named('missing')),
      includeClusterAuthorizedOperations: true,
      includeTopicAuthorizedOperations: true,
    },
  }),
  ...cases(cluster.describeTopicPartitions, {
    'two topics': { topics: [{ name: WRITTEN }, { name: KNOWN }], cursor: null },
    'an unknown topic': { topics: [{ name: 'missing' }], cursor: null },
    'a name that cannot be': { topics: [{ name: 'a b' }], cursor: null },
    'one partition': { topics: [{ name: KNOWN }, { name: WRITTEN }], responsePartitionLimit: 1, cursor: null },
    'one topic': { topics: [{ name: KNOWN }, { name: WRITTEN }], responsePartitionLimit: 2, cursor: null },
    'from a cursor': { topics: [{ name: KNOWN }, { name: WRITTEN }], cursor: { topicName: KNOWN, partitionIndex: 1 } },
    'a cursor after the last partition': { topics: [{ name: KNOWN }], cursor: { topicName: KNOWN, partitionIndex: 7 } },
    'a cursor elsewhere': { topics: [{ name: KNOWN }], cursor: { topicName: WRITTEN, partitionIndex: 0 } },
    'a cursor below 0': { topics: [{ name: KNOWN }], cursor: { topicName: KNOWN, partitionIndex: -1 } },
  }),
  ...cases(cluster.describeCluster, {
    sound: { includeClusterAuthorizedOperations: false, endpointType: 1 },
    'allowed operations': { includeClusterAuthorizedOperations: true, endpointType: 1 },
    controllers: { includeClusterAuthorizedOperations: false, endpointType: 2 },
    'an unknown type': { includeClusterAuthorizedOperations: false, endpointType: 9 },
  }),
  ...cases(cluster.describeLogDirs, { 'an unknown topic': { topics: [{ topic: 'missing', partitions: [0] }] } }),
];

// ------------------------------------------------------------ messages

interface Write {
  readonly name?: string;
  readonly topicId?: string;
  readonly index?: number;
  readonly acks?: number;
  readonly transactionalId?: string;
}

function writing(batch: Uint8Array | null, { name = WRITTEN, index = 0, acks = 1, ...rest }: Write = {}): Values {
  const { topicId = NO_UUID, transactionalId = null } = rest;
  const partitionData = [{ index, records: batch }];
  return { transactionalId, acks, timeoutMs: 1_000, topicData: [{ name, topicId, partitionData }] };
}

function changed(batch: Buffer, place: number, value: number): Buffer {
  const copy = Buffer.from(batch);
  copy.writeUInt8(value, place);
  return copy;
}

const one = batchOf(['one']);
const fromProducer = (baseSequence: number, producerEpoch = 0): Buffer =>
  batchOf(['x'], { producerId: 7_000, producerEpoch, baseSequence });

/** Version 13 names topics by id, so all cases but the first ask for an unknown topic there. */
const writeCases = cases(records.produce, {
  sound: ({ topicId }) => writing(one, { topicId }),
  'all in sync': ({ topicId }) => writing(one, { topicId, acks: -1 }),
  'acks that cannot be': ({ topicId }) => writing(one, { topicId, acks: 5 }),
  'an unknown topic': writing(one, { name: 'missing', topicId: UNKNOWN_ID }),
  'a name that cannot be': writing(one, { name: 'a b' }),
  'an unknown partition': ({ topicId }) => writing(one, { topicId, index: 9 }),
  'a negative partition': ({ topicId }) => writing(one, { topicId, index: -1 }),
  'a wrong checksum': ({ topicId }) => writing(changed(one, one.length - 2, 0), { topicId }),
  'an unknown format': ({ topicId }) => writing(changed(one, 16, 9), { topicId }),
  'half a batch': ({ topicId }) => writing(one.subarray(0, one.length - 3), { topicId }),
  'two batches': ({ topicId }) => writing(Buffer.concat([one, one]), { topicId }),
  'no batch': ({ topicId }) => writing(new Uint8Array(0), { topicId }),
  'null for a batch': ({ topicId }) => writing(null, { topicId }),
  'a count of none': ({ topicId }) => writing(batchOf([]), { topicId }),
  'too large': ({ topicId }) => writing(batchOf(['x'.repeat(1_100_000)]), { topicId }),
  'a first sequence': ({ topicId }) => writing(fromProducer(0), { topicId }),
  'a gap in the sequence': ({ topicId }) => writing(fromProducer(5), { topicId }),
  'an old epoch of the producer': ({ topicId }) => writing(fromProducer(0, -1), { topicId }),
  'a new epoch that does not begin at 0': ({ topicId }) => writing(fromProducer(3, 1), { topicId }),
  'a transaction that never began': ({ topicId }) => writing(one, { topicId, transactionalId: 't' }),
  // This case is last, since only one of the two accepts it, and the offsets differ afterwards.
  'a wrong count': ({ topicId }) => writing(batchOf(['one'], { count: 2 }), { topicId }),
});

function reading(partition: Values, rest: Values = {}): (world: World) => Values {
  return ({ topicId, epoch }) => {
    const { name = KNOWN, id = topicId, epochs = 0, ...given } = partition as Values & { epochs?: number };
    const currentLeaderEpoch = epochs === 0 ? -1 : epoch + epochs;
    const asked = { partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000, currentLeaderEpoch, ...given };
    return { maxWaitMs: 100, minBytes: 1, topics: [{ topic: name, topicId: id, partitions: [asked] }], ...rest };
  };
}

const readCases = [
  ...cases(records.fetch, {
    sound: reading({}),
    'from the middle of a batch': reading({ fetchOffset: 2 }),
    'one byte at most': reading({ partitionMaxBytes: 1 }, { maxBytes: 1 }),
    'at the end': reading({ fetchOffset: 3 }),
    'beyond the end': reading({ fetchOffset: 4 }),
    'before the start': reading({ fetchOffset: -1 }),
    'an unknown topic': reading({ name: 'missing', id: UNKNOWN_ID }),
    'an unknown partition': reading({ partition: 9 }),
    'a later epoch': reading({ epochs: 1 }),
    'a later last epoch': reading({ lastFetchedEpoch: 99, fetchOffset: 1 }),
    'a new session': reading({}, { sessionId: 0, sessionEpoch: 0 }),
    'an unknown session': reading({}, { sessionId: 77, sessionEpoch: 3 }),
    'committed transactions': reading({}, { isolationLevel: 1 }),
    'no topic': { maxWaitMs: 100, minBytes: 1, topics: [] },
  }),
  ...cases(
    records.listOffsets,
    Object.fromEntries(
      [-1, -2, -3, -4, -5, -6, -7, 0].map((timestamp) => [`time ${timestamp}`, listing({ timestamp })]),
    ),
  ),
  ...cases(records.listOffsets, {
    'the time of the messages': listing({ timestamp: TIME }),
    'a time after them': listing({ timestamp: TIME + 1 }),
    'an unknown topic': listing({}, 'missing'),
    'an unknown partition': listing({ partitionIndex: 9 }),
    'a later epoch': ({ epoch }) => listing({ currentLeaderEpoch: epoch + 1 }),
    'the same partition twice': {
      replicaId: -1,
      topics: [KNOWN, KNOWN].map((name) => ({ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] })),
    },
  }),
  ...cases(records.offsetForLeaderEpoch, {
    'its own': ({ epoch }) => ending({ leaderEpoch: epoch }),
    later: ({ epoch }) => ending({ leaderEpoch: epoch + 5 }),
    undefined: ending({ leaderEpoch: -1 }),
    'an unknown topic': ending({ leaderEpoch: 0 }, 'missing'),
    'an unknown partition': ending({ leaderEpoch: 0, partition: 9 }),
  }),
  ...cases(records.deleteRecords, {
    'beyond the end': deleting(99),
    'below nothing': deleting(-2),
    'an unknown topic': deleting(0, 'missing'),
  }),
  ...cases(records.initProducerId, {
    sound: { transactionalId: null, transactionTimeoutMs: 1_000 },
    'an empty transaction': { transactionalId: '', transactionTimeoutMs: 1_000 },
    'an id without an epoch': { transactionalId: null, transactionTimeoutMs: 1_000, producerId: 5, producerEpoch: -1 },
    'an id and an epoch': { transactionalId: null, transactionTimeoutMs: 1_000, producerId: 5, producerEpoch: 1 },
  }),
];

function listing(partition: Values, name = KNOWN): Values {
  return { replicaId: -1, topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: -1, ...partition }] }] };
}

function ending(partition: Values, topic = KNOWN): Values {
  return { replicaId: -1, topics: [{ topic, partitions: [{ partition: 0, ...partition }] }] };
}

function deleting(offset: number, name = KNOWN): Values {
  return { topics: [{ name, partitions: [{ partitionIndex: 0, offset }] }], timeoutMs: 1_000 };
}

// ------------------------------------------------------------ topics and settings

function creating(topic: Values, rest: Values = {}): (world: World) => Values {
  return ({ fresh }) => {
    const usual = { name: fresh, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    return { topics: [{ ...usual, ...topic }], timeoutMs: 5_000, validateOnly: false, ...rest };
  };
}

const TOPIC = 2;
const GROUP = 32;
const HEARTBEAT_INTERVAL = 'consumer.heartbeat.interval.ms';
const config = (name: string, value: string | null): Values => ({ configs: [{ name, value }] });
const resource = (resourceName: string, resourceType = TOPIC): Values => ({ resourceType, resourceName });
const altering = (change: Values, name = WRITTEN, type = TOPIC): Values => ({
  resources: [{ ...resource(name, type), configs: [{ configOperation: 0, ...change }] }],
  validateOnly: false,
});
const growing = (count: number, name = KNOWN, rest: Values = {}): Values => ({
  topics: [{ name, count, assignments: null, ...rest }],
  timeoutMs: 5_000,
  validateOnly: false,
});
const describing = (asked: Values): Values => ({ resources: [{ configurationKeys: ['retention.ms'], ...asked }] });

const topicCases = [
  ...cases(administration.createTopics, {
    sound: creating({}),
    'as configured': creating({ numPartitions: -1, replicationFactor: -1 }),
    'it exists': creating({ name: KNOWN }),
    'a name that cannot be': creating({ name: 'a b' }),
    'an empty name': creating({ name: '' }),
    'no partitions': creating({ numPartitions: 0 }),
    'more replicas than brokers': creating({ replicationFactor: 5 }),
    'no replicas': creating({ replicationFactor: 0 }),
    'an unknown setting': creating(config('colour', 'red')),
    'a setting that cannot be': creating(config('retention.ms', 'red')),
    'a setting of null': creating(config('retention.ms', null)),
    'an assignment': creating({
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: [1] }],
    }),
    'an assignment and a count': creating({ assignments: [{ partitionIndex: 0, brokerIds: [1] }] }),
    'an assignment to nobody': creating({
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: [9] }],
    }),
    'only validated': creating({}, { validateOnly: true }),
    'the same topic twice': ({ fresh }) => {
      const topic = { name: fresh, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
      return { topics: [topic, topic], timeoutMs: 5_000, validateOnly: false };
    },
  }),
  ...cases(administration.createPartitions, {
    fewer: growing(1),
    'as many': growing(2),
    none: growing(0),
    'an unknown topic': growing(3, 'missing'),
    'only validated': { ...growing(4), validateOnly: true },
    'an assignment too few': growing(4, KNOWN, { assignments: [{ brokerIds: [1] }] }),
  }),
  ...cases(administration.deleteTopics, {
    'an unknown topic': { topics: [named('missing')], topicNames: ['missing'], timeoutMs: 5_000 },
    'an unknown id': { topics: [named(null, UNKNOWN_ID)], topicNames: [''], timeoutMs: 5_000 },
    'an id and a name': ({ topicId }) => ({ topics: [named(KNOWN, topicId)], topicNames: [], timeoutMs: 5_000 }),
  }),
  ...cases(administration.describeConfigs, {
    'a topic': describing(resource(KNOWN)),
    'with synonyms and documentation': {
      ...describing(resource(KNOWN)),
      includeSynonyms: true,
      includeDocumentation: true,
    },
    'all settings of a topic': describing({ ...resource(KNOWN), configurationKeys: null }),
    'an unknown topic': describing(resource('missing')),
    'a name that cannot be': describing(resource('a b')),
    'an unknown setting': describing({ ...resource(KNOWN), configurationKeys: ['colour'] }),
    'an unknown broker': describing(resource('99', 4)),
    'a broker that is no number': describing(resource('x', 4)),
    'an unknown type': describing(resource('x', 99)),
    'a group': describing({ ...resource('group', GROUP), configurationKeys: [HEARTBEAT_INTERVAL] }),
    'a group with synonyms': {
      ...describing({ ...resource('group', GROUP), configurationKeys: [HEARTBEAT_INTERVAL] }),
      includeSynonyms: true,
    },
    'all groups': describing({ ...resource('', GROUP), configurationKeys: [HEARTBEAT_INTERVAL] }),
  }),
  ...[administration.alterConfigs, administration.incrementalAlterConfigs].flatMap((api) =>
    cases(api, {
      sound: altering({ name: 'retention.ms', value: '100000' }),
      'an unknown topic': altering({ name: 'retention.ms', value: '100000' }, 'missing'),
      'an unknown setting': altering({ name: 'colour', value: 'red' }),
      'a value that cannot be': altering({ name: 'retention.ms', value: 'red' }),
      'a value of null': altering({ name: 'retention.ms', value: null }),
      'an unknown type': altering({ name: 'retention.ms', value: '1' }, 'x', 99),
      'an unknown operation': altering({ name: 'retention.ms', value: '100000', configOperation: 9 }),
      'appended to no list': altering({ name: 'retention.ms', value: '100000', configOperation: 2 }),
      'a group': altering({ name: HEARTBEAT_INTERVAL, value: '7000' }, 'changed', GROUP),
      'a group without a value': altering({ name: HEARTBEAT_INTERVAL, value: null }, 'changed', GROUP),
      'a group with a value too low': altering({ name: HEARTBEAT_INTERVAL, value: '4999' }, 'changed', GROUP),
      'a group with a value too high': altering({ name: HEARTBEAT_INTERVAL, value: '15001' }, 'changed', GROUP),
      'a group with a value that cannot be': altering({ name: HEARTBEAT_INTERVAL, value: 'red' }, 'changed', GROUP),
      'a group with an unknown setting': altering({ name: 'colour', value: 'red' }, 'changed', GROUP),
      'appended to a group': altering(
        { name: HEARTBEAT_INTERVAL, value: '7000', configOperation: 2 },
        'changed',
        GROUP,
      ),
      'all groups': altering({ name: HEARTBEAT_INTERVAL, value: '7000' }, '', GROUP),
    }),
  ),
  ...cases(administration.describeConfigs, {
    'a changed group': {
      ...describing({ ...resource('changed', GROUP), configurationKeys: [HEARTBEAT_INTERVAL] }),
      includeSynonyms: true,
    },
  }),
  ...cases(administration.listConfigResources, { groups: { resourceTypes: [GROUP] } }),
  ...cases(administration.electLeaders, {
    'not needed': { topicPartitions: [{ topic: KNOWN, partitions: [0] }], timeoutMs: 5_000 },
    'an unknown topic': { topicPartitions: [{ topic: 'missing', partitions: [0] }], timeoutMs: 5_000 },
    'an unknown partition': { topicPartitions: [{ topic: KNOWN, partitions: [9] }], timeoutMs: 5_000 },
  }),
  ...cases(administration.alterPartitionReassignments, {
    'an unknown topic': moving('missing', [1]),
    'an unknown broker': moving(KNOWN, [9]),
    'nothing to give up': moving(KNOWN, null),
    'to nobody': moving(KNOWN, []),
  }),
  ...cases(administration.listPartitionReassignments, {
    all: { topics: null },
    'an unknown topic': { topics: [{ name: 'missing', partitionIndexes: [0] }] },
  }),
];

function moving(name: string, replicas: readonly number[] | null): Values {
  return { timeoutMs: 5_000, topics: [{ name, partitions: [{ partitionIndex: 0, replicas }] }] };
}

// ------------------------------------------------------------ groups

const joining = (rest: Values): Values => ({
  groupId: 'group',
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
  memberId: '',
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: new Uint8Array([0, 0]) }],
  ...rest,
});
const stranger = { groupId: 'group', generationId: 1, memberId: 'stranger' };
const committing = (topic: Values, rest: Values = {}): ((world: World) => Values) => {
  return ({ topicId }) => {
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null, ...topic }];
    return { groupId: 'offsets', topics: [{ name: KNOWN, topicId, partitions }], ...rest };
  };
};
const fetching = (groupId: string, name = KNOWN): ((world: World) => Values) => {
  return ({ topicId }) => {
    const topics = [{ name, topicId: name === KNOWN ? topicId : UNKNOWN_ID, partitionIndexes: [0, 9] }];
    return { groupId, topics, groups: [{ groupId, topics }] };
  };
};

/** A member of a group of the consumer protocol. */
const fetchingAs = (memberId: string, memberEpoch: number): ((world: World) => Values) => {
  return ({ topicId }) => {
    const topics = [{ name: KNOWN, topicId, partitionIndexes: [0] }];
    return { groupId: 'consumers', topics, groups: [{ groupId: 'consumers', memberId, memberEpoch, topics }] };
  };
};

const forgetting = (groupId: string): Values => {
  const partitions = [{ partitionIndex: 1 }, { partitionIndex: 9 }];
  return { groupId, topics: [KNOWN, 'missing'].map((name) => ({ name, partitions })) };
};

/** A heartbeat of a member that reads the known topic. */
const beating = (memberId: string, memberEpoch: number, rest: Values = {}): Values => ({
  ...{ groupId: 'consumers', memberId, memberEpoch, instanceId: null, rackId: null, rebalanceTimeoutMs: -1 },
  ...{ subscribedTopicNames: null, subscribedTopicRegex: null, serverAssignor: null, topicPartitions: null },
  ...rest,
});
const beginning = (memberId: string, rest: Values = {}): Values =>
  beating(memberId, 0, { rebalanceTimeoutMs: 60_000, subscribedTopicNames: [KNOWN], topicPartitions: [], ...rest });
const owning = (memberId: string, memberEpoch: number, ...partitions: number[]): ((world: World) => Values) => {
  return ({ topicId }) => beating(memberId, memberEpoch, { topicPartitions: [{ topicId, partitions }] });
};

/** They follow one another: two members share a topic. */
const consumerCases = [
  ...cases(groups.consumerGroupHeartbeat, {
    'no group': beginning('one', { groupId: '' }),
    'no instance': beginning('one', { instanceId: '' }),
    'no rack': beginning('one', { rackId: '' }),
    'no time to rebalance': beginning('one', { rebalanceTimeoutMs: -1 }),
    'nothing said of what it reads': beginning('one', { topicPartitions: null }),
    'no subscription': beginning('one', { subscribedTopicNames: null }),
    'an unknown assignor': beginning('one', { serverAssignor: 'random' }),
    'an expression that cannot be read': beginning('one', { subscribedTopicRegex: '(' }),
    'an epoch that cannot be': beating('one', -3),
    'a static member without an instance leaves': beating('one', -2),
    'an unknown group': beating('one', 1, { groupId: 'missing' }),
    'the first member': beginning('one'),
    'it reads everything': owning('one', 1, 0, 1),
    'it has no news': beating('one', 1),
    'an unknown member': beating('stranger', 1),
    'an epoch to come': beating('one', 9),
    'an id from the coordinator': beginning('', { groupId: 'others' }),
  }),
  ...cases(groups.consumerGroupDescribe, {
    'one member': { groupIds: ['consumers'] },
    'allowed operations': { groupIds: ['consumers', 'missing'], includeAuthorizedOperations: true },
  }),
  ...cases(groups.offsetCommit, {
    'a consumer': committing({}, { groupId: 'consumers', memberId: 'one', generationIdOrMemberEpoch: 1 }),
    'a consumer at another epoch': committing(
      {},
      { groupId: 'consumers', memberId: 'one', generationIdOrMemberEpoch: 2 },
    ),
    'no member of a group of consumers': committing({}, { groupId: 'consumers' }),
  }),
  ...cases(groups.offsetFetch, {
    'a consumer': fetchingAs('one', 1),
    'a consumer at another epoch': fetchingAs('one', 2),
    'a stranger among consumers': fetchingAs('stranger', 1),
  }),
  ...cases(groups.joinGroup, { 'a group of consumers': joining({ groupId: 'consumers', memberId: 'classic' }) }),
  ...cases(groups.heartbeat, {
    'a consumer': { groupId: 'consumers', memberId: 'one', generationId: 1 },
  }),
  ...cases(groups.leaveGroup, {
    'a consumer': {
      ...{ groupId: 'consumers', memberId: 'one' },
      members: [{ memberId: 'one', groupInstanceId: null }],
    },
  }),
  ...cases(groups.describeGroups, { 'a group of consumers': { groups: ['consumers'] } }),
  ...cases(groups.listGroups, {
    'groups of consumers': { typesFilter: ['consumer'] },
    'classic groups': { typesFilter: ['Classic'] },
    'stable ones': { statesFilter: ['stable'] },
  }),
  ...cases(groups.deleteGroups, { 'a group of consumers': { groupsNames: ['consumers'] } }),
  ...cases(groups.consumerGroupHeartbeat, {
    'the consumer leaves': beating('one', -1),
    'a static member': beginning('static', { instanceId: 'instance' }),
    'another one for the same instance': beginning('next', { instanceId: 'instance' }),
    'a static member leaves for a moment': beating('static', -2, { instanceId: 'instance' }),
    'the next one for the instance': beginning('next', { instanceId: 'instance' }),
    'the one before': beating('static', 1, { instanceId: 'instance' }),
  }),
  ...cases(groups.consumerGroupDescribe, {
    'a static member': { groupIds: ['consumers'] },
    'an unknown group': { groupIds: ['missing'] },
    'a classic group': { groupIds: ['offsets'] },
    'no group': { groupIds: [''] },
  }),
];

/** `known`, as consumers subscribe to it under the classic protocol: version 0, one topic, no data. */
const subscription = Buffer.concat([Buffer.from([0, 0, 0, 0, 0, 1, 0, 5]), Buffer.from(KNOWN), Buffer.alloc(4, 255)]);
const classic = { groupId: 'mixed', memberId: 'classic', generationId: 3 };
const syncing = { ...classic, protocolType: 'consumer', protocolName: 'range', assignments: [] };

/** They follow one another: a member of the classic protocol joins a consumer, which then leaves. */
const mixedCases = [
  ...cases(groups.consumerGroupHeartbeat, { 'a consumer to be joined': beginning('one', { groupId: 'mixed' }) }),
  ...cases(groups.joinGroup, {
    'a classic member among consumers': joining({
      ...classic,
      protocols: [{ name: 'range', metadata: subscription }],
    }),
    'no protocol in common with the classic member': joining({
      ...{ groupId: 'mixed', memberId: 'other' },
      protocols: [{ name: 'other', metadata: subscription }],
    }),
  }),
  ...cases(groups.syncGroup, {
    'a classic member among consumers': syncing,
    'another generation among consumers': { ...syncing, generationId: 2 },
  }),
  ...cases(groups.heartbeat, {
    'a classic member among consumers': classic,
    'another generation among consumers': { ...classic, generationId: 2 },
  }),
  ...cases(groups.consumerGroupDescribe, { 'members of both protocols': { groupIds: ['mixed'] } }),
  ...cases(groups.consumerGroupHeartbeat, { 'the last consumer leaves': beating('one', -1, { groupId: 'mixed' }) }),
  ...cases(groups.describeGroups, { 'a group that is classic again': { groups: ['mixed'] } }),
  ...cases(groups.heartbeat, { 'a member that is among its like again': classic }),
  ...cases(groups.leaveGroup, {
    'a member that is among its like again': { ...classic, members: [{ memberId: 'classic', groupInstanceId: null }] },
  }),
];

const groupCases = [
  ...cases(groups.findCoordinator, {
    'a group': { key: 'group', keyType: 0, coordinatorKeys: ['group'] },
    'an empty key': { key: '', keyType: 0, coordinatorKeys: [''] },
    'an unknown type': { key: 'x', keyType: 9, coordinatorKeys: ['x'] },
  }),
  ...cases(groups.joinGroup, {
    'an unknown member': joining({ memberId: 'stranger' }),
    'no group': joining({ groupId: '' }),
    'a session too short': joining({ sessionTimeoutMs: 1 }),
    'no protocols': joining({ protocols: [] }),
    'no type': joining({ protocolType: '' }),
  }),
  ...cases(groups.syncGroup, {
    'an unknown group': { ...stranger, protocolType: 'consumer', protocolName: 'range', assignments: [] },
    'no group': { ...stranger, groupId: '', protocolType: 'consumer', protocolName: 'range', assignments: [] },
  }),
  ...cases(groups.heartbeat, { 'an unknown group': stranger, 'no group': { ...stranger, groupId: '' } }),
  ...cases(groups.leaveGroup, {
    'an unknown group': { ...stranger, members: [{ memberId: 'stranger', groupInstanceId: null }] },
  }),
  ...cases(groups.offsetCommit, {
    'without a member': committing({}),
    'an unknown partition': committing({ partitionIndex: 9 }),
    'an unknown member': committing({}, { memberId: 'stranger', generationIdOrMemberEpoch: 1 }),
    'a generation without a member': committing({}, { generationIdOrMemberEpoch: 1 }),
    'no group': committing({}, { groupId: '' }),
    'much to remember': committing({ committedMetadata: 'x'.repeat(5_000) }),
  }),
  ...cases(groups.offsetFetch, {
    sound: fetching('offsets'),
    'an unknown group': fetching('missing'),
    'an unknown topic': fetching('offsets', 'missing'),
    'all topics': { groupId: 'offsets', topics: null, groups: [{ groupId: 'offsets', topics: null }] },
  }),
  ...cases(groups.listGroups, { all: {}, 'an unknown state': { statesFilter: ['Lost'] } }),
  ...cases(groups.describeGroups, {
    'one of offsets alone': { groups: ['offsets'] },
    'allowed operations': { groups: ['offsets', 'missing'], includeAuthorizedOperations: true },
    'an unknown group': { groups: ['missing'] },
    'no group': { groups: [''] },
  }),
  ...cases(groups.offsetDelete, {
    'an unknown group': forgetting('missing'),
    'no group': forgetting(''),
    sound: forgetting('offsets'),
  }),
  ...cases(groups.deleteGroups, {
    'an unknown group': { groupsNames: ['missing'] },
    'no group': { groupsNames: [''] },
  }),
];

// ------------------------------------------------------------ transactions

/** No producer has this id. */
const unknownProducer = { transactionalId: 'nobody', producerId: 5, producerEpoch: 0 };
const initializing = (given: Values): Values => ({
  transactionalId: 'comparison',
  transactionTimeoutMs: 1_000,
  ...given,
});
const adding = (given: Values): Values => {
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }];
  return { ...unknownProducer, groupId: 'in-transaction', topics: [{ name: KNOWN, partitions }], ...given };
};

const transactionCases = [
  ...cases(records.initProducerId, {
    'a time-out of nothing': initializing({ transactionTimeoutMs: 0 }),
    'a time-out that is too long': initializing({ transactionTimeoutMs: 2_000_000_000 }),
    'a transactional id of another producer': initializing({ producerId: 5, producerEpoch: 0 }),
  }),
  ...cases(transactions.addPartitionsToTxn, {
    'a stranger': { ...unknownProducer, topics: [{ name: KNOWN, partitions: [0] }] },
    'a stranger, and an unknown topic': { ...unknownProducer, topics: [{ name: 'missing', partitions: [0] }] },
  }),
  ...cases(transactions.addOffsetsToTxn, { 'a stranger': { ...unknownProducer, groupId: 'in-transaction' } }),
  ...cases(transactions.txnOffsetCommit, {
    'a stranger': adding({}),
    'an unknown member': adding({ memberId: 'nobody', generationId: 1 }),
  }),
  ...cases(transactions.endTxn, { 'a stranger': { ...unknownProducer, committed: true } }),
  ...cases(transactions.listTransactions, {
    all: { stateFilters: [], producerIdFilters: [] },
    'an unknown state': { stateFilters: ['Lost'], producerIdFilters: [] },
  }),
  ...cases(transactions.describeTransactions, { 'an unknown id': { transactionalIds: ['missing'] } }),
];

// ------------------------------------------------------------ users

const password = (name: string, mechanism = 1, iterations = 4_096): Values => {
  return { name, mechanism, iterations, salt: new Uint8Array(8), saltedPassword: new Uint8Array(32) };
};
const setting = (...upsertions: Values[]): Values => ({ deletions: [], upsertions });
const forgettingUsers = (...deletions: Values[]): Values => ({ deletions, upsertions: [] });

/** They follow one another. */
const userCases = [
  ...cases(security.alterUserScramCredentials, {
    sound: setting(password('alice')),
    'two passwords of a user': setting(password('bob'), password('bob', 2)),
    'no name': setting(password('')),
    'an unknown mechanism': setting(password('bob', 3)),
    'too few iterations': setting(password('bob', 1, 4_095)),
    'the most iterations': setting(password('alice', 1, 16_384)),
    'too many iterations': setting(password('bob', 1, 16_385)),
    'an unknown user deleted': forgettingUsers({ name: 'missing', mechanism: 1 }),
    'another password deleted': forgettingUsers({ name: 'alice', mechanism: 2 }),
    'deleted and set': { deletions: [{ name: 'alice', mechanism: 1 }], upsertions: [password('alice')] },
  }),
  ...cases(security.describeUserScramCredentials, {
    'one user': { users: [{ name: 'alice' }] },
    'an unknown user': { users: [{ name: 'missing' }] },
    'the same user twice': { users: [{ name: 'alice' }, { name: 'alice' }] },
    all: { users: null },
  }),
  ...cases(security.alterUserScramCredentials, { deleted: forgettingUsers({ name: 'alice', mechanism: 1 }) }),
];

export const CASES: readonly Case[] = [
  ...metadataCases,
  ...writeCases,
  ...readCases,
  ...topicCases,
  ...groupCases,
  ...consumerCases,
  ...mixedCases,
  ...transactionCases,
  ...userCases,
];
