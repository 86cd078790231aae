/** Groups at their limits: large requests, regular expressions, settings, the uniform assignor and timeouts. */
import * as fc from 'fast-check';
import { must } from '../../../src/base/errors/assert.ts';
import { Operation, ResourceType } from '../../../src/kafka/broker/security/access-rules.ts';
import type { ResponseOf } from '../../../src/kafka/protocol/api.ts';
import { describeConfigs, incrementalAlterConfigs } from '../../../src/kafka/protocol/schemas/administration.ts';
import * as apis from '../../../src/kafka/protocol/schemas/groups.ts';
import { createAcls } from '../../../src/kafka/protocol/schemas/security.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, mostly, operation } from '../scenario.ts';
import { join, MIN_SESSION_MS, sync } from './shared/classic-operations.ts';
import { beat, heartbeatOf } from './shared/consumer-operations.ts';
import { describe } from './shared/group-administration.ts';
import { findCoordinators } from './shared/group-lookups.ts';
import {
  createTopics,
  groupState,
  routeOf,
  takeCensus,
  topicNameOf,
  type GroupState,
  type Member,
} from './shared/group-members.ts';
import { createTopic } from './shared/topics.ts';

const GROUP_RESOURCE = 32;
const SESSION = 'consumer.session.timeout.ms';
const INTERVAL = 'consumer.heartbeat.interval.ms';

type State = GroupState & { groups: number };

/** Each step has a group of its own. */
function nextGroup(
  state: State,
  suffix = '',
): { group: GroupState; classic: [Member, Member]; consumers: [Member, Member] } {
  state.groups += 1;
  const group = { ...groupState(), topicIds: state.topicIds, groupId: `@g${state.groups}${suffix}` };
  const twoOf = ([one, other]: readonly Member[]): [Member, Member] => [must(one, 'a member'), must(other, 'a member')];
  return { group, classic: twoOf(group.classic), consumers: twoOf(group.consumers) };
}

const large = fc.record({
  part: fc.constantFrom('groupId', 'client', 'instanceId', 'name', 'topic', 'topics', 'protocols', 'memberId'),
  text: fc.constantFrom('x', 'x', 'ü', '\n', ' '),
  count: fc.constantFrom(1, 17, 250, 256, 5_000, 12_000),
});

const joinLarge = operation(
  6,
  fc.tuple(large, fc.boolean()),
  async (clients, [{ part, text, count }, isClassic], state: State) => {
    const sized = (wanted: string, usual: string): string => (part === wanted ? usual + text.repeat(count) : usual);
    const many = (wanted: string, most: number): string[] =>
      Array.from({ length: part === wanted ? Math.min(count, most) : 0 }, (_, place) =>
        `name-${place}`.padEnd(30, 'x'),
      );
    const { group } = nextGroup(state, sized('groupId', ''));
    const member: Member = {
      client: sized('client', 'c'),
      id: isClassic ? '' : sized('memberId', '~'),
      epoch: 0,
      owned: {},
      instanceId: part === 'instanceId' ? sized(part, 'i') : null,
      topics: ['@a', text === 'ü' ? 't' : sized('topic', 't'), ...many('topics', count)],
    };
    if (isClassic) {
      await join(clients, { ...group, classic: [member] }, member, {
        names: [sized('name', 'range'), ...many('protocols', 250)],
      });
      await sync(clients, group, member);
    } else await beat(clients, group, member, { changes: { rackId: sized('name', 'rack') } });
    const topics = [
      { name: '@a', topicId: state.topicIds['@a'] ?? '', partitions: [{ partitionIndex: 0, committedOffset: 1 }] },
    ];
    const commit = { groupId: group.groupId, memberId: member.id, generationIdOrMemberEpoch: member.epoch, topics };
    await clients.ask(apis.offsetCommit, 9, commit, await routeOf(clients, group, {}));
    await describe(clients, group);
  },
);

/** All sequences share this group, so each reads only its own topic. */
const commitWithoutId = operation(1, fc.nat(100), async (clients, committedOffset, state: State) => {
  const route = await routeOf(clients, state, { groupId: '' });
  const topic = { name: '@a', topicId: state.topicIds['@a'] ?? '' };
  await clients.ask(
    apis.offsetCommit,
    8,
    { groupId: '', topics: [{ ...topic, partitions: [{ partitionIndex: 0, committedOffset }] }] },
    route,
  );
  await clients.ask(
    apis.offsetFetch,
    7,
    { groupId: '', topics: [{ ...topic, partitionIndexes: [0] }], groups: [] },
    route,
  );
  await clients.ask(apis.describeGroups, 5, { groups: [''] }, route);
  await clients.ask(apis.consumerGroupDescribe, 1, { groupIds: [''], includeAuthorizedOperations: false }, route);
});

