/**
 * Writes messages with `acks=all`. Each call is an idempotent producer of its own, so a batch that is sent again after
 * a change of leaders is written once.
 */
import { must } from '../../base/errors/assert.ts';
import { initProducerId, produce } from '../protocol/schemas/records.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { NO_UUID } from '../protocol/fields.ts';
import { batchOf, type KeyedMessage } from '../protocol/records.ts';
import type { KafkaClient, TopicPartition } from './client.ts';

/** The batch size limit, well below Kafka's default `max.message.bytes` of 1,048,588. */
const MAX_BATCH_BYTES = 512 * 1024;
/** An upper bound for what a record adds to its key, value and headers. */
const RECORD_BYTES = 64;
const ALL_REPLICAS = -1;
const ACK_TIMEOUT_MS = 30_000;
/** A producer's sequence numbers wrap around after the largest int32. */
const SEQUENCE_NUMBERS = 2 ** 31;

/** Returns the offset of the first message. The others follow it. */
export type WriteBatch = (messages: readonly KeyedMessage[]) => Promise<number>;

/** Writes to the partition, one batch after another. */
export function createWriter(client: KafkaClient, topicPartition: TopicPartition, producer: Producer): WriteBatch {
  const write = createBatchWriter(client, topicPartition, producer);
  return (messages) => {
    const timestamp = must(messages[0], 'a message').timestamp ?? Date.now();
    return write(messages.length, (options) => batchOf(messages, { timestamp, ...options }));
  };
}

export type BatchMaker = (options: Producer & { readonly baseSequence: number }) => Uint8Array;

/** Returns the offset of the first message. `make` receives what identifies the batch. */
export type WriteMadeBatch = (count: number, make: BatchMaker) => Promise<number>;

/** Like `createWriter`, for batches that the caller encodes. */
export function createBatchWriter(
  client: KafkaClient,
  topicPartition: TopicPartition,
  producer: Producer,
): WriteMadeBatch {
  let baseSequence = 0;
  return async (count, make) => {
    const partitionData = [{ index: topicPartition.partition, records: make({ ...producer, baseSequence }) }];
    const topicData = [{ name: topicPartition.topic, topicId: NO_UUID, partitionData }];
    const request = { transactionalId: null, acks: ALL_REPLICAS, timeoutMs: ACK_TIMEOUT_MS, topicData };
    const { baseOffset } = await client.askLeader(topicPartition, async (leader) => {
      client.unrefusedWrites += 1;
      const response = (await client.ask(leader, produce, request)).responses[0]?.partitionResponses[0];
      if (response?.errorCode === ErrorCode.NOT_ENOUGH_REPLICAS) client.unrefusedWrites -= 1;
      return response;
    });
    baseSequence = (baseSequence + count) % SEQUENCE_NUMBERS;
    return baseOffset;
  };
}

export interface Producer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export async function createProducer(client: KafkaClient): Promise<Producer> {
  return client.askAny('a producer id', async () => {
    const request = { transactionalId: null, transactionTimeoutMs: ACK_TIMEOUT_MS };
    return client.ask(null, initProducerId, request);
  });
}

/** Splits messages into batches that a broker accepts. */
export function* inBatches<Each extends KeyedMessage>(messages: readonly Each[]): Generator<Each[], void, void> {
  let batch: Each[] = [];
  let bytes = 0;
  for (const message of messages) {
    const size = sizeOf(message);
    if (batch.length > 0 && bytes + size > MAX_BATCH_BYTES) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(message);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

function sizeOf({ key, value, headers = [] }: KeyedMessage): number {
  const fields = [key, value, ...headers.flat()];
  return fields.reduce((sum, field) => sum + (field === null ? 0 : Buffer.byteLength(field)), RECORD_BYTES);
}
