/** Offsets in transactions, while a group of either protocol rebalances, commits, and is deleted. */
import * as fc from 'fast-check';
import { must } from '../../../src/base/errors/assert.ts';
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import {
  consumerGroupHeartbeat,
  deleteGroups,
  describeGroups,
  joinGroup,
  offsetCommit,
  offsetDelete,
  offsetFetch,
  syncGroup,
} from '../../../src/kafka/protocol/schemas/groups.ts';
import { txnOffsetCommit } from '../../../src/kafka/protocol/schemas/transactions.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import {
  act,
  addGroup,
  brokerFor,
  claimOf,
  createProducers,
  describeAll,
  endTransaction,
  followsNewProtocol,
  initProducer,
  LONG_MS,
  repeatLast,
  sender,
  startAll,
  starts,
  type Producing,
} from './shared/producers.ts';
import { createTopic, UNKNOWN_ID } from './shared/topics.ts';

interface Member {
  memberId: string;
  readonly groupInstanceId: string | null;
  generationId: number;
  owned: { readonly topicId: string; readonly partitions: readonly number[] }[];
  /** Waits for the response to its JoinGroup. */
  joined: (() => Promise<void>) | null;
}

interface State extends Producing {
  isClassic: boolean;
  topicId: string;
  readonly members: readonly Member[];
}

const name = '@t';
const groupId = '@g';
const SUBSCRIPTION = Uint8Array.of(0, 0, 0, 0, 0, 0, 255, 255, 255, 255);
const member = fc.constantFrom(0, 0, 1);
const partition = fc.constantFrom(0, 0, 1);

const memberOf = ({ members }: State, place: number): Member => must(members[place], 'a member');
const routeOf = async (clients: Clients) => ({ broker: await clients.coordinatorOf('group', groupId) });

async function describeGroup(clients: Clients) {
  return (await clients.look(describeGroups, 5, { groups: [groupId] }, await routeOf(clients))).groups[0];
}

/** The rebalance ends with the join of the last member. */
async function join(clients: Clients, joining: Member, { members }: State): Promise<void> {
  if (joining.joined !== null) return;
  const { memberId, groupInstanceId } = joining;
  const protocols = [{ name: 'range', metadata: SUBSCRIPTION }];
  const times = { sessionTimeoutMs: LONG_MS, rebalanceTimeoutMs: LONG_MS };
  const request = { groupId, memberId, groupInstanceId, protocolType: 'consumer', protocols, ...times };
  const pending = await clients.begin(joinGroup, groupInstanceId === null ? 3 : 5, request, {
    ...(await routeOf(clients)),
    normalise: ({ errorCode, generationId }) => ({ errorCode, generationId }),
  });
  joining.joined = async () => {
    const response = await pending.poll(
      async () => (await describeGroup(clients))?.groupState === 'PreparingRebalance',
    );
    if (response === 'waiting') return;
    joining.joined = null;
    if (response?.errorCode !== ErrorCode.NONE) return;
    Object.assign(joining, { memberId: response.memberId, generationId: response.generationId });
  };
  await joining.joined();
  for (const other of members) if (other !== joining) await other.joined?.();
}

async function beat(clients: Clients, place: number, state: State): Promise<void> {
  const own = memberOf(state, place);
  const request = {
    groupId,
    memberId: `member ${place}`,
    memberEpoch: Math.max(0, own.generationId),
    instanceId: own.groupInstanceId,
    rebalanceTimeoutMs: LONG_MS,
    subscribedTopicNames: [name],
    serverAssignor: 'range',
    topicPartitions: own.owned,
  };
  const response = await clients.ask(consumerGroupHeartbeat, 1, request, {
    ...(await routeOf(clients)),
    normalise: ({ errorCode, memberEpoch }) => ({ errorCode, memberEpoch }),
  });
  if (response?.errorCode !== ErrorCode.NONE) return;
  const owned = response.assignment?.topicPartitions ?? own.owned;
  Object.assign(own, { memberId: request.memberId, generationId: response.memberEpoch, owned });
}

const committer = fc.record({
  member,
  claim: fc.oneof(
    { weight: 3, arbitrary: fc.constant('right') },
    {
      weight: 2,
      arbitrary: fc.constantFrom('nobody', 'earlier', 'later', 'unknown', 'no generation', 'other instance'),
    },
  ),
});
type Committer = typeof committer extends fc.Arbitrary<infer Given> ? Given : never;

function membershipOf(state: State, given: Committer) {
  const { memberId, generationId, groupInstanceId } = memberOf(state, given.member);
  const right = { memberId, generationId, groupInstanceId: memberId === '' ? null : groupInstanceId };
  return {
    right,
    nobody: { memberId: '', generationId: -1, groupInstanceId: null },
    earlier: { ...right, generationId: generationId - 1 },
    later: { ...right, generationId: generationId + 1 },
    unknown: { ...right, memberId: 'unknown' },
    'no generation': { ...right, generationId: -1 },
    'other instance': { ...right, groupInstanceId: groupInstanceId === null ? 'static' : 'unknown' },
  }[given.claim];
}

