/** APIs for messages: writing, reading, deleting, and finding offsets by time or epoch. */
import { api } from '../api.ts';
import {
  bytesOrNull,
  int16,
  int32,
  int64,
  int8,
  list,
  listOrNull,
  numbers,
  optional,
  tagged,
  taggedStructure,
  string,
  stringOrNull,
  uuid,
} from '../fields.ts';

const leader = { leaderId: int32(), leaderEpoch: int32() };
/** The new leader's address, so that a client needs no Metadata request (KIP-951). */
const endpoint = { nodeId: int32(), host: string(), port: int32(), rack: stringOrNull() };

export const produce = api(
  [0, 'Produce'],
  { versions: '0-13', flexibleFrom: 9 },
  {
    transactionalId: stringOrNull('3+'),
    acks: int16(),
    timeoutMs: int32(),
    topicData: list({
      name: string('0-12'),
      topicId: uuid('13+'),
      partitionData: list({ index: int32(), records: bytesOrNull() }),
    }),
  },
  {
    responses: list({
      name: string('0-12'),
      topicId: uuid('13+'),
      partitionResponses: list({
        index: int32(),
        errorCode: int16(),
        baseOffset: int64(),
        logAppendTimeMs: int64('2+', -1),
        logStartOffset: int64('5+', -1),
        recordErrors: optional(list({ batchIndex: int32(), batchIndexErrorMessage: stringOrNull() }, '8+')),
        errorMessage: stringOrNull('8+'),
        currentLeader: taggedStructure(0, leader, '10+'),
      }),
    }),
    throttleTimeMs: int32('1+', 0),
    nodeEndpoints: tagged(0, list(endpoint, '10+')),
  },
);

export const fetch = api(
  [1, 'Fetch'],
  { versions: '0-18', flexibleFrom: 12 },
  {
    clusterId: tagged(0, stringOrNull('12+')),
    replicaId: int32('0-14', -1),
    replicaState: taggedStructure(1, { replicaId: int32(), replicaEpoch: int64() }, '15+'),
    maxWaitMs: int32(),
    minBytes: int32(),
    maxBytes: int32('3+', 0x7fff_ffff),
    isolationLevel: int8('4+', 0),
    sessionId: int32('7+', 0),
    sessionEpoch: int32('7+', -1),
    topics: list({
      topic: string('0-12'),
      topicId: uuid('13+'),
      partitions: list({
        partition: int32(),
        currentLeaderEpoch: int32('9+', -1),
        fetchOffset: int64(),
        lastFetchedEpoch: int32('12+', -1),
        logStartOffset: int64('5+', -1),
        partitionMaxBytes: int32(),
        replicaDirectoryId: tagged(0, uuid('17+')),
        highWatermark: tagged(1, int64('18+', Number.MAX_SAFE_INTEGER)),
      }),
    }),
    forgottenTopicsData: list({ topic: string('7-12'), topicId: uuid('13+'), partitions: numbers('int32') }, '7+'),
    rackId: string('11+', ''),
  },
  {
    throttleTimeMs: int32('1+', 0),
    errorCode: int16('7+', 0),
    sessionId: int32('7+', 0),
    responses: list({
      topic: string('0-12'),
      topicId: uuid('13+'),
      partitions: list({
        partitionIndex: int32(),
        errorCode: int16(),
        highWatermark: int64(),
        lastStableOffset: int64('4+', -1),
        logStartOffset: int64('5+', -1),
        divergingEpoch: taggedStructure(0, { epoch: int32(), endOffset: int64() }, '12+'),
        currentLeader: taggedStructure(1, leader, '12+'),
        snapshotId: taggedStructure(2, { endOffset: int64(), epoch: int32() }, '12+'),
        abortedTransactions: listOrNull({ producerId: int64(), firstOffset: int64() }, '4+'),
        preferredReadReplica: int32('11+', -1),
        records: bytesOrNull(),
      }),
    }),
    nodeEndpoints: tagged(0, list(endpoint, '16+')),
  },
);

export const listOffsets = api(
  [2, 'ListOffsets'],
  { versions: '0-11', flexibleFrom: 6 },
  {
    replicaId: int32(),
    isolationLevel: int8('2+', 0),
    topics: list({
      name: string(),
      partitions: list({
        partitionIndex: int32(),
        currentLeaderEpoch: int32('4+', -1),
        timestamp: int64(),
        maxNumOffsets: int32('0', 1),
      }),
    }),
    timeoutMs: int32('10+', 0),
  },
  {
    throttleTimeMs: int32('2+', 0),
    topics: list({
      name: string(),
      partitions: list({
        partitionIndex: int32(),
        errorCode: int16(),
        oldStyleOffsets: optional(numbers('int64', '0')),
        timestamp: int64('1+', -1),
        offset: int64('1+', -1),
        leaderEpoch: int32('4+', -1),
      }),
    }),
  },
);

export const deleteRecords = api(
  [21, 'DeleteRecords'],
  { versions: '0-2', flexibleFrom: 2 },
  {
    topics: list({ name: string(), partitions: list({ partitionIndex: int32(), offset: int64() }) }),
    timeoutMs: int32(),
  },
  {
    throttleTimeMs: int32('0+', 0),
    topics: list({
      name: string(),
      partitions: list({ partitionIndex: int32(), lowWatermark: int64(), errorCode: int16() }),
    }),
  },
);

export const initProducerId = api(
  [22, 'InitProducerId'],
  { versions: '0-5', flexibleFrom: 2 },
  {
    transactionalId: stringOrNull(),
    transactionTimeoutMs: int32(),
    producerId: int64('3+', -1),
    producerEpoch: int16('3+', -1),
  },
  { throttleTimeMs: int32('0+', 0), errorCode: int16(), producerId: int64(), producerEpoch: int16() },
);

export const offsetForLeaderEpoch = api(
  [23, 'OffsetForLeaderEpoch'],
  { versions: '0-4', flexibleFrom: 4 },
  {
    replicaId: int32('3+', -2),
    topics: list({
      topic: string(),
      partitions: list({ partition: int32(), currentLeaderEpoch: int32('2+', -1), leaderEpoch: int32() }),
    }),
  },
  {
    throttleTimeMs: int32('2+', 0),
    topics: list({
      topic: string(),
      partitions: list({ errorCode: int16(), partition: int32(), leaderEpoch: int32('1+', -1), endOffset: int64() }),
    }),
  },
);
