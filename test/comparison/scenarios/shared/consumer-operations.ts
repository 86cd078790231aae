/** The heartbeats of members of the consumer protocol (KIP-848). */
import * as fc from 'fast-check';
import { must } from '../../../../src/base/errors/assert.ts';
import type { RequestOf, ResponseOf } from '../../../../src/kafka/protocol/api.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { createPartitions, deleteTopics } from '../../../../src/kafka/protocol/schemas/administration.ts';
import { consumerGroupHeartbeat } from '../../../../src/kafka/protocol/schemas/groups.ts';
import type { Clients } from '../../clients.ts';
import { mostly, operation, versionOf, type Operation } from '../../scenario.ts';
import { mayLeave } from './classic-operations.ts';
import {
  collect,
  flawGiven,
  identityOf,
  LONG_MS,
  routeOf,
  topicNameOf,
  topicsGiven,
  type Flaw,
  type GroupState,
  type Member,
} from './group-members.ts';
import { noteFirstBeat, noteLeave } from './group-situations.ts';
import { createTopic, TIMEOUT_MS, UNKNOWN_ID } from './topics.ts';

type Changes = Partial<RequestOf<typeof consumerGroupHeartbeat>>;

interface BeatTerms {
  readonly version?: number;
  readonly flaw?: Flaw;
  readonly changes?: Changes;
  /** It repeats all that it has said, as after a lost response. */
  readonly isFull?: boolean;
}

/** Asks for the range assignor, since the result of the uniform one depends on the order of random ids. */
export function heartbeatOf(
  state: GroupState,
  member: Member,
  { flaw = null, changes, isFull }: BeatTerms,
): Changes & Pick<Required<Changes>, 'groupId' | 'memberId' | 'memberEpoch'> {
  const { groupId, memberId, groupInstanceId: instanceId, generationId: memberEpoch } = identityOf(state, member, flaw);
  const owned = Object.entries(memberEpoch === 0 ? {} : member.owned);
  const topicPartitions = owned.map(([name, partitions]) => ({
    topicId: state.topicIds[name] ?? UNKNOWN_ID,
    partitions,
  }));
  const full = { rebalanceTimeoutMs: LONG_MS, subscribedTopicNames: member.topics, serverAssignor: 'range' };
  return {
    groupId,
    memberId,
    memberEpoch,
    instanceId,
    topicPartitions,
    ...(memberEpoch === 0 || isFull === true ? full : {}),
    ...changes,
  };
}

export async function beat(clients: Clients, state: GroupState, member: Member, terms: BeatTerms = {}): Promise<void> {
  const { version = 1, flaw = null } = terms;
  const request = heartbeatOf(state, member, terms);
  if (request.memberEpoch === -1 && !(await mayLeave(clients, state, [request.memberId]))) return;
  await noteSituation(clients, request);
  const route = await routeOf(clients, state, { client: member.client, flaw, groupId: request.groupId });
  const response = await clients.ask(consumerGroupHeartbeat, version, request, route);
  if (response?.errorCode === ErrorCode.NONE && request.groupId === state.groupId) {
    learn(state, member, response);
  } else if (flaw === null && response?.errorCode !== ErrorCode.INVALID_REQUEST) member.epoch = 0;
  await collect(clients, state);
}

async function noteSituation(clients: Clients, request: ReturnType<typeof heartbeatOf>): Promise<void> {
  const { groupId, memberId, memberEpoch, instanceId = null, subscribedTopicNames } = request;
  const named = { memberId, groupInstanceId: instanceId };
  if (memberEpoch === -1) await noteLeave(clients, groupId, [named]);
  if (memberEpoch === 0) await noteFirstBeat(clients, groupId, named, (subscribedTopicNames ?? []).length > 0);
}

function learn(
  state: GroupState,
  member: Member,
  { memberEpoch = 0, assignment }: ResponseOf<typeof consumerGroupHeartbeat>,
): void {
  member.epoch = Math.max(0, memberEpoch);
  const assigned = assignment?.topicPartitions.map(
    ({ topicId, partitions }) => [topicNameOf(state, topicId) ?? '', partitions] as const,
  );
  if (assigned !== undefined) member.owned = Object.fromEntries(assigned);
}

