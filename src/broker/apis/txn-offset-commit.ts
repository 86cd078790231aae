/** TxnOffsetCommit: stores offsets that take effect when the transaction commits. */
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import { txnOffsetCommit } from '../../kafka/protocol/schemas/transactions.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler, errorForEachPartition } from './shared/handler.js';
import { readCommit } from './shared/offset-commits.js';
import { proposeToTransaction } from './shared/transactions.js';

export const txnOffsetCommitHandler = defineHandler({
  api: txnOffsetCommit,
  partitions: ['topics', 'partitions', 'partitionIndex'],
  authorize: ({ transactionalId, groupId }, access) =>
    access.transactionalId(Operation.Write, transactionalId) ||
    access.group(Operation.Read, groupId) || { topics: ({ name }) => access.topic(Operation.Read, name) },
  errorResponse: errorForEachPartition,
  handle(exchange) {
    const { request, respond, broker } = exchange;
    const { transactionalId, producerId, producerEpoch, groupId, memberId, generationId: generation, topics } = request;
    const named = topics.map((topic) => ({ ...topic, topicId: NO_UUID }));
    const { offsets, resultsOf } = readCommit(broker, named);
    if (offsets.length === 0) {
      respond({ topics: resultsOf(ErrorCode.NONE, []) });
      return;
    }
    const data = { transactionalId, producerId, producerEpoch, groupId, memberId, generation, offsets };
    proposeToTransaction(exchange, { type: 'add_offsets_to_transaction', data }, (error, refused) => {
      // It may have begun the transaction.
      if (error === ErrorCode.NONE) broker.transactionEnds.watchOnce(transactionalId);
      respond({ topics: resultsOf(error, refused ?? []) });
    });
  },
});
