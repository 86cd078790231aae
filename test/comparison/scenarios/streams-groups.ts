/**
 * Streams groups (KIP-1071). The two assignors choose different tasks, so only their numbers are compared, and every
 * topology has an even number of them for the two members.
 */
import * as fc from 'fast-check';
import { must } from '../../../src/base/errors/assert.ts';
import type { RequestOf, ResponseOf } from '../../../src/kafka/protocol/api.ts';
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { createPartitions, incrementalAlterConfigs } from '../../../src/kafka/protocol/schemas/administration.ts';
import { metadata } from '../../../src/kafka/protocol/schemas/cluster.ts';
import * as apis from '../../../src/kafka/protocol/schemas/streams-groups.ts';
import { Status, type Tasks } from '../../../src/metadata/groups/streams/model.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import { administration } from './shared/group-administration.ts';
import { createTopics, flawGiven, groupState, identityOf, LONG_MS, routeOf } from './shared/group-members.ts';
import type { Flaw, GroupState } from './shared/group-members.ts';
import { createTopic, TIMEOUT_MS } from './shared/topics.ts';

type Request = RequestOf<typeof apis.streamsGroupHeartbeat>;
type Subtopology = NonNullable<Request['topology']>['subtopologies'][number];

interface State extends GroupState {
  topology: keyof typeof TOPOLOGIES;
  /** By the place of the member. */
  readonly tasks: Tasks[];
  readonly endpointEpochs: number[];
  /** Once two members have joined, it is not known who has had which partition. */
  readonly joined: Set<number>;
}

const GROUP_RESOURCE = 32;
const NO_TASKS: Tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };

const internal = (name: string, partitions = 0): Subtopology['stateChangelogTopics'][number] => ({
  name,
  partitions,
  replicationFactor: 1,
  topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }],
});
const part = (subtopologyId: string, given: Partial<Subtopology>): Subtopology => ({
  subtopologyId,
  sourceTopics: [],
  sourceTopicRegex: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  stateChangelogTopics: [internal(`@log${subtopologyId}`)],
  copartitionGroups: [],
  ...given,
});
const joining = (sourceTopics: number[], repartitionSourceTopics: number[]): Partial<Subtopology> => ({
  copartitionGroups: [{ sourceTopics, sourceTopicRegex: [], repartitionSourceTopics }],
});
const writer = part('0', { sourceTopics: ['@a'], repartitionSinkTopics: ['@r'] });

const TOPOLOGIES = {
  stateless: [part('0', { sourceTopics: ['@b'], stateChangelogTopics: [] })],
  counting: [writer, part('1', { repartitionSourceTopics: [internal('@r')] })],
  joined: [
    part('0', { sourceTopics: ['@b'], repartitionSinkTopics: ['@r'] }),
    part('1', { sourceTopics: ['@missing'], repartitionSourceTopics: [internal('@r')], ...joining([0], [0]) }),
  ],
  unequal: [part('0', { sourceTopics: ['@a', '@b'], ...joining([0, 1], []) })],
  fixed: [
    writer,
    part('1', { sourceTopics: ['@b'], repartitionSourceTopics: [internal('@r', 5)], ...joining([0], [0]) }),
  ],
  taken: [part('0', { sourceTopics: ['@a'], stateChangelogTopics: [internal('@b')] })],
  unwritten: [part('0', { repartitionSourceTopics: [internal('@r')] })],
  counted: [part('0', { sourceTopics: ['@b'], stateChangelogTopics: [internal('@log0', 2)] })],
  pattern: [part('0', { sourceTopicRegex: ['.*'] })],
  forbidden: [part('0', { sourceTopics: ['__consumer_offsets', 'a b'] })],
};
const topologyGiven = mostly(
  fc.constantFrom('stateless', 'counting', 'counting', 'joined'),
  ...(Object.keys(TOPOLOGIES) as State['topology'][]),
);

const oddChanges = fc.constantFrom<Partial<Request>[]>(
  { activeTasks: null },
  { activeTasks: null, standbyTasks: null, warmupTasks: null },
  { activeTasks: [{ subtopologyId: '9', partitions: [0] }] },
  { standbyTasks: [{ subtopologyId: '0', partitions: [7] }] },
  { rebalanceTimeoutMs: -1 },
  { rebalanceTimeoutMs: 2 * LONG_MS },
  { topology: null },
  { topology: { epoch: 0, subtopologies: TOPOLOGIES.stateless } },
  { rackId: 'rack' },
  { rackId: ' ' },
  { clientTags: [{ key: 'zone', value: 'a' }] },
  { userEndpoint: { host: 'moved', port: 1 } },
  { taskOffsets: [{ subtopologyId: '0', partition: 0, offset: 5 }] },
  { shutdownApplication: true },
);

