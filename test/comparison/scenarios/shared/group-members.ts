/** The members of the one group of a sequence, as its clients know them, and the routes of their requests. */
import * as fc from 'fast-check';
import type { ResponseOf } from '../../../../src/kafka/protocol/api.ts';
import * as apis from '../../../../src/kafka/protocol/schemas/groups.ts';
import type { Clients, Pending, Route } from '../../clients.ts';
import { mostly, operation } from '../../scenario.ts';
import { createTopic } from './topics.ts';
import { findConsumerGroup } from './group-situations.ts';

/** Partitions by the name of their topic. */
export type Partitions = Record<string, readonly number[]>;

export interface Member {
  readonly client: string;
  id: string;
  instanceId: string | null;
  /** The generation, or the member epoch. 0: it has to join. */
  epoch: number;
  topics: readonly string[];
  owned: Partitions;
  /** Only under the classic protocol. */
  joined?: ResponseOf<typeof apis.joinGroup> | undefined;
  waitsFor?: { readonly state: string; readonly finish: () => Promise<void> } | undefined;
}

export interface GroupState {
  groupId: string;
  user: string;
  /** As the last JoinGroup has named it. */
  leader: string;
  readonly classic: readonly Member[];
  readonly consumers: readonly Member[];
  readonly topicIds: Record<string, string>;
  /** The member ids that brokers have generated, in the order of their appearance. */
  readonly generatedIds: string[];
}

export const PARTITION_COUNTS: Readonly<Record<string, number>> = { '@a': 3, '@b': 2 };
export const LONG_MS = 120_000;

export function groupState(): GroupState {
  const member = (client: string, id: string): Member => {
    return { client, id, instanceId: null, epoch: 0, topics: ['@a'], owned: {} };
  };
  return {
    groupId: '@g',
    user: 'admin',
    leader: '',
    topicIds: {},
    generatedIds: [],
    classic: [0, 1, 2].map((place) => member(`classic${place}`, '')),
    // These ids sort after all that Kafka generates, so the range assignor repeats itself.
    consumers: [0, 1, 2].map((place) => member(`consumer${place}`, `~${place}`)),
  };
}

export const topicsGiven = mostly(fc.constantFrom(['@a'], ['@a', '@b'], ['@b']), [], ['@missing'], ['@a', '@a']);

/** What is wrong with a request of a member. */
export const flawGiven = fc.oneof(
  { weight: 3, arbitrary: fc.constant(null) },
  fc.constantFrom(
    ...(['older', 'older', 'oldest', 'newer', 'negative', 'unknownId', 'noId', 'formerId'] as const),
    ...(['otherInstance', 'noInstance', 'otherGroup', 'noGroup', 'otherBroker'] as const),
  ),
);
export type Flaw = typeof flawGiven extends fc.Arbitrary<infer Drawn> ? Drawn : never;

export interface Identity {
  readonly groupId: string;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationId: number;
}

export function identityOf(state: GroupState, { id, instanceId, epoch }: Member, flaw: Flaw): Identity {
  const flaws: Partial<Record<NonNullable<Flaw>, Partial<Identity>>> = {
    older: { generationId: epoch - 1 },
    oldest: { generationId: Math.min(epoch, 2) },
    newer: { generationId: epoch + 1 },
    negative: { generationId: -3 },
    unknownId: { memberId: '~unknown' },
    noId: { memberId: '' },
    formerId: { memberId: state.generatedIds[0] ?? id },
    otherInstance: { groupInstanceId: instanceId === 'i1' ? 'i2' : 'i1' },
    noInstance: { groupInstanceId: null },
    otherGroup: { groupId: '@unknown' },
    noGroup: { groupId: '' },
  };
  const right = { groupId: state.groupId, memberId: id, groupInstanceId: instanceId, generationId: epoch };
  return { ...right, ...(flaw === null ? {} : flaws[flaw]) };
}

export async function routeOf(
  clients: Clients,
  state: GroupState,
  { client = 'client', flaw = null, groupId = state.groupId }: { client?: string; flaw?: Flaw; groupId?: string },
): Promise<Required<Route<unknown>>> {
  const coordinator = await clients.coordinatorOf('group', groupId);
  const broker = flaw === 'otherBroker' ? (coordinator % 3) + 1 : coordinator;
  return { broker, client, user: state.user, normalise: (response) => withoutGeneratedIds(response, state) };
}

function withoutGeneratedIds(value: unknown, state: GroupState, field = ''): unknown {
  if (value instanceof Uint8Array) return /assignment/i.test(field) ? describeAssignment(value) : value;
  if (Array.isArray(value)) return value.map((each) => withoutGeneratedIds(each, state));
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value).map(([name, each]): [string, unknown] =>
      // Lists are sorted by their content, in which the name of a topic repeats, unlike its id.
      name === 'topicId'
        ? ['topic', topicNameOf(state, String(each)) ?? each]
        : [name, withoutGeneratedIds(each, state, name)],
    );
    return Object.fromEntries(fields);
  }
  const isGenerated = /^(memberId|leader)$/.test(field) && typeof value === 'string' && !/^(~|$)/.test(value);
  return isGenerated ? `generated ${state.generatedIds.indexOf(value)}` : value;
}

