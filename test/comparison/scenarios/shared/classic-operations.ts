/** The requests of members of the classic group protocol. */
import * as fc from 'fast-check';
import { must } from '../../../../src/base/errors/assert.ts';
import type { RequestOf, ResponseOf } from '../../../../src/kafka/protocol/api.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import * as apis from '../../../../src/kafka/protocol/schemas/groups.ts';
import type { Clients } from '../../clients.ts';
import { mostly, operation, versionOf, type Operation } from '../../scenario.ts';
import {
  collect,
  consumerBytes,
  flawGiven,
  follow,
  identityOf,
  LONG_MS,
  PARTITION_COUNTS,
  readAssignment,
  routeOf,
  takeCensus,
  topicsGiven,
  type Flaw,
  type GroupState,
  type Identity,
  type Member,
} from './group-members.ts';
import { noteJoin, noteLeave } from './group-situations.ts';

export const MIN_SESSION_MS = 500;
const KNOWS_SEVERAL_MEMBERS = 3;
const KNOWS_MEMBER_ID_REQUIRED = 4;
const KNOWS_INSTANCES = 5;

type JoinChanges = Partial<RequestOf<typeof apis.joinGroup>>;

export async function join(
  clients: Clients,
  state: GroupState,
  member: Member,
  { version = 9, flaw = null, changes = {}, names = ['range'] }: JoinTerms = {},
): Promise<void> {
  if (!(await mayJoin(clients, state, member))) return;
  const metadata = consumerBytes(clients, member.owned, member.topics);
  const { generationId: _, ...identity } = identityOf(state, member, flaw);
  const times = { sessionTimeoutMs: LONG_MS, rebalanceTimeoutMs: LONG_MS };
  const protocols = names.map((name) => ({ name, metadata }));
  const request = { ...identity, ...times, protocolType: 'consumer', protocols, ...changes };
  const route = await routeOf(clients, state, { client: member.client, flaw, groupId: request.groupId });
  const isEmpty = await returnsToEmptyGroup(clients, request);
  const normalise = (response: ResponseOf<typeof apis.joinGroup>): unknown => {
    const { errorCode, memberId = '' } = response;
    const isGiven = errorCode === ErrorCode.NONE || errorCode === ErrorCode.MEMBER_ID_REQUIRED;
    if (isGiven && !state.generatedIds.includes(memberId)) state.generatedIds.push(memberId);
    return route.normalise(response);
  };
  const used = member.instanceId === null ? version : Math.max(version, KNOWS_INSTANCES);
  await noteJoin(clients, request.groupId, request, member.topics.length > 0);
  const seen = { needsId: false };
  const pending = await clients.begin(apis.joinGroup, used, request, { ...route, normalise });
  // Kafka responds to this at once, however slow the machine is. It would wait for a member that did not join then.
  const asksForId = request.memberId === '' && request.groupInstanceId === null && used >= KNOWS_MEMBER_ID_REQUIRED;
  await follow(
    { clients, state, member },
    asksForId ? { ...pending, poll: () => pending.finish() } : pending,
    'PreparingRebalance',
    (response) => {
      seen.needsId = response.errorCode === ErrorCode.MEMBER_ID_REQUIRED;
      if (seen.needsId) member.id = response.memberId;
      else if (response.errorCode === ErrorCode.NONE) {
        state.leader = response.leader;
        Object.assign(member, { id: response.memberId, epoch: response.generationId, joined: response });
      } else if (flaw === null) learn(member, response.errorCode);
      if (isEmpty && response.errorCode === ErrorCode.UNKNOWN_MEMBER_ID) clients.observe(FORGETS_GROUP, null);
    },
  );
  if (seen.needsId) await join(clients, state, member, { version, names, changes });
  else await collect(clients, state);
}

/** Marks the place after which a departure applies. */
export const FORGETS_GROUP = 'an unknown member of an empty group';

/** Whether a client with a member id joins an empty group of the consumer protocol. */
async function returnsToEmptyGroup(
  clients: Clients,
  { groupId, memberId }: Pick<Identity, 'groupId' | 'memberId'>,
): Promise<boolean> {
  if (memberId === '') return false;
  const request = { groupIds: [groupId], includeAuthorizedOperations: false };
  const route = { broker: await clients.coordinatorOf('group', groupId) };
  if (!clients.offers(apis.consumerGroupDescribe)) return false;
  return (await clients.look(apis.consumerGroupDescribe, 1, request, route)).groups[0]?.groupState === 'Empty';
}

interface JoinTerms {
  readonly version?: number;
  readonly flaw?: Flaw;
  readonly changes?: JoinChanges;
  readonly names?: readonly string[];
}

