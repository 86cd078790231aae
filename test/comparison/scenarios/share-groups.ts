/** The members and settings of share groups, and what the APIs of other groups make of their ids. */
import * as fc from 'fast-check';
import { must } from '../../../src/base/errors/assert.ts';
import { Operation, ResourceType } from '../../../src/kafka/broker/security/access-rules.ts';
import type { ResponseOf } from '../../../src/kafka/protocol/api.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { describeConfigs, incrementalAlterConfigs } from '../../../src/kafka/protocol/schemas/administration.ts';
import * as apis from '../../../src/kafka/protocol/schemas/groups.ts';
import { createAcls } from '../../../src/kafka/protocol/schemas/security.ts';
import { shareGroupDescribe, shareGroupHeartbeat } from '../../../src/kafka/protocol/schemas/share-groups.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import {
  createTopics,
  groupState,
  LONG_MS,
  PARTITION_COUNTS,
  routeOf,
  topicsGiven,
  type GroupState,
  type Member,
} from './shared/group-members.ts';

const GROUP_RESOURCE = 32;
const LITERAL = 3;
const ALLOW = 3;

interface State extends GroupState {
  /** The topics whose partitions the group can assign. */
  readonly prepared: Set<string>;
  /** It has had several members since it was last empty. Kafka's assignor takes them in the order of a hash table. */
  wasShared: boolean;
}

type Beaten = ResponseOf<typeof shareGroupHeartbeat>;

const FLAWS = {
  older: ({ epoch }: Member) => ({ memberEpoch: Math.max(1, epoch - 1) }),
  newer: ({ epoch }: Member) => ({ memberEpoch: epoch + 1 }),
  again: ({ topics }: Member) => ({ memberEpoch: 0, subscribedTopicNames: topics }),
  negative: () => ({ memberEpoch: -2 }),
  unknownId: () => ({ memberId: '~unknown', memberEpoch: 1 }),
  unknownLeaver: () => ({ memberId: '~unknown', memberEpoch: -1 }),
  noId: () => ({ memberId: '' }),
  longId: () => ({ memberId: '~'.repeat(37) }),
  noGroup: () => ({ groupId: '' }),
  noRack: () => ({ rackId: ' ' }),
  noTopics: () => ({ memberEpoch: 0, subscribedTopicNames: null }),
  otherBroker: () => ({}),
};

interface Beat {
  readonly flaw?: keyof typeof FLAWS | null;
  readonly topics?: readonly string[] | null;
  readonly rackId?: string | null;
  readonly leaves?: boolean;
}

function heartbeatOf(state: State, member: Member, given: Beat) {
  const { flaw = null, topics = null, rackId = null, leaves = false } = given;
  return {
    groupId: state.groupId,
    memberId: member.id,
    memberEpoch: leaves ? -1 : member.epoch,
    rackId,
    subscribedTopicNames: topics ?? (member.epoch === 0 ? member.topics : null),
    ...(flaw === null ? {} : FLAWS[flaw](member)),
  };
}

async function beat(clients: Clients, state: State, member: Member, given: Beat): Promise<void> {
  const request = heartbeatOf(state, member, given);
  const route = await routeOf(clients, state, {
    client: member.client,
    flaw: given.flaw === 'otherBroker' ? given.flaw : null,
  });
  const isShared = state.wasShared || state.consumers.some((each) => each !== member && each.epoch > 0);
  const normalise = (response: Beaten): unknown =>
    route.normalise({ ...response, ...(isShared && { assignment: 'any' }) });
  const response = await clients.ask(shareGroupHeartbeat, 1, request, { ...route, normalise });
  if (response?.errorCode !== 0) return;
  member.epoch = Math.max(0, response.memberEpoch);
  state.wasShared = isShared && state.consumers.some(({ epoch }) => epoch > 0);
  if (member.epoch === 0) return;
  member.topics = request.subscribedTopicNames ?? member.topics;
  await prepare(clients, state, member);
}

/** Kafka prepares the partitions of a new topic after its response. A later heartbeat then begins an epoch. */
async function prepare(clients: Clients, state: State, member: Member): Promise<void> {
  const added = member.topics.filter((name) => name in PARTITION_COUNTS && !state.prepared.has(name));
  if (added.length === 0) return;
  for (const name of added) state.prepared.add(name);
  const { epoch, id, client } = member;
  const route = { broker: await clients.coordinatorOf('group', state.groupId), client };
  const request = { groupId: state.groupId, memberId: id, memberEpoch: epoch };
  await clients.until(async () => {
    member.epoch = (await clients.look(shareGroupHeartbeat, 1, request, route)).memberEpoch;
    return member.epoch !== epoch;
  });
}