/** Replaces each list of tasks or partitions with their number. */
function counted(value: unknown, field = ''): unknown {
  if (Array.isArray(value)) {
    const lists = value as { readonly partitions: readonly number[] }[];
    if (/(Tasks|Partitions)$/.test(field)) return lists.flatMap(({ partitions }) => partitions).length;
    return value.map((each) => counted(each));
  }
  if (typeof value !== 'object' || value === null) return value;
  // Kafka names the missing internal topics in the order of a hash table.
  if ('statusCode' in value && value.statusCode === Status.MISSING_INTERNAL_TOPICS) return value.statusCode;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, counted(each, name)]));
}

interface Terms {
  readonly place: number;
  readonly version?: number;
  readonly flaw?: Flaw;
  readonly changes?: Partial<Request>;
}

async function beat(
  clients: Clients,
  state: State,
  { place, version = 1, flaw = null, changes }: Terms,
): Promise<void> {
  const member = must(state.consumers[place], 'a member');
  // With epoch 0, another id would join as a third member.
  const identity = identityOf(state, member, flaw === 'unknownId' && member.epoch === 0 ? null : flaw);
  const { groupId, memberId, groupInstanceId: instanceId, generationId: memberEpoch } = identity;
  const first = {
    ...NO_TASKS,
    rebalanceTimeoutMs: LONG_MS,
    processId: `process${place}`,
    clientTags: [],
    topology: { epoch: 1, subtopologies: TOPOLOGIES[state.topology] },
    // With a host, Kafka fails as long as a topic does not fit.
    userEndpoint: /^(stateless|counting)$/.test(state.topology) ? { host: `h${place}`, port: 1 } : null,
  };
  const request = {
    groupId,
    memberId,
    memberEpoch,
    instanceId,
    endpointInformationEpoch: state.endpointEpochs[place] ?? 0,
    ...(memberEpoch === 0 ? first : state.tasks[place]),
    ...changes,
  };
  const route = await routeOf(clients, state, { client: member.client, flaw, groupId });
  const response = await clients.ask(apis.streamsGroupHeartbeat, version, request, { ...route, normalise: counted });
  if (response?.errorCode !== ErrorCode.NONE) return;
  learn(state, place, response);
  if (response.status?.some(({ statusCode }) => statusCode === Status.MISSING_INTERNAL_TOPICS) === true)
    await waitForInternalTopics(clients, state);
}

function learn(state: State, place: number, response: ResponseOf<typeof apis.streamsGroupHeartbeat>): void {
  const { memberEpoch = 0, activeTasks, standbyTasks, endpointInformationEpoch = 0 } = response;
  const member = must(state.consumers[place], 'a member');
  member.epoch = Math.max(0, memberEpoch);
  // A static member returns with a new id, as a client does. With the old one, Kafka may forget its target.
  if (memberEpoch === -2) member.id += '+';
  if (activeTasks && standbyTasks) state.tasks[place] = { activeTasks, standbyTasks, warmupTasks: [] };
  state.endpointEpochs[place] = endpointInformationEpoch;
  state.joined.add(place);
}

/** Kafka creates them after its response. */
async function waitForInternalTopics(clients: Clients, state: State): Promise<void> {
  const { groups } = await clients.look(
    apis.streamsGroupDescribe,
    0,
    { groupIds: ['@g'], includeAuthorizedOperations: false },
    await routeOf(clients, state, {}),
  );
  const topics = (groups[0]?.topology?.subtopologies ?? [])
    .flatMap((each) => [...each.repartitionSourceTopics, ...each.stateChangelogTopics])
    .map(({ name }) => ({ name, topicId: NO_UUID }));
  await clients.until(async () => {
    const response = await clients.look(metadata, 12, { topics, allowAutoTopicCreation: false });
    return response.topics.every(({ errorCode }) => errorCode === ErrorCode.NONE);
  });
  await clients.settle();
}

async function configure(clients: Clients, settings: Readonly<Record<string, number>>): Promise<void> {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, configOperation: 0, value: String(value) }));
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: '@g', configs }];
  await clients.ask(incrementalAlterConfigs, 1, { resources, validateOnly: false });
}

