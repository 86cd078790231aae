/** Sends messages to a topic as a producer would: by partition, by key, or in turns. */
import type { KeyedMessage } from '../protocol/records.js';
import { KafkaError, type KafkaClient } from './client.js';
import { partitionOfKey } from './partitioner.js';
import { createProducer, createWriter, inBatches } from './writing.js';

export interface SentMessage extends KeyedMessage {
  readonly key: Uint8Array | null;
  /** Undefined: by its key, or in turns. */
  readonly partition: number | undefined;
}

/** `at`: the number of the message among those that are sent together. */
export function choosePartition({ partition, key }: SentMessage, at: number, count: number): number {
  return partition ?? (key === null ? at % count : partitionOfKey(key, count));
}

/** Returns the place of each message. Messages of one partition keep their order. */
export async function sendMessages(
  client: KafkaClient,
  topic: string,
  messages: readonly SentMessage[],
): Promise<{ partition: number; offset: number }[]> {
  const count = (await client.countPartitions(topic, true)) ?? 0;
  const producer = await createProducer(client);
  const places: { partition: number; offset: number }[] = [];
  const byPartition = new Map<number, (SentMessage & { readonly at: number })[]>();
  for (const [at, message] of messages.entries()) {
    const partition = choosePartition(message, at, count);
    if (partition >= count) {
      throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `topic ${topic} has no partition ${partition}, only ${count}`);
    }
    const others = byPartition.get(partition);
    if (others === undefined) byPartition.set(partition, [{ ...message, at }]);
    else others.push({ ...message, at });
  }
  const sendAll = async ([partition, own]: [number, (SentMessage & { readonly at: number })[]]): Promise<void> => {
    const write = createWriter(client, { topic, partition }, producer);
    for (const batch of inBatches(own)) {
      const offset = await write(batch);
      for (const [position, { at }] of batch.entries()) places[at] = { partition, offset: offset + position };
    }
  };
  await Promise.all(Array.from(byPartition, sendAll));
  return places;
}