const PIECES = [
  'a',
  'b',
  'A',
  '.',
  '.*',
  '[ab]',
  '[^a]',
  '\\w',
  '\\D',
  '(a|b)',
  '(?i)',
  '(?U)',
  '(?P<n>a)',
  '(?<m>b)',
  '$',
  '\\b',
  '\\B',
  '[[:alpha:]]',
  '[^[:space:]]',
  '[[:^digit:]]',
  '\\pL',
  '\\p{Lu}',
  '\\PN',
  '\\141',
  '\\x61',
  '\\Qa\\E',
  '\\z',
  '\\Z',
  '*',
  '+',
  '?',
  '*+',
  '{1}',
  '{0,2}',
  '{1001}',
  '{2,1}',
  '(',
  ')',
  '[',
  '(?=a)',
  '\\1',
  '\\é',
  '(a{1,40}){1,40}',
];

/** Kafka resolves an expression after its response. The topic `z` always matches, and shows when it has done so. */
const subscribeByPattern = operation(
  6,
  fc.tuple(fc.array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 3 }), fc.boolean()),
  async (clients, [pieces, isRestricted], state: State) => {
    state.topicIds['@z'] ??= await createTopic(clients, '@z', [[1]]);
    const { group, consumers } = nextGroup(state);
    if (isRestricted) {
      const rule = {
        resourcePatternType: 3,
        principal: 'User:%alice',
        host: '*',
        permissionType: 3,
        operation: Operation.Read,
      };
      const topics = ['@a', '@z'].map((resourceName) => ({ ...rule, resourceType: ResourceType.Topic, resourceName }));
      await clients.ask(createAcls, 3, {
        creations: [...topics, { ...rule, resourceType: ResourceType.Group, resourceName: group.groupId }],
      });
    }
    const route = { ...(await routeOf(clients, group, {})), user: isRestricted ? '%alice' : 'admin' };
    const changes = {
      serverAssignor: null,
      subscribedTopicNames: null,
      subscribedTopicRegex: `@z|@()${pieces.join('')}`,
    };
    const request = heartbeatOf(group, consumers[0], { changes });
    const normalise = ({ errorCode }: { readonly errorCode: number }): unknown => ({ errorCode });
    if ((await clients.ask(apis.consumerGroupHeartbeat, 1, request, { ...route, normalise }))?.errorCode !== 0) return;
    await clients.until(async () => {
      const { assignment } = await clients.look(apis.consumerGroupHeartbeat, 1, request, route);
      return assignment?.topicPartitions.some(({ topicId }) => topicNameOf(state, topicId) === '@z') === true;
    });
    await describe(clients, group);
  },
);

/** Which member gets which partitions depends on the order of a hash table. */
const assignUniformly = operation(
  2,
  fc.tuple(fc.constantFrom(['@a'], ['@a', '@b']), fc.constantFrom(null, 'uniform', 'range')),
  async (clients, [topics, later], state: State) => {
    const { group, consumers } = nextGroup(state);
    const [first] = consumers;
    await beat(clients, group, Object.assign(first, { topics }), { changes: { serverAssignor: null } });
    await beat(clients, group, first, { changes: { serverAssignor: later } });
    const route = await routeOf(clients, group, {});
    const changes = { serverAssignor: null, subscribedTopicNames: topics };
    await clients.ask(apis.consumerGroupHeartbeat, 1, heartbeatOf(group, consumers[1], { changes }), route);
    const normalise = ({ groups }: ResponseOf<typeof apis.consumerGroupDescribe>): unknown =>
      groups.map(({ members, ...rest }) => ({
        ...rest,
        shares: members.map(
          ({ targetAssignment }) => targetAssignment.topicPartitions.flatMap(({ partitions }) => partitions).length,
        ),
      }));
    await clients.ask(
      apis.consumerGroupDescribe,
      1,
      { groupIds: [group.groupId], includeAuthorizedOperations: false },
      { ...route, normalise },
    );
  },
);

const setting = fc.record({
  name: mostly(fc.constantFrom(SESSION, INTERVAL), 'unknown'),
  configOperation: mostly(fc.constantFrom(0, 0, 0, 1), 2, 3),
  value: mostly(
    fc.constantFrom('99', '100', '5000', '15000', '15001', '45000', '60000', '60001'),

    '+5000',
    '5e3',
    '',
    null,
  ),
});

