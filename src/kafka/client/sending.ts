/** Sends messages to a topic as a producer would: by explicit partition, by key, or round-robin. */
import { crc32 } from 'node:zlib';
import type { KeyedMessage } from '../protocol/records.ts';
import { describeConfigs } from '../protocol/schemas/administration.ts';
import { KafkaError, type KafkaClient } from './client.ts';
import { createProducer, createWriter, inBatches, type WriteBatch } from './writing.ts';

export interface SentMessage extends KeyedMessage {
  readonly key: Uint8Array | null;
  /** Undefined: the partition is chosen by key, or round-robin. */
  readonly partition: number | undefined;
}

export interface Sending {
  readonly messages: readonly SentMessage[];
  readonly partitioner: Partitioner;
}

type PlacedMessage = SentMessage & { readonly partition: number };
type NumberedMessage = PlacedMessage & { readonly at: number };

/** `count`: the partitions of the topic. */
export function choosePartitions(topic: string, count: number, { messages, partitioner }: Sending): PlacedMessage[] {
  return messages.map((message, at) => {
    const partition = message.partition ?? partitionOfKey(message.key, count, partitioner) ?? at % count;
    if (partition < count) return { ...message, partition };
    throw new KafkaError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      `Partition ${partition} of topic "${topic}" does not exist. The partition count is ${count}.`,
    );
  });
}

/** Returns the partition and offset of each message. Messages of one partition keep their order. */
export async function sendMessages(
  client: KafkaClient,
  topic: string,
  messages: readonly PlacedMessage[],
): Promise<{ partition: number; offset: number }[]> {
  const producer = await createProducer(client);
  const places: { partition: number; offset: number }[] = [];
  const byPartition = new Map<number, NumberedMessage[]>();
  const timestamp = Date.now();
  for (const [at, message] of messages.entries()) {
    const others = byPartition.get(message.partition);
    if (others === undefined) byPartition.set(message.partition, [{ timestamp, ...message, at }]);
    else others.push({ timestamp, ...message, at });
  }
  const sendBatch = async (write: WriteBatch, batch: readonly NumberedMessage[]): Promise<void> => {
    try {
      const offset = await write(batch);
      for (const [position, { at, partition }] of batch.entries())
        places[at] = { partition, offset: offset + position };
    } catch (error) {
      // The topic may have a small `max.message.bytes`, which applies to whole batches.
      if (!isTooLarge(error)) throw error;
      if (batch.length === 1) throw await withSizeLimit(client, topic, error);
      const half = Math.ceil(batch.length / 2);
      await sendBatch(write, batch.slice(0, half));
      await sendBatch(write, batch.slice(half));
    }
  };
  const sendAll = async ([partition, own]: [number, NumberedMessage[]]): Promise<void> => {
    const write = createWriter(client, { topic, partition }, producer);
    for (const batch of inBatches(own)) await sendBatch(write, batch);
  };
  // No partition may still be written to when the caller learns of a failure.
  const failed = (await Promise.allSettled(Array.from(byPartition, sendAll))).find(
    (each) => each.status === 'rejected',
  );
  if (failed === undefined) return places;
  const reason: unknown = failed.reason;
  const written = Object.keys(places).length;
  if (!(reason instanceof KafkaError) || written === 0) throw reason;
  throw new KafkaError(
    reason.code,
    `Only ${written} of the ${messages.length} messages were written: ${reason.message}`,
  );
}

const TOPIC_RESOURCE = 2;

/** Kafka's response does not name the limit. The error stays as it is if the setting cannot be read. */
async function withSizeLimit(client: KafkaClient, topic: string, error: KafkaError): Promise<KafkaError> {
  const setting = error.code === 'MESSAGE_TOO_LARGE' ? 'max.message.bytes' : 'segment.bytes';
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: topic, configurationKeys: [setting] }];
  const response = await client.ask(null, describeConfigs, { resources }).catch(() => null);
  const limit = response?.results[0]?.configs[0]?.value ?? null;
  return limit === null ? error : new KafkaError(error.code, `${error.message}; the topic's ${setting} is ${limit}`);
}

function isTooLarge(error: unknown): error is KafkaError {
  return error instanceof KafkaError && ['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE'].includes(error.code);
}

/** The clients whose default is followed. The two choose different partitions for the same key. */
type Partitioner = 'java' | 'librdkafka';

const SEED = 0x9747b28c;
const FACTOR = 0x5bd1e995;
const ROTATION = 24;

/** As Kafka's producers choose, so that equal keys meet in one partition. Null: any partition will do. */
function partitionOfKey(key: Uint8Array | null, partitions: number, partitioner: Partitioner): number | null {
  if (key === null) return null;
  if (partitioner === 'java') return (murmur2(key) & 0x7fff_ffff) % partitions;
  return key.length === 0 ? null : crc32(key) % partitions;
}

/** The hash of 32 bits that Kafka uses for keys. */
function murmur2(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let hash = SEED ^ bytes.length;
  const whole = bytes.length - (bytes.length % 4);
  for (let at = 0; at < whole; at += 4) {
    let part = Math.imul(view.getInt32(at, true), FACTOR);
    part = Math.imul(part ^ (part >>> ROTATION), FACTOR);
    hash = Math.imul(hash, FACTOR) ^ part;
  }
  if (whole < bytes.length) {
    for (let at = bytes.length - 1; at >= whole; at -= 1) hash ^= view.getUint8(at) << (8 * (at - whole));
    hash = Math.imul(hash, FACTOR);
  }
  hash = Math.imul(hash ^ (hash >>> 13), FACTOR);
  return hash ^ (hash >>> 15);
}
