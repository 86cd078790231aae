/** InitProducerId: assigns a producer id to each idempotent producer. */
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { initProducerId } from '../../protocol/schemas/records.ts';
import { brokerSetting } from '../settings/catalog.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, type Exchange } from './shared/handler.ts';
import { afterEnding, coordinatorErrorOf, fencedErrorOf, proposeToTransaction } from './shared/transactions.ts';

export const initProducerIdHandler = defineHandler({
  api: initProducerId,
  authorize: ({ transactionalId }, access) =>
    transactionalId === null ? access.produceAnything() : access.transactionalId(Operation.Write, transactionalId),
  errorResponse: (_, errorCode) => ({ errorCode, producerId: -1, producerEpoch: -1 }),
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const none = { producerId: -1, producerEpoch: -1 };
    const isHalf = (request.producerId === -1) !== (request.producerEpoch === -1);
    if (isHalf) {
      respond({ ...none, errorCode: ErrorCode.INVALID_REQUEST });
      return;
    }
    if (request.transactionalId !== null) {
      initTransactions(exchange, request.transactionalId, broker.options.eager === true && !broker.options.strict);
      return;
    }
    const producerId = broker.takeProducerId();
    if (producerId === null) respond({ ...none, errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
    else respond({ errorCode: ErrorCode.NONE, producerId, producerEpoch: 0 });
  },
});

/**
 * Initializes a transactional producer: fences its earlier instances and aborts their open transaction. `repeats`: the
 * broker waits for the abort and retries the request, as the client would after its backoff.
 */
function initTransactions(exchange: Exchange<typeof initProducerId>, transactionalId: string, repeats: boolean): void {
  const { broker, request, respond } = exchange;
  const { transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = request;
  const refuse = (errorCode: ErrorNumber): void => respond({ errorCode, producerId: -1, producerEpoch: -1 });
  const isTimeoutAllowed = timeoutMs > 0 && timeoutMs <= brokerSetting(broker.options, 'transaction.max.timeout.ms');
  const refusal =
    isTimeoutAllowed || transactionalId === ''
      ? coordinatorErrorOf(exchange, transactionalId)
      : ErrorCode.INVALID_TRANSACTION_TIMEOUT;
  const unusedProducerId = broker.takeProducerId();
  if (refusal !== ErrorCode.NONE || unusedProducerId === null) {
    refuse(refusal || ErrorCode.COORDINATOR_NOT_AVAILABLE);
    return;
  }
  const current = producerId === -1 ? {} : { current: { producerId, producerEpoch } };
  const describe = (): string =>
    `asked for the next epoch of ${transactionalId} after it was fenced; Apache Kafka aborts the transaction of its successor`;
  const data = { transactionalId, timeoutMs, unusedProducerId, ...current, abortsAny: broker.options.strict };
  proposeToTransaction(exchange, { type: 'init_producer', data }, (errorCode, next) => {
    if (errorCode === ErrorCode.INVALID_TXN_STATE) {
      if (!broker.options.strict) refusesLikeKafka(exchange, 'fenced-producer-aborts', describe);
      refuse(fencedErrorOf(exchange));
    } else if (next === null) refuse(errorCode);
    else if ('producerId' in next) respond({ errorCode, ...next });
    else if (repeats) afterEnding(broker, transactionalId, () => initTransactions(exchange, transactionalId, false));
    else {
      broker.transactionEnds.take(transactionalId);
      refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
    }
  });
}