async function configure(
  clients: Clients,
  { groupId }: GroupState,
  configs: readonly object[],
  validateOnly = false,
): Promise<void> {
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: groupId, configs }];
  await clients.ask(incrementalAlterConfigs, 1, { resources, validateOnly } as never);
}

const changeSettings = operation(
  4,
  fc.tuple(fc.uniqueArray(setting, { maxLength: 2, selector: ({ name }) => name }), mostly(fc.constant(false), true)),
  async (clients, [configs, validateOnly], state: State) => {
    await configure(clients, state, configs, validateOnly);
    const resources = [
      { resourceType: GROUP_RESOURCE, resourceName: state.groupId, configurationKeys: [SESSION, INTERVAL] },
    ];
    await clients.ask(describeConfigs, 4, { resources, includeSynonyms: true });
    // The session may be short, so only the interval is compared.
    const request = { ...heartbeatOf(state, must(state.consumers[0], 'a member'), {}), subscribedTopicNames: ['@a'] };
    const normalise = ({
      errorCode,
      heartbeatIntervalMs,
    }: ResponseOf<typeof apis.consumerGroupHeartbeat>): unknown => ({ errorCode, heartbeatIntervalMs });
    await clients.ask(apis.consumerGroupHeartbeat, 1, request, { ...(await routeOf(clients, state, {})), normalise });
  },
);

/** No step has to come before a timeout, since that would depend on the speed of the machine. */
const TIMEOUTS: Record<string, (clients: Clients, next: ReturnType<typeof nextGroup>) => Promise<number>> = {
  async session(clients, { group, classic: [one] }) {
    await join(clients, group, one, { changes: { sessionTimeoutMs: MIN_SESSION_MS } });
    return 0;
  },
  async sync(clients, { group, classic: [one] }) {
    await join(clients, group, one, { changes: { rebalanceTimeoutMs: MIN_SESSION_MS } });
    return 0;
  },
  async staticJoin(clients, { group, classic: [one, other] }) {
    const changes = { rebalanceTimeoutMs: MIN_SESSION_MS };
    await join(clients, group, Object.assign(one, { instanceId: 'i0' }));
    await sync(clients, group, one);
    await join(clients, group, Object.assign(one, { id: '' }), { changes });
    const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
    const request = {
      groupId: group.groupId,
      memberId: '',
      protocolType: 'consumer',
      protocols,
      sessionTimeoutMs: 60_000,
      ...changes,
    };
    await clients.ask(apis.joinGroup, 3, request, await routeOf(clients, group, other));
    return 0;
  },
  async revocation(clients, { group, consumers: [one, other] }) {
    await beat(clients, group, one, { changes: { rebalanceTimeoutMs: MIN_SESSION_MS } });
    for (const member of [other, one]) await beat(clients, group, member);
    return 1;
  },
  async consumerSession(clients, { group, consumers: [one] }) {
    const values = Object.entries({ [SESSION]: String(MIN_SESSION_MS), [INTERVAL]: '100' });
    await configure(
      clients,
      group,
      values.map(([name, value]) => ({ name, value, configOperation: 0 })),
    );
    await beat(clients, group, one);
    return 0;
  },
};

const expire = operation(1, fc.constantFrom(...Object.keys(TIMEOUTS)), async (clients, kind, state: State) => {
  const next = nextGroup(state);
  const left = await must(TIMEOUTS[kind], kind)(clients, next);
  await clients.until(async () => {
    const { classicIds, consumerIds } = await takeCensus(clients, next.group);
    return classicIds.length + consumerIds.length === left;
  });
  await describe(clients, next.group);
  if (next.consumers[0].epoch > 0) await beat(clients, next.group, next.consumers[0]);
  else await join(clients, next.group, next.classic[0]);
});

const common = { state: (): State => ({ ...groupState(), groups: 0 }), opening: ['createTopics'], closing: [] };

export const scenarios = [
  defineScenario<State>({
    ...common,
    name: 'group-limits',
    operations: {
      createTopics,
      joinLarge,
      commitWithoutId,
      subscribeByPattern,
      assignUniformly,
      changeSettings,
      findCoordinators,
    },
    length: [5, 12],
    share: 5,
    recordedSeeds: 10,
    settings: {
      'group.consumer.min.session.timeout.ms': MIN_SESSION_MS,
      'group.consumer.heartbeat.interval.ms': 500,
      'group.consumer.min.heartbeat.interval.ms': 100,
    },
  }),
  defineScenario<State>({
    ...common,
    name: 'group-timeouts',
    operations: { createTopics, expire },
    length: [1, 2],
    share: 1,
    recordedSeeds: 6,
  }),
];