function learn(member: Member, errorCode: number): void {
  if (errorCode !== ErrorCode.NONE) member.epoch = 0;
  if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.FENCED_INSTANCE_ID) member.id = '';
}

interface SyncTerms {
  readonly version?: number;
  readonly flaw?: Flaw;
  readonly variant?: 'none' | 'own' | 'stranger' | 'otherType' | 'otherName' | 'noNames' | null;
}

function assignmentsOf(
  clients: Clients,
  state: GroupState,
  member: Member,
  variant: SyncTerms['variant'],
): RequestOf<typeof apis.syncGroup>['assignments'] {
  const members = member.joined?.members ?? [];
  const ids = state.generatedIds.filter((id) => members.some(({ memberId }) => memberId === id));
  const receivers = { all: ids, none: [], own: [member.id], stranger: [...ids, '~unknown'] };
  return receivers[variant === 'none' || variant === 'own' || variant === 'stranger' ? variant : 'all'].map(
    (memberId, place) => {
      const partitions = place < (PARTITION_COUNTS['@a'] ?? 0) ? { '@a': [place] } : {};
      return { memberId, assignment: consumerBytes(clients, partitions) };
    },
  );
}

export async function sync(
  clients: Clients,
  state: GroupState,
  member: Member,
  { version = 5, flaw = null, variant = null }: SyncTerms = {},
): Promise<void> {
  const { protocolName = 'range' } = member.joined ?? {};
  const assignments = assignmentsOf(clients, state, member, variant);
  const protocol = {
    protocolType: variant === 'otherType' ? 'other' : 'consumer',
    protocolName: variant === 'otherName' ? 'other' : protocolName,
  };
  const request = {
    ...identityOf(state, member, flaw),
    ...(variant === 'noNames' && state.user === 'admin' ? {} : protocol),
    assignments,
  };
  const route = await routeOf(clients, state, { client: member.client, flaw, groupId: request.groupId });
  await follow(
    { clients, state, member },
    await clients.begin(apis.syncGroup, version, request, route),
    'CompletingRebalance',
    (response) => {
      if (response.errorCode === ErrorCode.NONE) {
        Object.assign(member, { owned: readAssignment(response.assignment), joined: undefined });
      } else if (flaw === null && variant === null) learn(member, response.errorCode);
    },
  );
  await collect(clients, state);
}

async function beat(
  clients: Clients,
  state: GroupState,
  member: Member,
  { version = 4, flaw = null }: SyncTerms = {},
): Promise<void> {
  const request = identityOf(state, member, flaw);
  const route = await routeOf(clients, state, { client: member.client, flaw, groupId: request.groupId });
  const response = await clients.ask(apis.heartbeat, version, request, route);
  if (flaw === null) learn(member, response?.errorCode ?? 0);
}

/** Does what a client would do next. */
async function advance(clients: Clients, state: GroupState, member: Member): Promise<void> {
  if (member.waitsFor !== undefined) return;
  if (member.epoch > 0 && member.joined === undefined) await beat(clients, state, member);
  if (member.epoch === 0) await join(clients, state, member);
  else if (member.joined !== undefined) await sync(clients, state, member);
}

/**
 * If several classic members could become the next leader, Kafka's choice depends on the order of random ids. A return
 * to the classic protocol while partitions move is a departure.
 */
export async function mayLeave(clients: Clients, state: GroupState, ids: readonly string[]): Promise<boolean> {
  const { classicIds, consumerIds, isSettled } = await takeCensus(clients, state);
  const stays = (id: string): boolean => !ids.includes(id);
  const left = classicIds.filter(stays).length;
  if (left === 0 || consumerIds.some(stays)) return true;
  if (consumerIds.length > 0) return left === 1 && isSettled;
  return left === 1 || (classicIds.includes(state.leader) && stays(state.leader));
}

/** The same holds for a static member that replaces the last one of the consumer protocol. */
async function mayJoin(clients: Clients, state: GroupState, { id, instanceId, topics }: Member): Promise<boolean> {
  const replaced = state.consumers.find((each) => each.instanceId === instanceId);
  if (id !== '' || instanceId === null || replaced === undefined) return true;
  const { classicIds, consumerIds, isSettled } = await takeCensus(clients, state);
  return consumerIds.length !== 1 || (classicIds.length === 0 && isSettled && topics.join() === replaced.topics.join());
}

const joinChanges = mostly<JoinChanges, JoinChanges>(
  fc.constant({}),
  ...[MIN_SESSION_MS - 1, 0, -1, 1_800_000, 1_800_001].map((sessionTimeoutMs) => ({ sessionTimeoutMs })),
  { protocolType: '' },
  { protocolType: 'connect' },
  { protocols: [] },
);
/** All have the same order, since Kafka decides a tie by the order of a hash table. */
const protocolNames = mostly(
  fc.constantFrom(['range'], ['range', 'sticky']),
  ['sticky'],

  ['range', ''],
);

