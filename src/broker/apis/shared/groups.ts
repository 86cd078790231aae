/** Calls to the consumer groups in the metadata, with Kafka's error codes. */
import type { ErrorValue } from '../../../errors.js';
import { ErrorCode, type ErrorNumber } from '../../../kafka/protocol/error-codes.js';
import type { GroupMemberDescription } from '../../../metadata/groups/queries.js';
import type { GroupApi } from '../../../store/group-calls.js';
import type { Broker } from '../../broker.js';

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
export function callGroups<Method extends keyof GroupApi>(
  broker: Broker,
  method: Method,
  parameters: Parameters<GroupApi[Method]>,
  done: (error: ErrorNumber, value: Awaited<ReturnType<GroupApi[Method]>> | null) => void,
): void {
  broker.shell.callStore(`groups.${method}`, parameters as never, (result) => {
    if ('error' in result) done(groupErrorOf(result.error, method), null);
    else done(ErrorCode.NONE, result.value as Awaited<ReturnType<GroupApi[Method]>>);
  });
}

export interface NamedMember {
  readonly groupId: string;
  readonly memberId: string;
  /** Only for static members. */
  readonly groupInstanceId: string | null;
}

export type Callback<Value> = (error: ErrorNumber, value: Value | null) => void;

/** A static member that was replaced gets FENCED_INSTANCE_ID. After any other error it would join again. */
export function callAsMember<Value>(
  broker: Broker,
  member: NamedMember,
  call: (callback: Callback<Value>) => void,
  done: Callback<Value>,
): void {
  call((error, value) => {
    if (error !== ErrorCode.UNKNOWN_MEMBER_ID || member.groupInstanceId === null) done(error, value);
    else {
      findInstance(broker, member, (found) => done(found === undefined ? error : ErrorCode.FENCED_INSTANCE_ID, null));
    }
  });
}

function findInstance(
  broker: Broker,
  { groupId, groupInstanceId }: NamedMember,
  done: (found: GroupMemberDescription | undefined) => void,
): void {
  callGroups(broker, 'describe', [groupId], (_, group) =>
    done(group?.members.find(({ instanceId }) => instanceId === groupInstanceId)),
  );
}
