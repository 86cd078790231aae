/**
 * The records that the store returns, and that a caller may pass back as an argument. A call then omits the fields that
 * it has no use for. In any other object the same fields are refused, since the caller expects an effect.
 */
import type { GroupDescription, GroupMemberDescription, JoinedGroup } from '../groups/queries.ts';
import type { BrowsedBroker } from '../queries/browse.ts';
import { BROKER_FIELDS, fieldsWith, PARTITION_FIELDS, TOPIC_FIELDS } from '../record-fields.ts';

export interface ReturnedRecord {
  /** An argument counts as this record if it has all of these fields. */
  readonly required: readonly string[];
  readonly fields: ReadonlySet<string>;
}

function record<Name extends string>(required: readonly Name[], others: readonly Name[]): ReturnedRecord {
  return { required, fields: new Set([...required, ...others]) };
}

/** Whether the argument is one of the records, and this field belongs to that record. */
export function isReturnedField(name: string, argument: object, records: readonly ReturnedRecord[]): boolean {
  return records.some(({ required, fields }) => fields.has(name) && required.every((each) => each in argument));
}

export const BROKER_RECORDS = [
  record(['registeredAt', 'lastHeartbeat'], [...Object.keys(BROKER_FIELDS), 'state', 'counts']),
  record(fieldsWith(BROKER_FIELDS, 'defining'), [...Object.keys(BROKER_FIELDS), 'state', 'counts']),
  record<keyof BrowsedBroker>(['id', 'addr', 'rack', 'status'], []),
];

export const TOPIC_RECORDS = [
  record(['createdAt', 'modifiedAt'], Object.keys(TOPIC_FIELDS)),
  // A topic that was read from a file.
  record(['line', 'config'], ['name', 'replicationFactor']),
];

export const PARTITION_RECORDS = [
  record(['createdAt', 'modifiedAt'], Object.keys(PARTITION_FIELDS)),
  // This includes a row of `browse`.
  record(fieldsWith(PARTITION_FIELDS, 'defining'), [...Object.keys(PARTITION_FIELDS), 'problems']),
  // A reassignment that was read from a file.
  record(['topic', 'partition', 'replicas'], []),
];

export const GROUP_RECORDS = [
  record<keyof GroupDescription>(
    ['state', 'protocolType'],
    ['groupId', 'generation', 'leader', 'protocol', 'members', 'type', 'subscribed', 'assignmentEpoch'],
  ),
  record<keyof JoinedGroup>(['leader', 'members'], ['memberId', 'generation', 'protocol', 'formerLeader']),
  record<keyof GroupMemberDescription>(
    ['sessionTimeoutMs', 'metadata', 'assignment'],
    ['memberId', 'instanceId', 'rebalanceTimeoutMs', 'lastAssignment', 'consumer', 'type', 'client'],
  ),
  record<keyof JoinedGroup['members'][number]>(['memberId', 'metadata'], ['instanceId']),
  // A member names itself with these three in all its calls.
  record(['groupId', 'memberId', 'generation'], []),
];
export const HEARTBEAT_RECORDS = [record(['memberId', 'memberEpoch', 'assignment'], [])];

const OFFSET_FIELDS = ['offset', 'metadata', 'leaderEpoch'];
export const OFFSET_RECORDS = [
  record(['metadata', 'committedAt'], OFFSET_FIELDS),
  record(['endOffset', 'lag'], OFFSET_FIELDS),
];
/** The offsets that a caller has committed also name the ones to delete. */
export const OFFSET_ARGUMENTS = [...OFFSET_RECORDS, record(['offset'], OFFSET_FIELDS)];
