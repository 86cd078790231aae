/** InitProducerId: gives each idempotent producer its own number. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { initProducerId } from '../../kafka/protocol/schemas/records.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import type { Exchange } from './exchange.js';
import { answerInitTransactions } from './transactions.js';

export function answerInitProducerId(
  exchange: Exchange<RequestOf<typeof initProducerId>, ResponseOf<typeof initProducerId>>,
): void {
  const { broker, asked, answer } = exchange;
  const none = { producerId: -1, producerEpoch: -1 };
  const isHalf = (asked.producerId === -1) !== (asked.producerEpoch === -1);
  if (isHalf) {
    answer({ ...none, errorCode: ErrorCode.INVALID_REQUEST });
    return;
  }
  if (asked.transactionalId !== null) {
    answerInitTransactions(exchange);
    return;
  }
  const producerId = broker.takeProducerId();
  if (producerId === null) answer({ ...none, errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
  else answer({ errorCode: ErrorCode.NONE, producerId, producerEpoch: 0 });
}
