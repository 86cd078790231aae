/** `conclave topic consume`: prints the messages of a topic, partition by partition and page by page. */
import type { PartitionOffsets } from '../../index.ts';
import { describeHeldBack } from '../../base/text/held-back.ts';
import { printableJson } from '../../base/text/printable.ts';
import type { ServedMessage } from '../../service/results/served-messages.ts';
import { CommandError, ExitCode, remark } from '../errors.ts';
import { formatMessage, type OutputFormat } from './message-formats.ts';
import type { Position } from './positions.ts';
import { segment, ServiceError, type Remote } from './remote.ts';
import type { Terminal } from '../output/terminal.ts';
import { asSentence } from '../../base/text/words.ts';

export interface Consumption {
  readonly topic: string;
  readonly format: OutputFormat | 'json';
  readonly nullText: string;
  readonly position: Position;
  /** Empty: all. */
  readonly partitions: readonly number[];
  readonly key: string | undefined;
  /** Ends after this many messages. */
  readonly count: number;
  readonly follows: boolean;
  /** Does not decode messages with the schema registry. */
  readonly isRaw: boolean;
}

const POLL_INTERVAL_MS = 100;
/** While following, transactions open and end all the time. So only one that stays for this many polls is named. */
const HELD_BACK_POLLS = 20;
const MAX_REASONS = 20;
const MAX_PAGE_MESSAGES = 1_000;
/** Half of the largest response that the service sends without truncating messages. */
const PAGE_BYTES = 512 * 1024;

export async function consume(remote: Remote, consumption: Consumption, terminal: Terminal): Promise<null> {
  const reader = new Reader(remote, consumption);
  let said = '';
  const reasons = new Set<string>();
  for (;;) {
    try {
      for await (const page of reader.readOn()) {
        warnOfUndecodable(page, reasons, terminal);
        await print(page, consumption);
      }
      warnOfHeldBack(reader, consumption, terminal);
      if (!consumption.follows || reader.isDone) return null;
      said = '';
    } catch (error) {
      // When following, retry: the service under test may create the topic later, and a partition may be between two
      // leaders.
      if (!consumption.follows || !(error instanceof ServiceError)) throw error;
      const { code, message } = error;
      if (code !== 'TopicNotFound' && code !== 'Timeout') throw error;
      if (code === 'TopicNotFound') reader.beginAgain();
      if (code !== said) remark(terminal.stderr, `${asSentence(message)} Waiting.`);
      said = code;
    }
    await remote.pause(POLL_INTERVAL_MS);
  }
}

function warnOfHeldBack(
  { heldBack: { text, polls }, isDone }: Reader,
  { follows }: Consumption,
  { stderr }: Terminal,
): void {
  if (text !== null && !isDone && (!follows || polls === HELD_BACK_POLLS)) remark(stderr, text);
}

/** `known` holds the reasons that were already printed. Each is printed once. */
function warnOfUndecodable(page: readonly ServedMessage[], known: Set<string>, { stderr }: Terminal): void {
  for (const { partition, offset, undecodable } of page) {
    if (undecodable === undefined || known.has(undecodable) || known.size >= MAX_REASONS) continue;
    known.add(undecodable);
    remark(stderr, `the value at offset ${offset} of partition ${partition} is shown as bytes: ${undecodable}`);
  }
}

/** Resolves once stdout has taken the page, so that a slow reader does not fill the memory. */
function print(page: readonly ServedMessage[], { topic, format, nullText }: Consumption): Promise<unknown> {
  const style = { nullText, isTerminal: process.stdout.isTTY };
  const parts = page.flatMap((served) => {
    const message = { topic, ...served };
    return format === 'json' ? [Buffer.from(`${printableJson(message)}\n`)] : formatMessage(message, format, style);
  });
  return new Promise((resolve) => process.stdout.write(Buffer.concat(parts), resolve));
}

class Reader {
  /** What open transactions have hidden at the last poll, and for how many polls that has been the same. */
  heldBack: { readonly text: string | null; readonly polls: number } = { text: null, polls: 0 };
  readonly #remote: Remote;
  readonly #consumption: Consumption;
  readonly #path: string;
  /** The next offset to read, by partition. Null until the topic has been seen. */
  #next: Map<number, number> | null = null;
  /** The topic that those offsets belong to. */
  #topicId: string | null = null;
  /** The end offset at the last poll, by partition. */
  readonly #ends = new Map<number, number>();
  #left: number;
  #pageMessages = 16;

  constructor(remote: Remote, consumption: Consumption) {
    this.#remote = remote;
    this.#consumption = consumption;
    this.#path = `/topics/${segment(consumption.topic)}`;
    this.#left = consumption.count;
  }

  get isDone(): boolean {
    return this.#left === 0;
  }

  /** A topic that is created from now on is read from its start. */
  beginAgain(): void {
    this.#next = new Map();
    this.#ends.clear();
  }

