/** Aborts the transaction of another producer. */
import { errorName } from '../protocol/error-codes.ts';
import { initProducerId } from '../protocol/schemas/records.ts';
import type { KafkaClient } from './client.ts';

const TRANSACTION_KEY = 1;

interface OpenTransaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly timeoutMs: number;
}

/**
 * Requests the producer's next epoch once. The coordinator then starts the abort, and responds with
 * CONCURRENT_TRANSACTIONS. Resolves with the name of the response's error code.
 */
export async function abortTransaction(client: KafkaClient, open: OpenTransaction): Promise<string> {
  const { transactionalId, producerId, producerEpoch, timeoutMs: transactionTimeoutMs } = open;
  try {
    const { nodeId } = await client.findCoordinator(transactionalId, TRANSACTION_KEY);
    const request = { transactionalId, producerId, producerEpoch, transactionTimeoutMs };
    return errorName((await client.ask(nodeId, initProducerId, request)).errorCode);
  } catch {
    return 'its coordinator does not respond';
  }
}
