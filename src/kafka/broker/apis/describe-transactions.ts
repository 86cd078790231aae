/** DescribeTransactions: the state, the producer and the partitions of transactions. */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeTransactions } from '../../protocol/schemas/transactions.ts';
import type { DescribedTransaction } from '../../../metadata/transactions/queries.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, type RequestContext } from './shared/handler.ts';
import { coordinatorErrorOf, readTransactions } from './shared/transactions.ts';
import { OFFSETS_TOPIC, partitionOfGroup } from '../../../metadata/offsets-topic/state.ts';

type TransactionResponse = ResponseOf<typeof describeTransactions>['transactionStates'][number];

/** Requests with more ids than this are deduplicated, since a transaction may have many partitions. */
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
    const { broker, request, respond } = exchange;
    const { transactionalIds: ids } = request;
    readTransactions(broker, (error, found) => {
      const byId = new Map(found.map((each) => [each.transactionalId, each]));
      const transactionStates = (ids.length > MAX_REPEATING_IDS ? [...new Set(ids)] : ids).map((transactionalId) => {
        const transaction = byId.get(transactionalId);
        const refusal = coordinatorErrorOf(exchange, transactionalId) || error;
        if (refusal === ErrorCode.NONE && transaction !== undefined) return describe(transaction, exchange);
        return { ...NO_TRANSACTION, errorCode: refusal || ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, transactionalId };
      });
      respond({ transactionStates });
    });
  },
});

/** Kafka lists a group in a transaction as the `__consumer_offsets` partition that stores its offsets. */
function describe(transaction: DescribedTransaction, { access, broker }: RequestContext): TransactionResponse {
  const { transactionalId, state, timeoutMs, startedAt, producerId, producerEpoch } = transaction;
  const partitions = broker.transactionEnds.pendingPartitions(transaction);
  const ofGroups = new Set(
    transaction.offsets.map(({ groupId }) => partitionOfGroup(groupId, broker.offsetsTopic.partitions)),
  );
  const all = [...partitions, ...Array.from(ofGroups, (partition) => ({ topic: OFFSETS_TOPIC, partition }))];
  const byTopic = [...Map.groupBy(all, ({ topic }) => topic)].filter(([topic]) => access.mayDescribe('Topic', topic));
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
