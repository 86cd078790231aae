/** The APIs with which share groups read and acknowledge messages (KIP-932), and those for their start offsets. */
import { api } from '../api.ts';
import {
  bool,
  bytesOrNull,
  int16,
  int32,
  int64,
  int8,
  list,
  listOrNull,
  numbers,
  optional,
  string,
  stringOrNull,
  structure,
  uuid,
} from '../fields.ts';

const throttleTimeMs = int32('0+', 0);
const outcome = { errorCode: int16('0+', 0), errorMessage: stringOrNull() };
const ofSession = { groupId: stringOrNull(), memberId: stringOrNull(), shareSessionEpoch: int32() };
const acknowledgementBatches = list({ firstOffset: int64(), lastOffset: int64(), acknowledgeTypes: numbers('int8') });
const topics = list({ topicId: uuid(), partitions: list({ partitionIndex: int32(), acknowledgementBatches }) });
const currentLeader = optional(structure({ leaderId: int32('0+', 0), leaderEpoch: int32('0+', 0) }));
const nodeEndpoints = optional(list({ nodeId: int32(), host: string(), port: int32(), rack: stringOrNull() }));

export const shareFetch = api(
  [78, 'ShareFetch'],
  { versions: '1-2', flexibleFrom: 0 },
  {
    ...ofSession,
    maxWaitMs: int32(),
    minBytes: int32(),
    maxBytes: int32('0+', 0x7fff_ffff),
    maxRecords: int32(),
    batchSize: int32(),
    shareAcquireMode: int8('2+', 0),
    isRenewAck: bool('2+', false),
    topics,
    forgottenTopicsData: list({ topicId: uuid(), partitions: numbers('int32') }),
  },
  {
    throttleTimeMs,
    ...outcome,
    acquisitionLockTimeoutMs: int32('0+', 0),
    responses: list({
      topicId: uuid(),
      partitions: list({
        partitionIndex: int32(),
        ...outcome,
        acknowledgeErrorCode: int16('0+', 0),
        acknowledgeErrorMessage: stringOrNull(),
        currentLeader,
        records: bytesOrNull(),
        acquiredRecords: optional(list({ firstOffset: int64(), lastOffset: int64(), deliveryCount: int16() })),
      }),
    }),
    nodeEndpoints,
  },
);

export const shareAcknowledge = api(
  [79, 'ShareAcknowledge'],
  { versions: '1-2', flexibleFrom: 0 },
  { ...ofSession, isRenewAck: bool('2+', false), topics },
  {
    throttleTimeMs,
    ...outcome,
    acquisitionLockTimeoutMs: int32('2+', 0),
    responses: list({ topicId: uuid(), partitions: list({ partitionIndex: int32(), ...outcome, currentLeader }) }),
    nodeEndpoints,
  },
);

export const describeShareGroupOffsets = api(
  [90, 'DescribeShareGroupOffsets'],
  { versions: '0-1', flexibleFrom: 0 },
  { groups: list({ groupId: string(), topics: listOrNull({ topicName: string(), partitions: numbers('int32') }) }) },
  {
    throttleTimeMs,
    groups: list({
      groupId: string(),
      topics: list({
        topicName: string(),
        topicId: uuid(),
        partitions: list({
          partitionIndex: int32(),
          startOffset: int64(),
          leaderEpoch: int32(),
          lag: int64('1+', -1),
          ...outcome,
        }),
      }),
      ...outcome,
    }),
  },
);

export const alterShareGroupOffsets = api(
  [91, 'AlterShareGroupOffsets'],
  { versions: '0-0', flexibleFrom: 0 },
  {
    groupId: string(),
    topics: list({ topicName: string(), partitions: list({ partitionIndex: int32(), startOffset: int64() }) }),
  },
  {
    throttleTimeMs,
    ...outcome,
    responses: list({
      topicName: string(),
      topicId: uuid(),
      partitions: list({ partitionIndex: int32(), ...outcome }),
    }),
  },
);

export const deleteShareGroupOffsets = api(
  [92, 'DeleteShareGroupOffsets'],
  { versions: '0-0', flexibleFrom: 0 },
  { groupId: string(), topics: list({ topicName: string() }) },
  { throttleTimeMs, ...outcome, responses: list({ topicName: string(), topicId: uuid(), ...outcome }) },
);
