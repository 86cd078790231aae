/** The requests about a group and its offsets that work under both protocols. */
import * as fc from 'fast-check';
import { must } from '../../../../src/base/errors/assert.ts';
import type { ResponseOf } from '../../../../src/kafka/protocol/api.ts';
import * as apis from '../../../../src/kafka/protocol/schemas/groups.ts';
import { BROKER_IDS, type Clients } from '../../clients.ts';
import { mostly, operation, versionOf, type Operation } from '../../scenario.ts';
import { flawGiven, identityOf, routeOf, type Flaw, type GroupState, type Identity } from './group-members.ts';
import { UNKNOWN_ID } from './topics.ts';

const topicName = mostly(fc.constantFrom('@a', '@a', '@b'), '@unknown', '');
const partition = mostly(fc.integer({ min: 0, max: 2 }), -1, 9);
/** The group without an id is shared by all sequences. */
const flaw = flawGiven.filter((each) => each !== 'noGroup');
const groupFlaw = mostly(fc.constant(null), ...(['otherGroup', 'otherBroker'] as const));
const committed = fc.record({
  partitionIndex: partition,
  committedOffset: mostly(fc.nat(100), -1, -2, Number.MAX_SAFE_INTEGER),
  committedLeaderEpoch: fc.constantFrom(-1, -1, 0, 7),
  metadataLength: mostly(fc.constantFrom(null, 0, 3), 4_096, 4_097),
});

/** `place` null: the request comes from no member. */
function senderOf(
  state: GroupState,
  protocols: readonly ('classic' | 'consumers')[],
  given: { place: number | null; flaw: Flaw },
): Identity {
  const members = protocols.flatMap((protocol) => state[protocol]).filter(({ epoch }) => epoch > 0);
  const member = given.place === null ? undefined : members[given.place % members.length];
  return identityOf(
    state,
    member ?? { ...must(state.classic[0], 'a member'), id: '', instanceId: null, epoch: -1 },
    given.flaw,
  );
}

function groupOf({ groupId }: GroupState, given: Flaw): string {
  return given === 'otherGroup' ? '@unknown' : groupId;
}

export async function describe(clients: Clients, state: GroupState, version = 6, given: Flaw = null): Promise<void> {
  const groupId = groupOf(state, given);
  const route = await routeOf(clients, state, { flaw: given, groupId });
  const includeAuthorizedOperations = version % 2 === 1;
  await clients.ask(apis.describeGroups, version, { groups: [groupId], includeAuthorizedOperations }, route);
  const request = { groupIds: [groupId], includeAuthorizedOperations };
  await clients.ask(apis.consumerGroupDescribe, version === 0 ? 0 : 1, request, route);
}

