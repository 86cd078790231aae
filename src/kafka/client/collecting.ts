/** Collects the messages of a topic that match a selection, and waits until there are enough. */
import { describeHeldBack } from '../../base/text/held-back.ts';
import {
  KafkaError,
  MissingLeader,
  MissingTopic,
  type FoundTopic,
  type KafkaClient,
  type TopicPartition,
} from './client.ts';
import { findEnd, findEnds, findOffset, findStart, readPartition, type ReadMessage } from './reading.ts';

export interface Selection {
  /** Null: all partitions. */
  readonly partition: number | null;
  /** The first offset. Null: from the start. */
  readonly offset: number | null;
  /** Only messages with this timestamp or a later one. */
  readonly time: number | null;
  readonly key: Uint8Array | null;
  /** Selects only the messages for which this returns true. */
  readonly isWanted?: (message: ReadMessage) => Promise<boolean>;
  /** `limit` keeps only this many of the oldest messages, and `last` this many of the newest. */
  readonly limit: number | null;
  readonly last: number | null;
  /** Waits until at least this many messages match. */
  readonly atLeast: number;
  /** Reads one message more than `limit` or `last`, to find out whether there are more. */
  readonly looksAhead?: boolean;
  readonly cursor?: Cursor | null;
  /** Only the partitions of this cursor, from its offsets on. */
  readonly after?: Cursor | null;
}

/** Where earlier reads have stopped. It does not apply to another topic of the same name. */
export interface Cursor {
  readonly topicId: string;
  /** By partition: the first offset to read. With `last`, the offset before which to read. */
  readonly offsets: ReadonlyMap<number, number>;
}

export interface Collected {
  readonly topicId: string;
  /** Sorted by partition and offset. */
  readonly messages: ReadMessage[];
  /** Null: no message that was read has been left out. */
  readonly next: Cursor | null;
  /** The partitions that a client which does not wait for leaders has left out. */
  readonly withoutLeader: number[];
}

/** Beyond this, the caller has to select fewer messages. */
const MAX_BYTES = 256 * 1024 * 1024;

/**
 * Returns null if the topic does not exist. If it is recreated meanwhile, the result has only messages of the new
 * topic.
 */
export async function collectMessages(
  client: KafkaClient,
  topic: string,
  selection: Selection,
): Promise<Collected | null> {
  const { atLeast } = selection;
  let reader: TopicReader | null = null;
  for (let creates = atLeast > 0; ; creates = false) {
    const found = await client.findTopic(topic, creates);
    if (found === null && atLeast === 0) return null;
    // The code under test may be about to create the topic.
    let missing = `topic "${topic}" does not exist`;
    if (found !== null) {
      const current: TopicReader =
        reader?.topicId === found.id ? reader : new TopicReader(client, topic, found.id, selection);
      reader = current;
      const collected = await unlessGone(client, topic, found.id, () => current.readOn(found));
      if (collected !== null && collected.messages.length >= atLeast) return collected;
      if (collected === null) reader = null;
      else missing = [`found ${collected.messages.length}`, ...current.describeHeldBack()].join(', and ');
    }
    await client.pause(missing);
  }
}

/**
 * Null: the topic was deleted meanwhile, so the result or the error of `read` may be about another topic. Or its
 * messages were deleted under the reader. Either way the caller has to begin again.
 */
export async function unlessGone<Result>(
  client: KafkaClient,
  topic: string,
  id: string,
  read: () => Promise<Result>,
): Promise<Result | null> {
  try {
    const result = await read();
    return (await client.isGone(topic, id)) ? null : result;
  } catch (error) {
    if (error instanceof KafkaError && error.code === 'OFFSET_OUT_OF_RANGE') return null;
    if (error instanceof MissingTopic || (error instanceof KafkaError && (await client.isGone(topic, id)))) return null;
    throw error;
  }
}

/** A `catch` handler that turns `MissingLeader` into null. */
export function nullWithoutLeader(error: unknown): null {
  if (error instanceof MissingLeader) return null;
  throw error;
}

class TopicReader {
  readonly topicId: string;
  readonly #client: KafkaClient;
  readonly #topic: string;
  readonly #selection: Selection;
  readonly #bounds: Cursor['offsets'];
  readonly #readers: Reader[] = [];
  readonly #room = { bytes: MAX_BYTES };

  constructor(client: KafkaClient, topic: string, topicId: string, selection: Selection) {
    this.topicId = topicId;
    this.#client = client;
    this.#topic = topic;
    this.#selection = selection;
    this.#bounds = selection.cursor?.topicId === topicId ? selection.cursor.offsets : new Map();
  }