export function topicNameOf({ topicIds }: GroupState, topicId: string): string | undefined {
  return Object.keys(topicIds).find((name) => topicIds[name] === topicId);
}

/** Kafka lists the topics in the order of their ids. */
function describeAssignment(bytes: Uint8Array): unknown {
  const partitions = Object.entries(readAssignment(bytes)).map(([name, numbers]) => `${name} ${numbers.join()}`);
  return { length: bytes.length, version: bytes[1], partitions };
}

export function readAssignment(bytes: Uint8Array): Partitions {
  const buffer = Buffer.from(bytes);
  const partitions: Partitions = {};
  let at = 2;
  const int32 = (): number => buffer.readInt32BE((at += 4) - 4);
  for (let count = buffer.length === 0 ? 0 : int32(); count > 0; count -= 1) {
    at += 2 + buffer.readInt16BE(at);
    partitions[`@${buffer.toString('latin1', at - 1, at)}`] = Array.from({ length: int32() }, int32).sort();
  }
  return partitions;
}

/** The formats of Kafka's consumers: version 1 of a subscription with `topics`, or else of an assignment. */
export function consumerBytes({ names }: Clients, partitions: Partitions, topics?: readonly string[]): Buffer {
  const integer = (length: number, value: number): Buffer => {
    const bytes = Buffer.alloc(length);
    bytes.writeIntBE(value, 0, length);
    return bytes;
  };
  const text = (name: string): Buffer[] => [
    integer(2, names.forCluster(name).length),
    Buffer.from(names.forCluster(name)),
  ];
  const list = (entries: readonly Buffer[][]): Buffer[] => [integer(4, entries.length), ...entries.flat()];
  const listed = list(
    Object.entries(partitions)
      .sort()
      .map(([name, numbers]) => [...text(name), ...list(numbers.map((number) => [integer(4, number)]))]),
  );
  const noUserData = integer(4, -1);
  const body = topics === undefined ? [...listed, noUserData] : [...list(topics.map(text)), noUserData, ...listed];
  return Buffer.concat([integer(2, 1), ...body]);
}

export interface Census {
  /** That of a classic group. */
  readonly state: string;
  /** Whether a group of the consumer protocol is stable. */
  readonly isSettled: boolean;
  readonly classicIds: readonly string[];
  readonly consumerIds: readonly string[];
}

export async function takeCensus(clients: Clients, { groupId }: GroupState): Promise<Census> {
  const route = { broker: await clients.coordinatorOf('group', groupId) };
  const [classic] = (await clients.look(apis.describeGroups, 5, { groups: [groupId] }, route)).groups;
  const described = classic?.groupState === 'Dead' ? await findConsumerGroup(clients, groupId) : undefined;
  const members = described?.members ?? [];
  return {
    state: classic?.groupState ?? '',
    isSettled: described?.groupState === 'Stable',
    classicIds: [...(classic?.members ?? []), ...members.filter(({ memberType }) => memberType === 0)].map(
      ({ memberId }) => memberId,
    ),
    consumerIds: members.filter(({ memberType }) => memberType === 1).map(({ memberId }) => memberId),
  };
}

/** `groupState`: the state of the group in which the request waits. */
export async function follow<Response>(
  { clients, state, member }: { readonly clients: Clients; readonly state: GroupState; readonly member: Member },
  pending: Pending<Response>,
  groupState: string,
  take: (response: Response) => void,
): Promise<void> {
  const finish = async (): Promise<void> => {
    const response = await pending.finish();
    if (response !== null) take(response);
  };
  // The group keeps its state until the leader's assignments are written.
  const assigns = groupState === 'CompletingRebalance' && member.id === state.leader;
  const response = await pending.poll(async () => !assigns && (await takeCensus(clients, state)).state === groupState);
  if (response === 'waiting') member.waitsFor = { state: groupState, finish };
  else if (response !== null) take(response);
}

/** Takes the responses that the last step has released. */
export async function collect(clients: Clients, state: GroupState): Promise<void> {
  if (state.classic.every(({ waitsFor }) => waitsFor === undefined)) return;
  const census = await takeCensus(clients, state);
  for (const member of state.classic) {
    const { waitsFor } = member;
    if (waitsFor === undefined || waitsFor.state === census.state) continue;
    member.waitsFor = undefined;
    await waitsFor.finish();
  }
}

export const createTopics = operation(0, fc.constant(null), async (clients, _, state: GroupState) => {
  for (const [name, count] of Object.entries(PARTITION_COUNTS)) {
    state.topicIds[name] = await createTopic(clients, name, new Array<number[]>(count).fill([1]));
  }
});
