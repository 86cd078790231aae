/** Calls to the consumer groups in the metadata, with Kafka's error codes. */
import type { ErrorValue } from '../../../../base/errors/errors.ts';
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import type { Assignment } from '../../../../metadata/groups/assignors.ts';
import type { GroupListing } from '../../../../metadata/groups/queries.ts';
import type { GroupValue } from '../../../../metadata/store/broker-calls.ts';
import type { GroupApi } from '../../../../metadata/store/group-calls.ts';
import type { Broker } from '../../broker.ts';
import { refusesLikeKafka } from '../../findings/findings.ts';
import { isWrongCoordinator } from './brokers.ts';
import type { RequestContext } from './handler.ts';

const ERRORS: Readonly<Partial<Record<ErrorValue['code'], ErrorNumber>>> = {
  UnknownMember: ErrorCode.UNKNOWN_MEMBER_ID,
  IllegalGeneration: ErrorCode.ILLEGAL_GENERATION,
  RebalanceInProgress: ErrorCode.REBALANCE_IN_PROGRESS,
  GroupNotFound: ErrorCode.GROUP_ID_NOT_FOUND,
  GroupNotEmpty: ErrorCode.NON_EMPTY_GROUP,
  Overloaded: ErrorCode.GROUP_MAX_SIZE_REACHED,
  TopicNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  PartitionNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  StaleMemberEpoch: ErrorCode.STALE_MEMBER_EPOCH,
  MemberExists: ErrorCode.UNRELEASED_INSTANCE_ID,
  UnsupportedVersion: ErrorCode.UNSUPPORTED_VERSION,
  // Kafka also cannot store a group larger than about 1 MB. This error code stops a client from retrying forever.
  TooLarge: ErrorCode.UNKNOWN_SERVER_ERROR,
};

export function groupErrorOf({ code, details }: ErrorValue, method: keyof GroupApi): ErrorNumber {
  if (code === 'InvalidArgument') return errorOfArgument(details, method);
  if (code === 'GroupNotFound' && method === 'join') return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
  if (code === 'StaleMemberEpoch' && method.endsWith('Heartbeat')) return ErrorCode.FENCED_MEMBER_EPOCH;
  return ERRORS[code] ?? ErrorCode.COORDINATOR_NOT_AVAILABLE;
}

function errorOfArgument(details: ErrorValue['details'], method: keyof GroupApi): ErrorNumber {
  if (method === 'streamsHeartbeat')
    return details?.['isTopology'] === true ? ErrorCode.STREAMS_INVALID_TOPOLOGY : ErrorCode.INVALID_REQUEST;
  // All other arguments have been checked before.
  const isOfId = method !== 'join' && details?.['rule'] === undefined;
  return isOfId ? ErrorCode.INVALID_GROUP_ID : ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
}

/** `value`: the result of that method of `store.groups`. Null after an error. */
export function callGroups<Method extends keyof GroupApi>(
  broker: Broker,
  method: Method,
  parameters: Parameters<GroupApi[Method]>,
  done: Callback<GroupValue<Method>>,
): void {
  broker.shell.callGroups(method, parameters, (result) => {
    if ('error' in result) done(groupErrorOf(result.error, method), null, result.error);
    else done(ErrorCode.NONE, result.value);
  });
}

/**
 * Like `callGroups`, for a request with `claims` that the coordinator verifies. Without `strict`, a wrong claim only
 * causes a finding.
 */
export function callWithClaims<
  Method extends 'join' | 'sync' | 'heartbeat' | 'commitOffsets' | 'consumerHeartbeat' | 'streamsHeartbeat',
>(
  exchange: RequestContext,
  method: Method,
  parameters: Parameters<GroupApi[Method]>,
  done: Callback<GroupValue<Method>>,
): void {
  callGroups(exchange.broker, method, parameters, (errorCode, value, error) => {
    const rule = error?.details?.['rule'];
    const describe = (): string =>
      `sent a request about group ${parameters[0].groupId} that Kafka refuses: ${error?.message ?? ''}`;
    if (typeof rule !== 'string' || refusesLikeKafka(exchange, rule, describe)) done(errorCode, value, error);
    else callGroups(exchange.broker, method, [{ ...parameters[0], claims: {} }, parameters[1]] as never, done);
  });
}

export function instanceOf({ groupInstanceId }: Pick<NamedMember, 'groupInstanceId'>): { instanceId?: string } {
  return groupInstanceId === null ? {} : { instanceId: groupInstanceId };
}

/** The checks before a request about the members of a classic group. Undefined: it passes. */
export function refuseGroup(exchange: RequestContext, groupId: string): ErrorNumber | undefined {
  if (groupId === '') return ErrorCode.INVALID_GROUP_ID;
  return isWrongCoordinator(exchange, 'group', groupId) ? ErrorCode.NOT_COORDINATOR : undefined;
}

export interface NamedMember {
  readonly groupId: string;
  readonly memberId: string;
  /** Only for static members. */
  readonly groupInstanceId: string | null;
}

export type Callback<Value> = (errorCode: ErrorNumber, value: Value | null, error?: ErrorValue) => void;

/**
 * Calls the group as a member. A replaced static member gets FENCED_INSTANCE_ID, since it would rejoin after any other
 * error. `isCommit`: Kafka ignores the instance id of a commit to a consumer protocol group.
 */
export function callAsMember<Value>(
  broker: Broker,
  { groupId, memberId, groupInstanceId, isCommit = false }: NamedMember & { readonly isCommit?: boolean },
  call: (callback: Callback<Value>) => void,
  done: Callback<Value>,
): void {
  call((errorCode, value, error) => {
    if (errorCode !== ErrorCode.UNKNOWN_MEMBER_ID || groupInstanceId === null) {
      done(errorCode, value, error);
      return;
    }
    callGroups(broker, 'describe', [groupId], (_, group) => {
      const members = isCommit && group?.type !== undefined ? [] : (group?.members ?? []);
      const isFenced = members.some((each) => each.instanceId === groupInstanceId && each.memberId !== memberId);
      done(isFenced ? ErrorCode.FENCED_INSTANCE_ID : errorCode, null, error);
    });
  });
}

/** Kafka's name for the state. */
export function stateOf({ type, state, assignmentEpoch }: GroupListing): string {
  return assignmentEpoch === undefined || type === 'share' || state === 'NotReady' ? state : 'Assigning';
}

/** Merges the assignments, and omits deleted topics. */
export function namedAssignment(
  broker: Broker,
  ...assignments: readonly Assignment[]
): { topicPartitions: { topicId: string; topicName: string; partitions: number[] }[] } {
  const topicPartitions = [...new Set(assignments.flatMap((each) => Object.keys(each)))].flatMap((topicId) => {
    const topicName = broker.findTopicById(topicId)?.info.name;
    const partitions = assignments.flatMap((each) => each[topicId] ?? []);
    return topicName === undefined ? [] : [{ topicId, topicName, partitions }];
  });
  return { topicPartitions };
}

/** Adds the operations that the client may perform on each described group, if it has asked for them. */
export function withOperations<Group extends { readonly groupId: string; readonly errorCode?: number | undefined }>(
  { access, request }: RequestContext & { readonly request: { readonly includeAuthorizedOperations: boolean } },
  groups: readonly Group[],
): { groups: Group[] } {
  const operationsOf = ({ errorCode, groupId }: Group): number =>
    access.operations(request.includeAuthorizedOperations && !errorCode, 'Group', groupId);
  return { groups: groups.map((group) => ({ ...group, authorizedOperations: operationsOf(group) })) };
}