  /** Reads what has been added since the last call, also in new partitions. */
  async readOn({ leaders: { length: count } }: FoundTopic): Promise<Collected> {
    const { partition, last, after } = this.#selection;
    if (partition !== null && partition >= count) {
      throw new KafkaError(
        'UNKNOWN_TOPIC_OR_PARTITION',
        `Partition ${partition} of topic "${this.#topic}" does not exist. The partition count is ${count}.`,
      );
    }
    const selected = partition === null ? Array.from({ length: count }, (_, number) => number) : [partition];
    const numbers = selected.filter((number) => after?.offsets.has(number) ?? true);
    const readers = numbers.map((number) => (this.#readers[number] ??= this.#createReader(number)));
    const outcomes = await Promise.all(readers.map((reader) => reader.readOn().catch(nullWithoutLeader)));
    // A reader that has lost its leader halfway may have a gap.
    const complete = readers.filter((_, index) => outcomes[index] !== null);
    const messages = choose(complete, this.#selection);
    const hasMore = complete.reduce((sum, reader) => sum + reader.messages.length, 0) > messages.length;
    const offsets = new Map(this.#bounds);
    if (last === null) for (const message of messages) offsets.set(message.partition, message.offset + 1);
    else for (const message of messages.toReversed()) offsets.set(message.partition, message.offset);
    const { topicId } = this;
    const withoutLeader = numbers.filter((_, index) => outcomes[index] === null);
    return { topicId, messages, next: hasMore ? { topicId, offsets } : null, withoutLeader };
  }

  /** At most one clause, about the last read. */
  describeHeldBack(): string[] {
    const text = describeHeldBack(this.#readers.flatMap(({ heldBack }) => heldBack ?? []));
    return text === null ? [] : [text];
  }

  #createReader(partition: number): Reader {
    const { limit, last, looksAhead, after } = this.#selection;
    const offset = Math.max(this.#selection.offset ?? 0, after?.offsets.get(partition) ?? 0);
    const bound = this.#bounds.get(partition);
    const ahead = looksAhead === true ? 1 : 0;
    const range =
      last === null
        ? { offset: Math.max(offset, bound ?? 0), limit: limit === null ? null : limit + ahead, before: Infinity }
        : { offset, last: last + ahead, before: bound ?? Infinity };
    const topicPartition = { topic: this.#topic, partition, topicId: this.topicId };
    return new Reader(this.#client, topicPartition, { ...this.#selection, ...range }, this.#room);
  }
}

/**
 * Keeps the oldest or the newest messages across all partitions. Producers may set any timestamp, so a message counts
 * as no older than those before it in its partition.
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

/** `before`: only offsets below this one. */
type Range = Selection & { readonly before: number };

class Reader {
  messages: ReadMessage[] = [];
  /** Known only for a selection that waits. */
  heldBack: { readonly partition: number; readonly lastStable: number } | null = null;
  readonly #client: KafkaClient;
  readonly #topicPartition: TopicPartition;
  readonly #selection: Range;
  readonly #room: { bytes: number };
  #next: number | null = null;
  #end = 0;

  constructor(client: KafkaClient, topicPartition: TopicPartition, selection: Range, room: { bytes: number }) {
    this.#client = client;
    this.#topicPartition = topicPartition;
    this.#selection = selection;
    this.#room = room;
  }

  /** Reads what has been added since the last call. */
  async readOn(): Promise<void> {
    const { last, limit, before } = this.#selection;
    const end = Math.min(before, await this.#findReadableEnd());
    if (last !== null) {
      await this.#readBack(end, last);
      return;
    }
    // The end goes back if the partition has lost its log. New messages then take offsets that were read.
    if (end < this.#end) {
      this.messages = [];
      this.#next = null;
    }
    this.#end = end;
    this.#next ??= await this.#findFirst(end);
    for await (const messages of readPartition(this.#client, this.#topicPartition, this.#next, end)) {
      this.messages.push(...(await this.#matching(messages, (limit ?? Infinity) - this.messages.length)));
      if (limit !== null && this.messages.length >= limit) break;
    }
    this.#next = Math.max(this.#next, end);
  }

  async #findReadableEnd(): Promise<number> {
    if (this.#selection.atLeast === 0) return findEnd(this.#client, this.#topicPartition);
    const { end, lastStable } = await findEnds(this.#client, this.#topicPartition);
    this.heldBack = lastStable === undefined ? null : { partition: this.#topicPartition.partition, lastStable };
    return lastStable ?? end;
  }

  /** Reads the last messages. Transaction markers take offsets too, so a longer range may be needed. */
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
    const advice = 'Select fewer with partition, offset, time, key, limit or last.';
    throw new KafkaError('MESSAGE_TOO_LARGE', `The selected messages exceed ${MAX_BYTES} bytes. ${advice}`);
  }
}

function bytesOf(messages: readonly ReadMessage[]): number {
  return messages.reduce((sum, { key, value }) => sum + (key?.length ?? 0) + (value?.length ?? 0), 0);
}
