/** DescribeTransactions: the state, the producer and the partitions of transactions. */
import type { ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { describeTransactions } from '../../kafka/protocol/schemas/transactions.js';
import type { DescribedTransaction } from '../../metadata/transactions/queries.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler } from './shared/handler.js';
import { groupBy } from './shared/repeated-entries.js';
import { readTransactions } from './shared/transactions.js';

type TransactionResponse = ResponseOf<typeof describeTransactions>['transactionStates'][number];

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
  handle({ broker, request, respond }) {
    readTransactions(broker, (error, found) => {
      const byId = new Map(found.map((each) => [each.transactionalId, each]));
      const transactionStates = [...new Set(request.transactionalIds)].map((transactionalId) => {
        const transaction = byId.get(transactionalId);
        if (transaction !== undefined) return describe(transaction);
        const errorCode = error === ErrorCode.NONE ? ErrorCode.TRANSACTIONAL_ID_NOT_FOUND : error;
        return { ...NO_TRANSACTION, errorCode, transactionalId };
      });
      respond({ transactionStates });
    });
  },
});

function describe(transaction: DescribedTransaction): TransactionResponse {
  const { transactionalId, state, timeoutMs, startedAt, producerId, producerEpoch, partitions } = transaction;
  const byTopic = groupBy(partitions, ({ topic }) => topic);
  return {
    errorCode: ErrorCode.NONE,
    transactionalId,
    transactionState: state,
    transactionTimeoutMs: timeoutMs,
    transactionStartTimeMs: state === 'Ongoing' ? startedAt : -1,
    producerId,
    producerEpoch,
    topics: Array.from(byTopic, ([topic, own]) => ({ topic, partitions: own.map(({ partition }) => partition) })),
  };
}