const place = fc.integer({ min: 0, max: 2 });
const memberAt = (state: State, at: number): Member => must(state.consumers[at], 'a member');
const flaws = fc.constantFrom(...(Object.keys(FLAWS) as (keyof typeof FLAWS)[]));

/** Brings every member to its target, and compares how the partitions are spread. */
const spread = operation(3, fc.constant(null), async (clients, _, state: State) => {
  // The heartbeats of another user may be refused.
  if (state.user !== 'admin') return;
  for (const member of state.consumers) if (member.epoch > 0) await beat(clients, state, member, {});
  const request = { groupIds: [state.groupId], includeAuthorizedOperations: false };
  const route = { broker: await clients.coordinatorOf('group', state.groupId) };
  const members = (await clients.look(shareGroupDescribe, 1, request, route)).groups[0]?.members ?? [];
  const shares = members.map(({ assignment }) =>
    assignment.topicPartitions.flatMap(({ topicName, partitions }) => partitions.map((each) => `${topicName} ${each}`)),
  );
  const isAlike = new Set(members.map(({ subscribedTopicNames }) => subscribedTopicNames.toSorted().join())).size === 1;
  clients.observe('shares', {
    covered: [...new Set(shares.flat())],
    idle: shares.filter(({ length }) => length === 0).length,
    sizes: isAlike ? shares.map(({ length }) => length) : null,
  });
});

const describe = operation(
  4,
  fc.tuple(mostly(fc.constant(['@g']), ['@g', '@unknown'], [''], []), fc.boolean()),
  async (clients, [groupIds, includeAuthorizedOperations], state: State) => {
    const route = await routeOf(clients, state, {});
    // Other ids may have another coordinator.
    const normalise = ({ groups }: ResponseOf<typeof shareGroupDescribe>): unknown =>
      route.normalise(
        groups.map((group) => ({
          ...group,
          ...(group.groupId === '@unknown' && { errorCode: group.errorCode !== 0 }),
          members: group.members.map((member) => ({ ...member, ...(state.wasShared && { assignment: 'any' }) })),
        })),
      );
    // Whether a user may see the group depends on the assignment.
    const user = state.wasShared ? 'admin' : state.user;
    await clients.ask(shareGroupDescribe, 1, { groupIds, includeAuthorizedOperations }, { ...route, user, normalise });
  },
);

type Sent = Awaited<ReturnType<typeof routeOf>>;
const groupId = '@g';
const memberId = '~0';
const offsets = [{ name: '@a', partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }] }];

/** Only those that make no group of another type. */
const LOOKS: Record<string, (clients: Clients, route: Sent) => Promise<unknown>> = {
  describe: (clients, route) => clients.ask(apis.describeGroups, 6, { groups: [groupId] }, route),
  describeOld: (clients, route) => clients.ask(apis.describeGroups, 5, { groups: [groupId] }, route),
  describeConsumers: (clients, route) =>
    clients.ask(apis.consumerGroupDescribe, 1, { groupIds: [groupId], includeAuthorizedOperations: false }, route),
  list: (clients, route) => {
    // Another scenario has a group without a name.
    const normalise = ({ groups, ...rest }: ResponseOf<typeof apis.listGroups>): unknown => ({
      ...rest,
      groups: groups.filter((each) => each.groupId !== ''),
    });
    return clients.ask(apis.listGroups, 5, { statesFilter: [], typesFilter: [] }, { ...route, normalise });
  },
  listShare: (clients, route) =>
    clients.ask(apis.listGroups, 5, { statesFilter: ['stable'], typesFilter: ['Share'] }, route),
  listOthers: (clients, route) =>
    clients.ask(apis.listGroups, 5, { statesFilter: [], typesFilter: ['consumer'] }, route),
  heartbeat: (clients, route) => clients.ask(apis.heartbeat, 4, { groupId, memberId, generationId: 3 }, route),
  sync: (clients, route) =>
    clients.ask(apis.syncGroup, 5, { groupId, memberId, generationId: 3, assignments: [] }, route),
  leave: (clients, route) => clients.ask(apis.leaveGroup, 5, { groupId, memberId, members: [{ memberId }] }, route),
  leaveOld: (clients, route) => clients.ask(apis.leaveGroup, 2, { groupId, memberId, members: [] }, route),
  fetchOffsets: (clients, route) => {
    const topics = [{ name: '@a', partitionIndexes: [0] }];
    return clients.ask(apis.offsetFetch, 7, { groupId, topics, groups: [] }, route);
  },
  deleteOffsets: (clients, route) => clients.ask(apis.offsetDelete, 0, { groupId, topics: offsets }, route),
};

