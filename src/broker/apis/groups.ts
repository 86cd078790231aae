/**
 * Consumer groups. They are part of the replicated metadata, so every broker can coordinate every group. If a broker
 * ends, its groups lose only a connection.
 */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type {
  deleteGroups,
  describeGroups,
  findCoordinator,
  heartbeat,
  leaveGroup,
  listGroups,
  syncGroup,
} from '../../kafka/protocol/schemas/groups.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import type { GroupApi } from '../../store/group-calls.js';
import type { ErrorValue } from '../../errors.js';
import type { GroupState } from '../../metadata/groups/group-record.js';
import type { GroupDescription, GroupMemberDescription } from '../../metadata/groups/queries.js';
import type { BrokerInfo } from '../../metadata/model.js';
import type { Broker } from '../broker.js';
import { allowedOn } from './allowed-operations.js';
import { askEach } from './ask-each.js';
import type { Exchange } from './exchange.js';
import { bytesToText, textToBytes } from '../../metadata/groups/bytes-as-text.js';
import { clientIdIn } from './member-ids.js';
import { addressOf, runningBrokers } from './metadata.js';

type Answered<Of> = Exchange<RequestOf<Of>, ResponseOf<Of>>;

/** Must be shorter than the request time-out of Kafka's consumers. */
const MAX_SYNC_WAIT_MS = 30_000;

const ERRORS: Readonly<Partial<Record<ErrorValue['code'], ErrorNumber>>> = {
  UnknownMember: ErrorCode.UNKNOWN_MEMBER_ID,
  IllegalGeneration: ErrorCode.ILLEGAL_GENERATION,
  RebalanceInProgress: ErrorCode.REBALANCE_IN_PROGRESS,
  GroupNotFound: ErrorCode.GROUP_ID_NOT_FOUND,
  GroupNotEmpty: ErrorCode.NON_EMPTY_GROUP,
  Overloaded: ErrorCode.GROUP_MAX_SIZE_REACHED,
  InvalidArgument: ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
  TopicNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  PartitionNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  StaleMemberEpoch: ErrorCode.STALE_MEMBER_EPOCH,
  MemberExists: ErrorCode.UNRELEASED_INSTANCE_ID,
};

function groupErrorOf({ code }: ErrorValue, method: keyof GroupApi): ErrorNumber {
  // All other arguments have been checked before.
  if (code === 'InvalidArgument' && method !== 'join') return ErrorCode.INVALID_GROUP_ID;
  if (code === 'StaleMemberEpoch' && method === 'consumerHeartbeat') return ErrorCode.FENCED_MEMBER_EPOCH;
  return ERRORS[code] ?? ErrorCode.COORDINATOR_NOT_AVAILABLE;
}

/** `value`: the result of that method of `store.groups`. Null after an error. */
export function askGroups<Method extends keyof GroupApi>(
  broker: Broker,
  method: Method,
  parameters: Parameters<GroupApi[Method]>,
  done: (error: ErrorNumber, value: Awaited<ReturnType<GroupApi[Method]>> | null) => void,
): void {
  broker.shell.callStore(`groups.${method}`, parameters as never, (answer) => {
    if ('error' in answer) done(groupErrorOf(answer.error, method), null);
    else done(ErrorCode.NONE, answer.value as Awaited<ReturnType<GroupApi[Method]>>);
  });
}

export interface NamedMember {
  readonly groupId: string;
  readonly memberId: string;
  /** Only for static members. */
  readonly groupInstanceId: string | null;
}

export type Told<Value> = (error: ErrorNumber, value: Value | null) => void;

/** A static member that was replaced gets FENCED_INSTANCE_ID. After any other error it would join again. */
export function askAsMember<Value>(
  broker: Broker,
  member: NamedMember,
  ask: (told: Told<Value>) => void,
  done: Told<Value>,
): void {
  ask((error, value) => {
    if (error !== ErrorCode.UNKNOWN_MEMBER_ID || member.groupInstanceId === null) done(error, value);
    else {
      findInstance(broker, member, (found) => {
        done(found === undefined ? error : ErrorCode.FENCED_INSTANCE_ID, null);
      });
    }
  });
}

function findInstance(
  broker: Broker,
  { groupId, groupInstanceId }: NamedMember,
  done: (found: GroupMemberDescription | undefined) => void,
): void {
  askGroups(broker, 'describe', [groupId], (_, group) => {
    done(group?.members.find(({ instanceId }) => instanceId === groupInstanceId));
  });
}