const describeStreams = operation(
  4,
  fc.record({ version: versionOf(apis.streamsGroupDescribe), isFull: fc.boolean() }),
  async (clients, { version, isFull }, state: State) => {
    const request = { groupIds: ['@g'], includeAuthorizedOperations: isFull, includeTopologyDescription: isFull };
    const route = await routeOf(clients, state, {});
    await clients.ask(apis.streamsGroupDescribe, version, request, { ...route, normalise: counted });
  },
);

const others = administration('consumers');
const commit = must(others['commit'], 'an operation');
const common = { place: fc.constantFrom(0, 0, 1), version: versionOf(apis.streamsGroupHeartbeat) };
const flaw = flawGiven.filter((each) => !['formerId', 'otherGroup', 'otherInstance'].includes(each ?? ''));

export const scenarios = [
  defineScenario<State>({
    name: 'streams-groups',
    state: () => ({ ...groupState(), topology: 'stateless', tasks: [], endpointEpochs: [], joined: new Set() }),
    operations: {
      ...others,
      createTopics,
      describeStreams,
      prepare: operation(0, topologyGiven, (clients, topology, state: State) => {
        state.topology = topology;
        const times = { 'streams.initial.rebalance.delay.ms': 0, 'streams.assignment.interval.ms': 0 };
        return configure(clients, { ...times, 'streams.heartbeat.interval.ms': 6_000 });
      }),
      start: operation(
        8,
        fc.record({ ...common, isStatic: fc.boolean(), isRenamed: fc.boolean() }),
        (clients, given, state: State) => {
          const member = must(state.consumers[given.place], 'a member');
          if (!state.joined.has(given.place) && given.isStatic) member.instanceId = `i${given.place}`;
          if (member.epoch === 0 && given.isRenamed && member.instanceId !== null) member.id += '+';
          member.epoch = 0;
          return beat(clients, state, given);
        },
      ),
      beat: operation(10, fc.record({ ...common, flaw }), (clients, given, state: State) =>
        beat(clients, state, given),
      ),
      oddBeat: operation(5, fc.record({ ...common, changes: oddChanges }), async (clients, given, state: State) => {
        // Kafka takes note of changed topics even in a heartbeat whose tasks it refuses, so two others do that first.
        const tasks = given.changes.activeTasks ?? given.changes.standbyTasks ?? [];
        for (const place of tasks.length > 0 ? [given.place, given.place] : []) await beat(clients, state, { place });
        await beat(clients, state, given);
      }),
      reconcile: operation(4, fc.constant(null), async (clients, _, state: State) => {
        for (const place of [0, 1, 0, 1])
          if (state.consumers[place]?.epoch !== 0) await beat(clients, state, { place });
      }),
      leave: operation(
        3,
        fc.record({ ...common, memberEpoch: fc.constantFrom(-1, -2) }),
        (clients, given, state: State) =>
          beat(clients, state, { ...given, changes: { memberEpoch: given.memberEpoch, topology: null } }),
      ),
      changeTopology: operation(1, topologyGiven, async (_, topology, state: State) => {
        state.topology = topology;
      }),
      changeStandbys: operation(2, fc.nat(2), (clients, count) =>
        configure(clients, { 'streams.num.standby.replicas': count }),
      ),
      changeTopic: operation(2, fc.constantFrom('grow', 'create', 'create'), async (clients, change, state: State) => {
        const topics = [{ name: '@b', count: 4, assignments: [{ brokerIds: [1] }, { brokerIds: [1] }] }];
        if (change === 'grow')
          await clients.ask(createPartitions, 3, { topics, timeoutMs: TIMEOUT_MS, validateOnly: false });
        else state.topicIds['@missing'] ??= await createTopic(clients, '@missing', [[1], [1], [1], [1]]);
        await clients.settle();
      }),
      commit: operation(6, commit.given as fc.Arbitrary<{ flaw: Flaw }>, (clients, given, state: State) => {
        const isLate = state.joined.size > 1 && given.flaw?.startsWith('old') === true;
        return commit.run(clients, { ...given, flaw: isLate ? null : given.flaw } as never, state);
      }),
      describeTopology: operation(1, fc.constant(null), async (clients, _, state: State) => {
        const topologyDescription = { subtopologies: [], globalStores: [] };
        const request = { groupId: '@g', memberId: '~0', topologyEpoch: 1, topologyDescription };
        await clients.ask(apis.streamsGroupTopologyDescriptionUpdate, 0, request, await routeOf(clients, state, {}));
      }),
    },
    opening: ['createTopics', 'prepare'],
    closing: ['describeStreams', 'readAll'],
    length: [15, 40],
    recordedSeeds: 10,
  }),
];