const look = operation(8, fc.constantFrom(...Object.keys(LOOKS)), async (clients, kind, state: State) => {
  await must(LOOKS[kind], kind)(clients, await routeOf(clients, state, {}));
});

const commit = operation(2, versionOf({ oldest: 2, newest: 9 }), async (clients, version, state: State) => {
  const topics = offsets.map((topic) => ({ ...topic, topicId: NO_UUID }));
  await clients.ask(apis.offsetCommit, version, { groupId, topics }, await routeOf(clients, state, {}));
});

const join = operation(
  2,
  fc.tuple(fc.constantFrom(4, 9), fc.constantFrom('', memberId)),
  async (clients, [version, id], state: State) => {
    const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
    const times = { sessionTimeoutMs: LONG_MS, rebalanceTimeoutMs: LONG_MS };
    const request = { groupId, memberId: id, protocolType: 'consumer', protocols, ...times };
    await clients.ask(apis.joinGroup, version, request, await routeOf(clients, state, {}));
  },
);

const joinAsConsumer = operation(1, fc.constant(null), async (clients, _, state: State) => {
  const first = { memberEpoch: 0, rebalanceTimeoutMs: LONG_MS, subscribedTopicNames: ['@a'], topicPartitions: [] };
  await clients.ask(apis.consumerGroupHeartbeat, 1, { groupId, memberId, ...first }, await routeOf(clients, state, {}));
});

/** The id is then free, so a member takes it again before the next step. */
const remove = operation(2, fc.constant(null), async (clients, _, state: State) => {
  const response = await clients.ask(
    apis.deleteGroups,
    2,
    { groupsNames: [groupId] },
    await routeOf(clients, state, {}),
  );
  if (response?.results[0]?.errorCode !== 0) return;
  state.prepared.clear();
  await describe.run(clients, [[groupId], false] as never, state);
  state.user = 'admin';
  await beat(clients, state, memberAt(state, 0), { topics: ['@a'] });
});

/** An empty classic group keeps its id. */
const joinOtherType = operation(1, fc.constant(null), async (clients, _, state: State) => {
  const other = { ...state, groupId: '@classic', user: 'admin', consumers: groupState().consumers };
  const route = await routeOf(clients, other, {});
  const topics = offsets.map((topic) => ({ ...topic, topicId: NO_UUID }));
  await clients.ask(apis.offsetCommit, 8, { groupId: other.groupId, topics }, route);
  await beat(clients, other, memberAt(other, 0), {});
  await clients.ask(shareGroupDescribe, 1, { groupIds: [other.groupId], includeAuthorizedOperations: false }, route);
  await clients.ask(apis.deleteGroups, 2, { groupsNames: [other.groupId] }, route);
});

const PERMISSIONS = [
  ...[Operation.Read, Operation.Describe].map((each) => [ResourceType.Group, '@g', each] as const),
  ...['@a', '@b'].map((name) => [ResourceType.Topic, name, Operation.Describe] as const),
];

const allow = operation(1, fc.subarray(PERMISSIONS, { minLength: 1 }), async (clients, given, state: State) => {
  const rule = { resourcePatternType: LITERAL, principal: 'User:%alice', host: '*', permissionType: ALLOW };
  const creations = given.map(([resourceType, resourceName, each]) => ({
    ...rule,
    resourceType,
    resourceName,
    operation: each,
  }));
  await clients.ask(createAcls, 3, { creations });
  state.user = '%alice';
});