/** The key types for coordinators of groups and of transactions. The next one is for share groups. */
const GROUP_KEY = 0;
const TRANSACTION_KEY = 1;
const LAST_KNOWN_KEY = 2;

export function answerFindCoordinator({ broker, asked, answer, header }: Answered<typeof findCoordinator>): void {
  const keys = header.version >= 4 ? asked.coordinatorKeys : [asked.key];
  const coordinators = keys.map((key) => {
    const chosen = coordinatorOf(broker, key);
    if (chosen === undefined || (asked.keyType !== GROUP_KEY && asked.keyType !== TRANSACTION_KEY)) {
      const isKnown = asked.keyType >= GROUP_KEY && asked.keyType <= LAST_KNOWN_KEY;
      const errorCode = isKnown ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.INVALID_REQUEST;
      return { key, nodeId: -1, host: '', port: -1, errorCode };
    }
    return { key, nodeId: chosen.id, ...addressOf(chosen), errorCode: ErrorCode.NONE };
  });
  answer({ ...coordinators[0], coordinators });
}

/** Returns the coordinator of a group or a transactional id. Every broker can do this work, so any choice is right. */
function coordinatorOf(broker: Broker, key: string): Readonly<BrokerInfo> | undefined {
  const brokers = runningBrokers(broker);
  return brokers[hash(key) % Math.max(1, brokers.length)];
}

/** Clients join the lists of all brokers, so only one of them may list each group and each transaction. */
export function isListedBy(broker: Broker, key: string): boolean {
  return coordinatorOf(broker, key)?.id === broker.options.id;
}

function hash(text: string): number {
  let value = 0;
  for (let place = 0; place < text.length; place += 1) value = (Math.imul(value, 31) + text.charCodeAt(place)) >>> 0;
  return value;
}

export function answerSyncGroup({ broker, asked, answer }: Answered<typeof syncGroup>): void {
  const { groupId, memberId, generationId, protocolName, protocolType } = asked;
  const assignments = asked.assignments.map((each) => ({
    memberId: each.memberId,
    assignment: bytesToText(each.assignment),
  }));
  const request = { groupId, memberId, generation: generationId, ...(assignments.length === 0 ? {} : { assignments }) };
  const done = (errorCode: ErrorNumber, synced: { readonly assignment: string } | null): void => {
    const assignment = textToBytes(synced?.assignment ?? '');
    answer(synced === null ? { errorCode, assignment } : { errorCode, protocolName, protocolType, assignment });
  };
  const sync = (told: typeof done): void => {
    askGroups(broker, 'sync', [request, { timeoutMs: MAX_SYNC_WAIT_MS }], told);
  };
  askAsMember(broker, asked, sync, done);
}

export function answerHeartbeat({ broker, asked, answer }: Answered<typeof heartbeat>): void {
  const { groupId, memberId, generationId: generation } = asked;
  const beat = (told: Told<unknown>): void => {
    askGroups(broker, 'heartbeat', [{ groupId, memberId, generation }], told);
  };
  askAsMember(broker, asked, beat, (errorCode) => {
    answer({ errorCode });
  });
}

type Leaving = Pick<RequestOf<typeof leaveGroup>['members'][number], 'memberId' | 'groupInstanceId'>;

export function answerLeaveGroup({ broker, asked, answer, header }: Answered<typeof leaveGroup>): void {
  const { groupId } = asked;
  const leaving = header.version >= 3 ? asked.members : [{ memberId: asked.memberId, groupInstanceId: null }];
  const instances = new Map<string | null, string>();
  const leave = ({ memberId, groupInstanceId }: Leaving, left: (errorCode: ErrorNumber) => void): void => {
    const current = instances.get(groupInstanceId);
    const id = memberId === '' && groupInstanceId !== null ? current : memberId;
    if (id === undefined) {
      left(ErrorCode.UNKNOWN_MEMBER_ID);
      return;
    }
    askGroups(broker, 'leave', [{ groupId, memberId: id }], (error) => {
      const isReplaced = error === ErrorCode.UNKNOWN_MEMBER_ID && current !== undefined && current !== id;
      left(isReplaced ? ErrorCode.FENCED_INSTANCE_ID : error);
    });
  };
  const finish = (errors: readonly ErrorNumber[]): void => {
    const members = leaving.map(({ memberId, groupInstanceId }, place) => ({
      memberId,
      groupInstanceId,
      errorCode: errors[place] ?? ErrorCode.NONE,
    }));
    answer({ errorCode: header.version >= 3 ? ErrorCode.NONE : (errors[0] ?? ErrorCode.NONE), members });
  };
  if (leaving.every(({ groupInstanceId }) => groupInstanceId === null)) {
    askEach(leaving, leave, finish);
    return;
  }
  askGroups(broker, 'describe', [groupId], (_, group) => {
    for (const { instanceId, memberId } of group?.members ?? []) {
      if (instanceId !== undefined) instances.set(instanceId, memberId);
    }
    askEach(leaving, leave, finish);
  });
}