  /** Yields the messages up to the present ends. */
  async *readOn(): AsyncGenerator<ServedMessage[], void, void> {
    const [offsets, topicId] = await this.#get<PartitionOffsets[]>('/offsets');
    if (this.#next !== null && topicId !== this.#topicId) this.beginAgain();
    this.#topicId = topicId;
    const all = this.#withReadableEnds(this.#choose(offsets));
    const next = (this.#next ??= new Map(all.map((each) => [each.partition, this.#firstOffset(each)])));
    for (const { partition, start, end } of all) {
      // The end offset moves back if the partition has lost its log. New messages then reuse offsets that were already
      // read.
      if (end < (this.#ends.get(partition) ?? 0)) next.delete(partition);
      this.#ends.set(partition, end);
      for (let from = next.get(partition) ?? start; from < end && !this.isDone; next.set(partition, from)) {
        const page = (await this.#readPage(partition, from)).filter(({ offset }) => offset < end);
        from = (page.at(-1)?.offset ?? end - 1) + 1;
        this.#left -= page.length;
        yield page;
      }
    }
  }

  /** Also notes what open transactions hold back. */
  #withReadableEnds(offsets: readonly PartitionOffsets[]): PartitionOffsets[] {
    const text = describeHeldBack(offsets);
    this.heldBack = { text, polls: text === this.heldBack.text ? this.heldBack.polls + 1 : 1 };
    return offsets.map((each) => ({ ...each, end: each.lastStable ?? each.end }));
  }

  /** Returns the response, and the id of the topic that it is about. */
  async #get<Value>(path: string): Promise<[Value, string | null]> {
    let topicId: string | null = null;
    const value = await this.#remote.get(`${this.#path}${path}`, (headers) => {
      topicId = headers['conclave-topic-id']?.toString() ?? null;
    });
    return [value as Value, topicId];
  }

  /** Resolves with null if the messages exceed the number of bytes that the service reads for one request. */
  async #getMessages(query: URLSearchParams): Promise<ServedMessage[] | null> {
    try {
      const [page, topicId] = await this.#get<ServedMessage[]>(`/messages?${query.toString()}`);
      if (topicId === this.#topicId) return page;
    } catch (error) {
      if (!(error instanceof ServiceError) || error.code !== 'InvalidArgument') throw error;
      const { kafka } = error.details;
      // Decoded messages have a limit too, whose error has no Kafka code. Other errors recur with a single message.
      if (kafka === 'MESSAGE_TOO_LARGE' || (kafka === undefined && query.get('limit') !== '1')) return null;
      // The topic may have been recreated with fewer partitions.
      if (kafka !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
    }
    const { topic } = this.#consumption;
    throw new ServiceError('TopicNotFound', `Topic "${topic}" was deleted while it was being read.`);
  }

  #choose(all: readonly PartitionOffsets[]): readonly PartitionOffsets[] {
    const { topic, partitions } = this.#consumption;
    const unknown = partitions.find((number) => number >= all.length);
    if (unknown === undefined)
      return all.filter(({ partition }) => partitions.length === 0 || partitions.includes(partition));
    throw new CommandError(
      `Topic "${topic}" has no partition ${unknown}; its partition count is ${all.length}.`,
      ExitCode.failure,
    );
  }

  #firstOffset(offsets: PartitionOffsets): number {
    const { position } = this.#consumption;
    if ('from' in position) return Math.max(offsets.start, offsets[position.from] + position.distance);
    return 'offset' in position ? position.offset : offsets.start;
  }

  /** Reads one page. If it is so large that the service truncates messages, a shorter page is requested. */
  async #readPage(partition: number, offset: number): Promise<ServedMessage[]> {
    const { position, key, isRaw } = this.#consumption;
    const filter = {
      ...(isRaw ? {} : { as: 'schema' }),
      ...('time' in position ? { time: String(position.time) } : {}),
      ...(key === undefined ? {} : { key }),
    };
    for (;;) {
      const limit = Math.min(this.#pageMessages, this.#left);
      const query = new URLSearchParams({
        partition: `${partition}`,
        offset: `${offset}`,
        limit: `${limit}`,
        ...filter,
      });
      const page = await this.#getMessages(query);
      if (page === null && limit === 1)
        throw new CommandError(`The message at offset ${offset} is too large.`, ExitCode.failure);
      if (page !== null && !page.some(({ cut }) => cut)) {
        const bytes = page.reduce((sum, { valueBytes }) => sum + valueBytes, 0);
        if (bytes < PAGE_BYTES / 2) this.#pageMessages = Math.min(MAX_PAGE_MESSAGES, 2 * this.#pageMessages);
        return page;
      }
      this.#pageMessages = Math.ceil((page?.length ?? limit) / 8);
    }
  }
}