const VALUES: Readonly<Record<string, readonly string[]>> = {
  'share.session.timeout.ms': ['44999', '45000', '60000', '60001'],
  'share.heartbeat.interval.ms': ['4999', ' 5000', '15001'],
  'share.record.lock.duration.ms': ['999', '14999', '15000', '60001', 'long'],
  'share.delivery.count.limit': ['1', '2', '10', '11'],
  'share.partition.max.record.locks': ['99', '100', '4001'],
  'share.auto.offset.reset': [
    'earliest',
    'Latest',
    'none',
    ...['', ':', ':PT1H', ':p1dt0.5s', ':-PT1H', ':P1Y'].map((rest) => `by_duration${rest}`),
  ],
  'share.isolation.level': ['read_committed', 'READ_COMMITTED', ''],
  'share.renew.acknowledge.enable': ['FALSE', 'no'],
  'share.assignment.interval.ms': ['-1', '0', '15001'],
  'share.assignor.offload.enable': ['false'],
  'streams.session.timeout.ms': ['44999', '50000'],
  'streams.num.standby.replicas': ['-1', '2', '3'],
  'streams.num.warmup.replicas': ['0', '20', '21'],
  'streams.task.offset.interval.ms': ['14999', '15000'],
  'streams.initial.rebalance.delay.ms': ['-1', '100000'],
  'streams.rack.aware.assignment.tags': ['', 'a, b', 'a,a', 'a,,b'],
  'streams.assignor.name': ['sticky', 'other'],
  'errors.deadletterqueue.topic.name': ['', 'dlq.a', 'other', '__a'],
  'errors.deadletterqueue.copy.record.enable': ['true', '1'],
  'share.unknown': ['1'],
};
const resource = { resourceType: GROUP_RESOURCE, resourceName: '@settings' };

const configure = operation(1, fc.constantFrom(...Object.keys(VALUES)), async (clients, name) => {
  for (const value of must(VALUES[name], name)) {
    const resources = [{ ...resource, configs: [{ name, value, configOperation: 0 }] }];
    await clients.ask(incrementalAlterConfigs, 1, { resources, validateOnly: false });
  }
  await clients.ask(
    describeConfigs,
    4,
    { resources: [{ ...resource, configurationKeys: [name] }] },
    { normalise: valuesOf },
  );
});

/** The two clusters were given other intervals and delays, and only Kafka a setting for its assignor. */
function valuesOf({ results }: ResponseOf<typeof describeConfigs>): unknown {
  return results[0]?.configs
    .filter(({ name }) => !name.startsWith('consumer.assignor.'))
    .map(({ name, value, configType, configSource, synonyms }) =>
      /(assignment|heartbeat)\.interval|delay/.test(name)
        ? { name, configType }
        : { name, value, configType, configSource, synonyms },
    );
}

const describeSettings = operation(0, fc.constant(null), (clients) =>
  clients.ask(
    describeConfigs,
    4,
    { resources: [{ ...resource, configurationKeys: null }], includeSynonyms: true },
    { normalise: valuesOf },
  ),
);

export const scenarios = [
  defineScenario<State>({
    name: 'share-groups',
    state: () => ({ ...groupState(), prepared: new Set(), wasShared: false }),
    operations: {
      createTopics,
      spread,
      describe,
      look,
      commit,
      join,
      joinAsConsumer,
      remove,
      joinOtherType,
      allow,
      begin: operation(0, fc.constant(null), (clients, _, state: State) =>
        beat(clients, state, memberAt(state, 0), {}),
      ),
      beat: operation(10, fc.tuple(place, mostly(fc.constant(null), 'r1')), (clients, [at, rackId], state: State) =>
        beat(clients, state, memberAt(state, at), { rackId }),
      ),
      subscribe: operation(4, fc.tuple(place, topicsGiven), (clients, [at, topics], state: State) =>
        beat(clients, state, memberAt(state, at), { topics }),
      ),
      err: operation(6, fc.tuple(place, flaws), (clients, [at, flaw], state: State) =>
        beat(clients, state, memberAt(state, at), { flaw }),
      ),
      leave: operation(6, place, (clients, at, state: State) =>
        beat(clients, state, memberAt(state, at), { leaves: true }),
      ),
      beAdmin: operation(3, fc.constant(null), async (_, __, state: State) => {
        state.user = 'admin';
      }),
    },
    opening: ['createTopics', 'begin'],
    closing: ['beAdmin', 'spread', 'describe'],
    length: [15, 40],
    recordedSeeds: 12,
    settings: { 'group.share.heartbeat.interval.ms': 5_000 },
    kafkaSettings: { 'group.share.assignment.interval.ms': 0, 'share.coordinator.state.topic.num.partitions': 3 },
  }),
  defineScenario({
    name: 'group-settings',
    state: () => null,
    operations: { configure, describeSettings },
    opening: [],
    closing: ['describeSettings'],
    length: [3, 8],
    share: 1,
    recordedSeeds: 1,
  }),
];