/** In the form that Kafka's tools print. */
const STATES: Readonly<Record<GroupState, string>> = {
  Empty: 'Empty',
  PreparingRebalance: 'PreparingRebalance',
  CompletingRebalance: 'CompletingRebalance',
  Stable: 'Stable',
  Reconciling: 'Reconciling',
};

export function answerListGroups({ broker, asked, answer }: Answered<typeof listGroups>): void {
  const [hasState, hasType] = [filterOf(asked.statesFilter), filterOf(asked.typesFilter)];
  askGroups(broker, 'list', [], (errorCode, found) => {
    const groups = (found ?? [])
      .filter(({ groupId }) => isListedBy(broker, groupId))
      .map(({ groupId, protocolType, state, type }) => ({
        groupId,
        protocolType,
        groupState: STATES[state],
        groupType: type ?? 'classic',
      }))
      .filter(({ groupState, groupType }) => hasState(groupState) && hasType(groupType));
    answer({ errorCode, groups });
  });
}

/** As in Kafka, upper and lower case are the same, and an empty filter lets everything pass. */
function filterOf(values: readonly string[]): (value: string) => boolean {
  const wanted = new Set(values.map((each) => each.toLowerCase()));
  return (value) => wanted.size === 0 || wanted.has(value.toLowerCase());
}

type DescribedGroup = ResponseOf<typeof describeGroups>['groups'][number];

/** Older clients treat a missing group as a dead one. */
const KNOWS_MISSING_GROUPS = 6;

export function answerDescribeGroups({ broker, asked, answer, header }: Answered<typeof describeGroups>): void {
  const ask = (groupId: string, described: (group: DescribedGroup) => void): void => {
    askGroups(broker, 'describe', [groupId], (errorCode, group) => {
      // ConsumerGroupDescribe describes the others.
      const found = group?.type === 'consumer' ? undefined : group;
      const isMissing = found === undefined && header.version >= KNOWS_MISSING_GROUPS;
      described(describe(groupId, isMissing ? ErrorCode.GROUP_ID_NOT_FOUND : errorCode, found));
    });
  };
  const authorizedOperations = allowedOn('group', asked.includeAuthorizedOperations);
  askEach([...new Set(asked.groups)], ask, (groups) => {
    answer({ groups: groups.map((group) => (group.errorCode ? group : { ...group, authorizedOperations })) });
  });
}

function describe(groupId: string, errorCode: ErrorNumber, found: GroupDescription | null | undefined): DescribedGroup {
  return {
    groupId,
    errorCode,
    groupState: found ? STATES[found.state] : 'Dead',
    protocolType: found?.protocolType ?? '',
    protocolData: found?.protocol ?? '',
    members: (found?.members ?? []).map(({ memberId, instanceId = null, metadata, assignment }) => ({
      memberId,
      groupInstanceId: instanceId,
      clientId: clientIdIn(memberId),
      clientHost: '',
      memberMetadata: textToBytes(metadata),
      memberAssignment: textToBytes(assignment),
    })),
  };
}

type DeletedGroup = ResponseOf<typeof deleteGroups>['results'][number];

export function answerDeleteGroups({ broker, asked, answer }: Answered<typeof deleteGroups>): void {
  const remove = (groupId: string, removed: (result: DeletedGroup) => void): void => {
    askGroups(broker, 'delete', [groupId], (errorCode) => {
      removed({ groupId, errorCode });
    });
  };
  askEach(asked.groupsNames, remove, (results) => {
    answer({ results });
  });
}