const offsets = fc.array(
  fc.record({
    partitionIndex: mostly(partition, 2),
    committedOffset: mostly(fc.nat(99), -1),
    committedLeaderEpoch: fc.constantFrom(-1, 0, 7),
    metadataLength: mostly(fc.nat(1), null, 4_096, 4_097),
  }),
  { minLength: 1, maxLength: 2 },
);

const commits = fc.record({
  by: sender,
  as: committer,
  offsets,
  topic: mostly(fc.constant(name), name, name, '@missing'),
  version: fc.oneof(fc.nat(2), fc.constantFrom(3, 4), fc.constantFrom(3, 4)),
  newVersion: fc.integer({ min: 5, max: txnOffsetCommit.newest }),
  flaw: mostly(fc.constant(null), 'not added', 'not added', 'no group'),
});

const commit = operation(12, commits, async (clients, given, state: State) => {
  const { by, topic, flaw } = given;
  const isNew = followsNewProtocol(state, by);
  if (!isNew && flaw !== 'not added') await addGroup(clients, state, { by, version: 4 });
  const partitions = given.offsets.map(({ metadataLength, ...offset }) => {
    return { ...offset, committedMetadata: metadataLength === null ? null : 'm'.repeat(metadataLength) };
  });
  const topics = [{ name: topic, topicId: topic === name ? state.topicId : UNKNOWN_ID, partitions }];
  const group = { groupId: flaw === 'no group' ? '' : groupId, ...membershipOf(state, given.as) };
  const request = { ...claimOf(state, by), ...group, topics };
  const route = { broker: brokerFor(by, (await routeOf(clients)).broker) };
  const version = isNew ? given.newVersion : given.version;
  await act(clients, state, by, () => clients.ask(txnOffsetCommit, version, request, route));
});

const fetches = fc.record({ version: versionOf(offsetFetch, 6), requireStable: fc.boolean(), isAll: fc.boolean() });

const fetchOffsets = operation(6, fetches, async (clients, { version, requireStable, isAll }, state: State) => {
  const topics = isAll ? null : [{ name, topicId: state.topicId, partitionIndexes: [0, 1] }];
  const request = { groupId, topics, groups: [{ groupId, topics }], requireStable };
  await clients.ask(offsetFetch, version, request, await routeOf(clients));
});

const operations = {
  create: operation(0, fc.boolean(), async (clients, isClassic, state: State) => {
    Object.assign(state, { isClassic, topicId: await createTopic(clients, name, [[1], [2]]) });
  }),
  startAll: startAll(LONG_MS),
  start: operation(1, starts(fc.constant(LONG_MS)), initProducer),
  commit,
  end: endTransaction(6),
  repeat: repeatLast(1),
  describe: describeAll(1),
  fetchOffsets,
  join: operation(8, member, (clients, place, state: State) =>
    state.isClassic ? join(clients, memberOf(state, place), state) : beat(clients, place, state),
  ),
  /** The first member to join leads, and the response to its SyncGroup does not wait. */
  sync: operation(2, fc.constant(null), async (clients, _, state: State) => {
    const [only, other] = state.members.filter(({ memberId }) => memberId !== '');
    if (!state.isClassic || only === undefined || other !== undefined) return;
    const { memberId, generationId, groupInstanceId } = only;
    const request = { groupId, memberId, generationId, groupInstanceId, assignments: [] };
    await clients.ask(syncGroup, 3, request, await routeOf(clients));
  }),
  commitOutside: operation(3, fc.tuple(member, partition), async (clients, [place, partitionIndex], state: State) => {
    const { generationId, ...membership } = membershipOf(state, { member: place, claim: 'right' });
    const topics = [{ name, topicId: NO_UUID, partitions: [{ partitionIndex, committedOffset: 100 + place }] }];
    const request = { groupId, ...membership, generationIdOrMemberEpoch: generationId, topics };
    await clients.ask(offsetCommit, 9, request, await routeOf(clients));
  }),
  deleteOffset: operation(1, partition, async (clients, partitionIndex) => {
    const topics = [{ name, partitions: [{ partitionIndex }] }];
    await clients.ask(offsetDelete, 0, { groupId, topics }, await routeOf(clients));
  }),
  deleteGroup: operation(1, fc.constant(null), async (clients) => {
    await clients.ask(deleteGroups, 2, { groupsNames: [groupId] }, await routeOf(clients));
  }),
  describeGroup: operation(1, fc.constant(null), async (clients, _, state: State) => {
    if (state.isClassic) clients.observe('the state of the group', (await describeGroup(clients))?.groupState);
  }),
};

export const scenarios = [
  defineScenario<State>({
    name: 'transaction-offsets',
    state: () => ({
      ...createProducers(),
      isClassic: true,
      topicId: UNKNOWN_ID,
      members: [null, 'static'].map((id) => ({
        memberId: '',
        groupInstanceId: id,
        generationId: -1,
        owned: [],
        joined: null,
      })),
    }),
    operations,
    opening: ['create', 'startAll'],
    closing: ['end', 'fetchOffsets', 'describeGroup'],
    length: [6, 22],
    recordedSeeds: 12,
  }),
];
