/** Collects the messages of a topic that match a selection, and waits until there are enough. */
import type { KafkaClient, TopicPartition } from './client.js';
import { KafkaError } from './client.js';
import { findEnd, findOffset, findStart, readPartition, type ReadMessage } from './reading.js';

export interface Selection {
  /** Null: all partitions. */
  readonly partition: number | null;
  /** The first offset. Null: from the start. */
  readonly offset: number | null;
  /** Only messages with this timestamp or a later one. */
  readonly time: number | null;
  readonly key: Uint8Array | null;
  /** Only those for which this holds. */
  readonly isWanted?: (message: ReadMessage) => Promise<boolean>;
  /** Only the oldest ones, or only the newest ones. */
  readonly limit: number | null;
  readonly last: number | null;
  /** Waits until there are so many. */
  readonly atLeast: number;
}

/** Beyond this, the caller has to select fewer messages. */
const MAX_BYTES = 256 * 1024 * 1024;

/** Null: there is no such topic. The messages are sorted by partition and offset. */
export async function collectMessages(
  client: KafkaClient,
  topic: string,
  selection: Selection,
): Promise<ReadMessage[] | null> {
  const { partition, atLeast } = selection;
  let count = await client.countPartitions(topic, atLeast > 0);
  // The code under test may be about to create it.
  for (; count === null && atLeast > 0; count = await client.countPartitions(topic)) {
    await client.pause(`there is no topic ${topic}`);
  }
  if (count === null) return null;
  if (partition !== null && partition >= count) {
    throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `topic ${topic} has no partition ${partition}, only ${count}`);
  }
  const numbers = partition === null ? Array.from({ length: count }, (_, number) => number) : [partition];
  const room = { bytes: MAX_BYTES };
  const readers = numbers.map((number) => new Reader(client, { topic, partition: number }, selection, room));
  for (;;) {
    await Promise.all(readers.map((reader) => reader.readOn()));
    const found = choose(readers, selection);
    if (found.length >= atLeast) return found;
    await client.pause(`${found.length} of ${atLeast} messages are there`);
  }
}

/**
 * Keeps the oldest or the newest ones of all partitions. A producer may give any timestamps, so a message counts as no
 * older than those before it in its partition.
 */
function choose(readers: readonly Reader[], { limit, last }: Selection): ReadMessage[] {
  const timed = readers.flatMap(({ messages }) => {
    let time = 0;
    return messages.map((message) => ({ message, time: (time = Math.max(time, message.timestamp)) }));
  });
  timed.sort((one, other) => one.time - other.time);
  const chosen = last === null ? timed.slice(0, limit ?? undefined) : timed.slice(Math.max(0, timed.length - last));
  const messages = chosen.map(({ message }) => message);
  return messages.sort((one, other) => one.partition - other.partition || one.offset - other.offset);
}

class Reader {
  messages: ReadMessage[] = [];
  readonly #client: KafkaClient;
  readonly #topicPartition: TopicPartition;
  readonly #selection: Selection;
  readonly #room: { bytes: number };
  #next: number | null = null;

  constructor(client: KafkaClient, topicPartition: TopicPartition, selection: Selection, room: { bytes: number }) {
    this.#client = client;
    this.#topicPartition = topicPartition;
    this.#selection = selection;
    this.#room = room;
  }

  /** Reads what has been added since the last call. */
  async readOn(): Promise<void> {
    const { last, limit } = this.#selection;
    const end = await findEnd(this.#client, this.#topicPartition);
    if (last !== null) {
      await this.#readBack(end, last);
      return;
    }
    this.#next ??= await this.#findFirst(end);
    for await (const messages of readPartition(this.#client, this.#topicPartition, this.#next, end)) {
      this.messages.push(...(await this.#matching(messages, (limit ?? Infinity) - this.messages.length)));
      if (limit !== null && this.messages.length >= limit) break;
    }
    this.#next = Math.max(this.#next, end);
  }

  /** Reads the last messages. The outcomes of transactions have offsets too, so a longer part may be needed. */
  async #readBack(end: number, count: number): Promise<void> {
    const first = await this.#findFirst(end);
    this.#room.bytes += bytesOf(this.messages.splice(0));
    for (let length = count, to = end; to > first && this.messages.length < count; length *= 4) {
      const from = Math.max(first, end - length);
      const missing = count - this.messages.length;
      const earlier: ReadMessage[] = [];
      for await (const messages of readPartition(this.#client, this.#topicPartition, from, to)) {
        earlier.push(...(await this.#matching(messages)));
        if (earlier.length > 2 * missing) this.#room.bytes += bytesOf(earlier.splice(0, earlier.length - missing));
      }
      this.messages = earlier.concat(this.messages);
      to = from;
    }
  }

  async #findFirst(end: number): Promise<number> {
    const { offset, time } = this.#selection;
    const start = await findStart(this.#client, this.#topicPartition);
    const timed = time === null ? start : await findOffset(this.#client, this.#topicPartition, time);
    return Math.max(start, offset ?? 0, timed === -1 ? end : timed);
  }

  async #matching(messages: readonly ReadMessage[], limit = Infinity): Promise<ReadMessage[]> {
    const { key, time, isWanted } = this.#selection;
    const selected = messages.filter(
      (message) =>
        (key === null || (message.key !== null && Buffer.compare(message.key, key) === 0)) &&
        (time === null || message.timestamp >= time),
    );
    const verdicts = isWanted && (await Promise.all(selected.map(isWanted)));
    const matching = selected.filter((_, index) => verdicts?.[index] ?? true).slice(0, limit);
    this.#room.bytes -= bytesOf(matching);
    if (this.#room.bytes >= 0) return matching;
    const advice = 'select fewer with partition, offset, time, key, limit or last';
    throw new KafkaError('MESSAGE_TOO_LARGE', `the messages have more than ${MAX_BYTES} bytes; ${advice}`);
  }
}

function bytesOf(messages: readonly ReadMessage[]): number {
  return messages.reduce((sum, { key, value }) => sum + (key?.length ?? 0) + (value?.length ?? 0), 0);
}