/** `places`: which members take part.  */
export function classicOperations(
  places: readonly number[],
  mustBeStatic: (place: number) => boolean = () => false,
): Record<string, Operation<GroupState>> {
  const place = fc.constantFrom(...places);
  const withMember = <Given extends { readonly place: number }>(
    weight: number,
    given: fc.Arbitrary<Given>,
    run: (clients: Clients, given: Given, state: GroupState, member: Member) => Promise<void>,
  ): Operation<GroupState> =>
    operation(weight, given, async (clients, drawn, state: GroupState) => {
      const member = must(state.classic[drawn.place], 'a member');
      if (mustBeStatic(drawn.place)) member.instanceId = `i${drawn.place}`;
      if (member.waitsFor === undefined) await run(clients, drawn, state, member);
    });
  const joining = { place, version: versionOf(apis.joinGroup), topics: topicsGiven, names: protocolNames };
  const variant = fc.constantFrom(
    null,
    null,
    null,
    ...(['none', 'own', 'stranger', 'otherType', 'otherName', 'noNames'] as const),
  );
  return {
    start: withMember(5, fc.record({ ...joining, isStatic: fc.boolean() }), async (clients, given, state, member) => {
      // A dynamic member would stay behind, and hold up every rebalance.
      if (member.id !== '' && member.instanceId === null) return;
      if (member.id === '' && given.isStatic) member.instanceId = `i${given.place}`;
      Object.assign(member, { id: '', epoch: 0, topics: given.topics, owned: {} });
      await join(clients, state, member, given);
    }),
    join: withMember(
      4,
      fc.record({ ...joining, flaw: flawGiven, changes: joinChanges, isChanged: fc.boolean() }),
      async (clients, given, state, member) => {
        if (given.isChanged) member.topics = given.topics;
        // These would be valid requests of another member.
        const isOther =
          ['noId', 'formerId', 'otherGroup'].includes(given.flaw ?? '') ||
          (member.id === '' && given.flaw?.endsWith('Instance') === true);
        await join(clients, state, member, { ...given, flaw: isOther ? null : given.flaw });
      },
    ),
    sync: withMember(
      4,
      fc.record({ place, version: versionOf(apis.syncGroup), flaw: flawGiven, variant }),
      (clients, given, state, member) =>
        sync(clients, state, member, { ...given, flaw: given.flaw === 'formerId' ? null : given.flaw }),
    ),
    heartbeat: withMember(
      3,
      fc.record({ place, version: versionOf(apis.heartbeat), flaw: flawGiven }),
      (clients, { version, flaw }, state, member) => beat(clients, state, member, { version, flaw }),
    ),
    advance: withMember(4, fc.record({ place }), (clients, _, state, member) => advance(clients, state, member)),
    rebalance: operation(4, fc.constant(null), async (clients, _, state: GroupState) => {
      for (const member of [...state.classic, ...state.classic])
        if (member.id !== '') await advance(clients, state, member);
    }),
    leave: leave(places),
  };
}

function leave(places: readonly number[]): Operation<GroupState> {
  const leaving = fc.record({
    place: fc.constantFrom(...places),
    isConsumer: mostly(fc.constant(false), true),
    flaw: flawGiven,
  });
  const given = fc.record({ version: versionOf(apis.leaveGroup), leaving: fc.array(leaving, { maxLength: 2 }) });
  return operation(3, given, async (clients, { version, leaving }, state: GroupState) => {
    const named = leaving.map(({ place, isConsumer, flaw }) =>
      identityOf(state, must((isConsumer ? state.consumers : state.classic)[place], 'a member'), flaw),
    );
    const concerned = [...state.classic, ...state.consumers].filter(({ id, instanceId }) =>
      named.some(({ memberId, groupInstanceId }) => memberId === id || (groupInstanceId ?? '') === instanceId),
    );
    // The id of a member that waits for its first response is not known.
    if (
      concerned.some(({ waitsFor }) => waitsFor !== undefined) ||
      !(await mayLeave(
        clients,
        state,
        concerned.map(({ id }) => id),
      ))
    )
      return;
    const { groupId = state.groupId, memberId = '' } = named[0] ?? {};
    const route = await routeOf(clients, state, { flaw: leaving[0]?.flaw ?? null, groupId });
    const members = named.map((each) => ({ memberId: each.memberId, groupInstanceId: each.groupInstanceId }));
    await noteLeave(
      clients,
      groupId,
      version < KNOWS_SEVERAL_MEMBERS ? [{ memberId, groupInstanceId: null }] : members,
    );
    await clients.ask(apis.leaveGroup, version, { groupId, memberId, members }, route);
    await collect(clients, state);
  });
}
