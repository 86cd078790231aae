/** APIs for transactions. */
import { api } from '../api.ts';
import { bool, int16, int32, int64, list, numbers, optional, string, stringOrNull, strings, uuid } from '../fields.ts';

const producer = { transactionalId: string(), producerId: int64(), producerEpoch: int16() };

const addedTopic = { name: string(), partitions: numbers('int32') };
const topicResult = {
  name: string(),
  resultsByPartition: list({ partitionIndex: int32(), partitionErrorCode: int16() }),
};

/** From version 4 on it takes several transactions, and is meant for brokers. */
export const addPartitionsToTxn = api(
  [24, 'AddPartitionsToTxn'],
  { versions: '0-5', flexibleFrom: 3 },
  {
    transactions: optional(list({ ...producer, verifyOnly: bool(), topics: list(addedTopic) }, '4+')),
    transactionalId: string('0-3'),
    producerId: int64('0-3'),
    producerEpoch: int16('0-3'),
    topics: list(addedTopic, '0-3'),
  },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16('4+', 0),
    resultsByTransaction: optional(list({ transactionalId: string(), topicResults: list(topicResult) }, '4+')),
    results: list(topicResult, '0-3'),
  },
);

export const addOffsetsToTxn = api(
  [25, 'AddOffsetsToTxn'],
  { versions: '0-4', flexibleFrom: 3 },
  { ...producer, groupId: string() },
  { throttleTimeMs: int32('0+', 0), errorCode: int16() },
);

export const endTxn = api(
  [26, 'EndTxn'],
  { versions: '0-5', flexibleFrom: 3 },
  { ...producer, committed: bool() },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16(),
    producerId: int64('5+', -1),
    producerEpoch: int16('5+', -1),
  },
);

export const txnOffsetCommit = api(
  [28, 'TxnOffsetCommit'],
  { versions: '0-6', flexibleFrom: 3 },
  {
    transactionalId: string(),
    groupId: string(),
    producerId: int64(),
    producerEpoch: int16(),
    generationId: int32('3+', -1),
    memberId: string('3+', ''),
    groupInstanceId: stringOrNull('3+'),
    topics: list({
      name: string('0-5'),
      topicId: uuid('6+'),
      partitions: list({
        partitionIndex: int32(),
        committedOffset: int64(),
        committedLeaderEpoch: int32('2+', -1),
        committedMetadata: stringOrNull(),
      }),
    }),
  },
  {
    throttleTimeMs: int32('0+', 0),
    topics: list({
      name: string('0-5'),
      topicId: uuid('6+'),
      partitions: list({ partitionIndex: int32(), errorCode: int16() }),
    }),
  },
);

/** The state that a partition keeps for each producer with sequence numbers. */
export const describeProducers = api(
  [61, 'DescribeProducers'],
  { versions: '0-0', flexibleFrom: 0 },
  { topics: list({ name: string(), partitionIndexes: numbers('int32') }) },
  {
    throttleTimeMs: int32('0+', 0),
    topics: list({
      name: string(),
      partitions: list({
        partitionIndex: int32(),
        errorCode: int16(),
        errorMessage: stringOrNull(),
        activeProducers: list({
          producerId: int64(),
          producerEpoch: int32(),
          lastSequence: int32('0+', -1),
          lastTimestamp: int64('0+', -1),
          coordinatorEpoch: int32(),
          currentTxnStartOffset: int64('0+', -1),
        }),
      }),
    }),
  },
);

export const describeTransactions = api(
  [65, 'DescribeTransactions'],
  { versions: '0-0', flexibleFrom: 0 },
  { transactionalIds: strings() },
  {
    throttleTimeMs: int32('0+', 0),
    transactionStates: list({
      errorCode: int16(),
      transactionalId: string(),
      transactionState: string(),
      transactionTimeoutMs: int32(),
      transactionStartTimeMs: int64(),
      producerId: int64(),
      producerEpoch: int16(),
      topics: list({ topic: string(), partitions: numbers('int32') }),
    }),
  },
);

export const listTransactions = api(
  [66, 'ListTransactions'],
  { versions: '0-2', flexibleFrom: 0 },
  {
    stateFilters: strings(),
    producerIdFilters: numbers('int64'),
    durationFilter: int64('1+', -1),
    transactionalIdPattern: stringOrNull('2+'),
  },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16(),
    unknownStateFilters: strings(),
    transactionStates: list({ transactionalId: string(), producerId: int64(), transactionState: string() }),
  },
);