const oddChanges = fc.constantFrom<Changes[]>(
  { topicPartitions: null },
  { topicPartitions: [] },
  { topicPartitions: [{ topicId: UNKNOWN_ID, partitions: [0, -1] }] },
  { rebalanceTimeoutMs: -1 },
  { rebalanceTimeoutMs: 2 * LONG_MS },
  { subscribedTopicNames: null },
  { subscribedTopicRegex: '' },
  { serverAssignor: 'sticky' },
  { serverAssignor: '' },
  { rackId: 'rack' },
  { rackId: ' ' },
  { instanceId: '' },
);

export function consumerOperations(places: readonly number[]): Record<string, Operation<GroupState>> {
  const common = { place: fc.constantFrom(...places), version: versionOf(consumerGroupHeartbeat) };
  const memberAt = ({ consumers }: GroupState, place: number): Member => must(consumers[place], 'a member');
  const flaw = flawGiven.filter((each) => each !== 'formerId' && each !== 'noId');
  return {
    startConsumer: operation(
      5,
      fc.record({ ...common, topics: topicsGiven, isStatic: fc.boolean(), isRenamed: fc.boolean() }),
      async (clients, given, state: GroupState) => {
        const member = memberAt(state, given.place);
        if (member.epoch === 0 && given.isStatic) member.instanceId = `i${given.place}`;
        if (member.epoch === 0 && given.isRenamed && member.instanceId !== null) member.id += '+';
        Object.assign(member, { epoch: 0, topics: given.topics });
        await beat(clients, state, member, given);
      },
    ),
    beat: operation(
      8,
      fc.record({ ...common, flaw, isFull: mostly(fc.constant(false), true) }),
      (clients, given, state: GroupState) => beat(clients, state, memberAt(state, given.place), given),
    ),
    oddBeat: operation(3, fc.record({ ...common, changes: oddChanges }), (clients, given, state: GroupState) =>
      beat(clients, state, memberAt(state, given.place), given),
    ),
    subscribe: operation(
      3,
      fc.record({ ...common, topics: topicsGiven, isSilent: fc.boolean() }),
      (clients, { place, version, topics, isSilent }, state: GroupState) => {
        const member = Object.assign(memberAt(state, place), { topics });
        const changes = {
          subscribedTopicNames: topics,
          ...(isSilent && member.epoch > 0 ? { topicPartitions: null } : {}),
        };
        return beat(clients, state, member, { version, changes });
      },
    ),
    reconcile: operation(3, fc.constant(null), async (clients, _, state: GroupState) => {
      for (const member of [...state.consumers, ...state.consumers])
        if (member.epoch > 0) await beat(clients, state, member);
    }),
    leaveConsumer: operation(
      3,
      fc.record({ ...common, flaw, memberEpoch: fc.constantFrom(-1, -2) }),
      (clients, given, state: GroupState) => {
        const member = memberAt(state, given.place);
        const memberEpoch = member.instanceId === null && given.flaw === null ? -1 : given.memberEpoch;
        return beat(clients, state, member, { ...given, changes: { memberEpoch } });
      },
    ),
    changeTopic: operation(1, fc.constantFrom('grow', 'delete', 'create'), changeTopic),
  };
}

async function changeTopic(clients: Clients, change: string, state: GroupState): Promise<void> {
  const timeoutMs = TIMEOUT_MS;
  if (change === 'grow') {
    const topics = [{ name: '@a', count: 4, assignments: [{ brokerIds: [1] }] }];
    await clients.ask(createPartitions, 3, { topics, timeoutMs, validateOnly: false });
  } else if (change === 'delete') await clients.ask(deleteTopics, 5, { topicNames: ['@b'], topics: [], timeoutMs });
  else state.topicIds['@missing'] ??= await createTopic(clients, '@missing', [[1]]);
  // Kafka's coordinator learns of the change after the rest of its broker.
  await clients.settle();
}
