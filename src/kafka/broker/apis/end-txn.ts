/**
 * EndTxn: responds once the available partitions have the outcome, so that a consumer that reads afterwards sees it.
 * As in Kafka, it does not wait for the others.
 */
import type { DescribedTransaction } from '../../../metadata/transactions/queries.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { endTxn } from '../../protocol/schemas/transactions.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, topLevelError } from './shared/handler.ts';
import { coordinatorErrorOf, proposeToTransaction } from './shared/transactions.ts';

/** Since this version, the producer gets its next epoch with each transaction (KIP-890). */
const RAISES_EPOCHS = 5;
/** From the version `RAISES_EPOCHS` on, Kafka reports these only once the last transaction has all its markers. */
const WRONG_PRODUCER: readonly number[] = [ErrorCode.PRODUCER_FENCED, ErrorCode.INVALID_PRODUCER_ID_MAPPING];

export const endTxnHandler = defineHandler({
  api: endTxn,
  authorize: ({ transactionalId }, access) => access.transactionalId(Operation.Write, transactionalId),
  errorResponse: topLevelError,
  handle(exchange) {
    const { request, respond, broker, header, connection } = exchange;
    const { transactionalId, producerId, producerEpoch, committed: commits } = request;
    const refusal = coordinatorErrorOf(exchange, transactionalId);
    const unusedProducerId = broker.takeProducerId();
    if (refusal !== ErrorCode.NONE || unusedProducerId === null) {
      respond({ errorCode: refusal || ErrorCode.COORDINATOR_NOT_AVAILABLE });
      return;
    }
    const raisesEpoch = header.version >= RAISES_EPOCHS;
    const data = { transactionalId, producerId, producerEpoch, commits, raisesEpoch, unusedProducerId };
    // While markers are missing, Kafka tells the client to retry any further EndTxn.
    const stalledEpoch = broker.transactionEnds.stalledEpoch(transactionalId);
    const end = (named: { readonly number?: number }): void => {
      proposeToTransaction(exchange, { type: 'end_transaction', data: { ...data, ...named } }, (errorCode, ending) => {
        const isHidden = broker.options.strict && raisesEpoch && WRONG_PRODUCER.includes(errorCode);
        const isTooEarly = stalledEpoch !== undefined && (errorCode === ErrorCode.INVALID_TXN_STATE || isHidden);
        if (ending === null) respond({ errorCode: isTooEarly ? ErrorCode.CONCURRENT_TRANSACTIONS : errorCode });
        else if (broker.options.strict && ending.isOpen && ending.producerEpoch === stalledEpoch)
          respond({ errorCode: ErrorCode.CONCURRENT_TRANSACTIONS });
        else {
          const next = { producerId: ending.producerId, producerEpoch: ending.producerEpoch };
          broker.transactionEnds.finish(transactionalId, ending, () => respond({ errorCode, ...next }));
        }
      });
    };
    if (raisesEpoch) {
      end({});
      return;
    }
    // The epoch does not tell the transactions of an older client apart. A proposal may be applied after the client has
    // retried elsewhere and begun its next transaction, so it names the one that is open now.
    const wasClosed = connection?.isClosed;
    broker.shell.callStore('query', [{ type: 'get_transaction', transactionalId }], (result) => {
      // If the client has left during this read, the number may already be that of its next transaction.
      const hasLeft = connection?.isClosed !== wasClosed;
      if ('error' in result || hasLeft) respond({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
      else end({ number: (result.value.value as DescribedTransaction | undefined)?.number ?? 0 });
    });
  },
});
