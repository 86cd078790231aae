/** Reads the fields that operations, queries and stored records of transactions have in common. */
import { has, NEWEST_RULES } from '../../base/versions/rules.ts';
import type { InputReader } from '../input-reader.ts';
import {
  MAX_PARTITIONS_PER_TOPIC,
  MAX_PARTITIONS_PER_TRANSACTION,
  MAX_PRODUCER_EPOCH,
  MAX_TRANSACTION_TIMEOUT_MS,
  MAX_TRANSACTIONAL_ID_LENGTH,
} from '../limits.ts';
import { readTopicName } from '../topic-operations.ts';
import type { ProducerEpoch, TransactionPartition } from './transaction.ts';

const TRANSACTIONAL_ID = new RegExp(`^[^\\0-\\x1f\\x7f-\\x9f]{1,${MAX_TRANSACTIONAL_ID_LENGTH}}$`, 'u');
/** Since rules version 11, the limits are those of Kafka's protocol. */
const MAX_STRING_LENGTH = 2 ** 15 - 1;
const MAX_INT32 = 2 ** 31 - 1;

export function readTransactionalId(input: InputReader, rules = NEWEST_RULES): string {
  if (has(rules, 'kafkaTransactionLimits')) {
    const isAllowed = ({ length }: string): boolean => length > 0 && length <= MAX_STRING_LENGTH;
    return input.text('transactionalId', `1 to ${MAX_STRING_LENGTH} characters`, isAllowed);
  }
  const wanted = `1 to ${MAX_TRANSACTIONAL_ID_LENGTH} characters, none of them a control character`;
  return input.text('transactionalId', wanted, (text) => TRANSACTIONAL_ID.test(text));
}

export function readProducerEpoch(input: InputReader): ProducerEpoch {
  return {
    producerId: input.integer('producerId', 0, Number.MAX_SAFE_INTEGER),
    producerEpoch: input.integer('producerEpoch', 0, MAX_PRODUCER_EPOCH),
  };
}

/**
 * The identity that a client names. Since rules version 11, one that no producer can have is refused like any other
 * wrong one.
 */
export function readClaim(input: InputReader, rules: number): ProducerEpoch {
  if (!has(rules, 'kafkaTransactionLimits')) return readProducerEpoch(input);
  return {
    producerId: input.integer('producerId', Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
    producerEpoch: input.integer('producerEpoch', -MAX_PRODUCER_EPOCH - 1, MAX_PRODUCER_EPOCH),
  };
}

export function readTimeout(input: InputReader, rules = NEWEST_RULES): number {
  return input.integer('timeoutMs', 1, has(rules, 'kafkaTransactionLimits') ? MAX_INT32 : MAX_TRANSACTION_TIMEOUT_MS);
}

export function readPartitions(input: InputReader): TransactionPartition[] {
  return input.readers('partitions', MAX_PARTITIONS_PER_TRANSACTION).map((each) => ({
    topic: readTopicName(each, 'topic'),
    partition: each.integer('partition', 0, MAX_PARTITIONS_PER_TOPIC - 1),
  }));
}
