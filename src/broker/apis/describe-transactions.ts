/** DescribeTransactions: the state, the producer and the partitions of transactions. */
import type { ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { describeTransactions } from '../../kafka/protocol/schemas/transactions.js';
import type { DescribedTransaction } from '../../metadata/transactions/queries.js';
import { Operation } from '../security/access-rules.js';
import type { Access } from '../security/access.js';
import { defineHandler } from './shared/handler.js';
import { groupBy } from './shared/repeated-entries.js';
import { coordinatorErrorOf, OFFSETS_TOPIC, readTransactions } from './shared/transactions.js';

type TransactionResponse = ResponseOf<typeof describeTransactions>['transactionStates'][number];

/** Kafka's default of `offsets.topic.num.partitions`. */
const OFFSETS_PARTITIONS = 50;
/** A longer list gets one entry for each id, since a transaction may have many partitions. */
const MAX_REPEATING_IDS = 10;

const NO_TRANSACTION = {
  transactionState: '',
  transactionTimeoutMs: 0,
  transactionStartTimeMs: 0,
  producerId: 0,
  producerEpoch: 0,
  topics: [],
};

export const describeTransactionsHandler = defineHandler({
  api: describeTransactions,
  authorize: (_, access) => ({ transactionalIds: (id) => access.transactionalId(Operation.Describe, id) }),
  errorResponse: ({ transactionalIds }, errorCode) => ({
    transactionStates: transactionalIds.map((transactionalId) => ({ errorCode, transactionalId })),
  }),
  handle(exchange) {
    const { broker, access, request, respond } = exchange;
    const { transactionalIds: ids } = request;
    readTransactions(broker, (error, found) => {
      const byId = new Map(found.map((each) => [each.transactionalId, each]));
      const transactionStates = (ids.length > MAX_REPEATING_IDS ? [...new Set(ids)] : ids).map((transactionalId) => {
        const transaction = byId.get(transactionalId);
        const refusal = coordinatorErrorOf(exchange, transactionalId) || error;
        if (refusal === ErrorCode.NONE && transaction !== undefined) return describe(transaction, access);
        return { ...NO_TRANSACTION, errorCode: refusal || ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, transactionalId };
      });
      respond({ transactionStates });
    });
  },
});

/** Kafka lists a group as the partition that has its offsets, which follows from Java's hash of its id. */
function partitionOfGroup(groupId: string): number {
  let hash = 0;
  for (let index = 0; index < groupId.length; index += 1) hash = (Math.imul(hash, 31) + groupId.charCodeAt(index)) | 0;
  return Math.abs(hash) % OFFSETS_PARTITIONS;
}

function describe(transaction: DescribedTransaction, access: Access): TransactionResponse {
  const { transactionalId, state, timeoutMs, startedAt, producerId, producerEpoch, partitions } = transaction;
  const ofGroups = new Set(transaction.offsets.map(({ groupId }) => partitionOfGroup(groupId)));
  const all = [...partitions, ...Array.from(ofGroups, (partition) => ({ topic: OFFSETS_TOPIC, partition }))];
  const byTopic = [...groupBy(all, ({ topic }) => topic)].filter(([topic]) => access.mayDescribe('Topic', topic));
  return {
    errorCode: ErrorCode.NONE,
    transactionalId,
    transactionState: state,
    transactionTimeoutMs: timeoutMs,
    transactionStartTimeMs: state === 'Empty' ? -1 : startedAt,
    producerId,
    producerEpoch,
    topics: byTopic.map(([topic, own]) => ({ topic, partitions: own.map(({ partition }) => partition) })),
  };
}