export function administration(
  ...protocols: readonly ('classic' | 'consumers')[]
): Record<string, Operation<GroupState>> {
  const place = fc.option(fc.nat(2), { freq: 4 });
  const topicsWith = <Entry>(
    entry: fc.Arbitrary<Entry>,
    keyOf: (each: Entry) => number,
  ): fc.Arbitrary<{ name: string; partitions: Entry[] }[]> =>
    fc.uniqueArray(
      fc.record({
        name: topicName,
        partitions: mostly(fc.uniqueArray(entry, { minLength: 1, maxLength: 2, selector: keyOf }), []),
      }),
      { minLength: 1, maxLength: 2, selector: ({ name }) => (/^@[ab]$/.test(name) ? name : '') },
    );
  const idOf = ({ topicIds }: GroupState, name: string): string => topicIds[name] ?? UNKNOWN_ID;
  const numbers = topicsWith(partition, Number);
  return {
    commit: operation(
      6,
      fc.record({
        version: versionOf(apis.offsetCommit),
        place,
        flaw,
        topics: topicsWith(committed, (each) => each.partitionIndex),
      }),
      async (clients, given, state: GroupState) => {
        const { generationId, ...sender } = senderOf(state, protocols, given);
        const topics = given.topics.map(({ name, partitions }) => ({
          name,
          topicId: idOf(state, name),
          partitions: partitions.map(({ metadataLength, ...offset }) => ({
            ...offset,
            committedMetadata: metadataLength === null ? null : 'm'.repeat(metadataLength),
          })),
        }));
        const route = await routeOf(clients, state, { flaw: given.flaw, groupId: sender.groupId });
        await clients.ask(
          apis.offsetCommit,
          given.version,
          { ...sender, generationIdOrMemberEpoch: generationId, topics },
          route,
        );
      },
    ),
    fetchOffsets: operation(
      3,
      fc.record({
        version: versionOf(apis.offsetFetch),
        place,
        flaw,
        topics: fc.option(numbers, { freq: 3 }),
        requireStable: fc.boolean(),
      }),
      async (clients, given, state: GroupState) => {
        const { groupId, memberId, generationId: memberEpoch } = senderOf(state, protocols, given);
        const topics =
          given.topics?.map(({ name, partitions }) => ({
            name,
            topicId: idOf(state, name),
            partitionIndexes: partitions,
          })) ?? null;
        const groups = [
          { groupId, memberId: memberId === '' && given.flaw !== 'noId' ? null : memberId, memberEpoch, topics },
        ];
        const route = await routeOf(clients, state, { flaw: given.flaw, groupId });
        await clients.ask(
          apis.offsetFetch,
          given.version,
          { groupId, topics, groups, requireStable: given.requireStable },
          route,
        );
      },
    ),
    deleteOffsets: operation(
      2,
      fc.record({ flaw: mostly(groupFlaw, 'noGroup' as const), topics: numbers }),
      async (clients, given, state: GroupState) => {
        const groupId = given.flaw === 'noGroup' ? '' : groupOf(state, given.flaw);
        const topics = given.topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map((partitionIndex) => ({ partitionIndex })),
        }));
        await clients.ask(
          apis.offsetDelete,
          0,
          { groupId, topics },
          await routeOf(clients, state, { flaw: given.flaw, groupId }),
        );
      },
    ),
    describe: operation(
      4,
      fc.record({ version: versionOf(apis.describeGroups), flaw: groupFlaw }),
      (clients, given, state: GroupState) => describe(clients, state, given.version, given.flaw),
    ),
    list: operation(
      1,
      fc.record({
        version: versionOf(apis.listGroups),
        statesFilter: filter('Stable', 'empty', ' EMPTY ', 'Assigning', 'Reconciling', 'PreparingRebalance', 'x'),
        typesFilter: filter('classic', 'Consumer', 'share', 'x'),
      }),
      list,
    ),
    deleteGroup: operation(
      1,
      fc.record({ version: versionOf(apis.deleteGroups), flaw: groupFlaw, count: mostly(fc.constant(1), 0, 2) }),
      async (clients, given, state: GroupState) => {
        const groupId = groupOf(state, given.flaw);
        const route = await routeOf(clients, state, { flaw: given.flaw, groupId });
        await clients.ask(
          apis.deleteGroups,
          given.version,
          { groupsNames: new Array<string>(given.count).fill(groupId) },
          route,
        );
      },
    ),
    readAll: operation(0, fc.constant(null), async (clients, _, state: GroupState) => {
      state.user = 'admin';
      await describe(clients, state);
      const request = { groupId: '', topics: null, groups: [{ groupId: state.groupId, topics: null }] };
      await clients.ask(apis.offsetFetch, 9, request, await routeOf(clients, state, {}));
    }),
  };
}

function filter(...values: string[]): fc.Arbitrary<string[]> {
  return fc.oneof(fc.constant<string[]>([]), fc.subarray(values));
}

interface Listing {
  readonly version: number;
  readonly statesFilter: readonly string[];
  readonly typesFilter: readonly string[];
}

/** The coordinator lists the group, and no other broker does. */
async function list(clients: Clients, { version, ...request }: Listing, state: GroupState): Promise<void> {
  const route = await routeOf(clients, state, {});
  const normalise = ({ groups, ...rest }: ResponseOf<typeof apis.listGroups>): unknown => ({
    ...rest,
    groups: groups.filter(({ groupId }) => groupId === state.groupId),
  });
  for (const broker of [route.broker, (route.broker % BROKER_IDS.length) + 1]) {
    await clients.ask(apis.listGroups, version, request, { ...route, broker, normalise });
  }
}
