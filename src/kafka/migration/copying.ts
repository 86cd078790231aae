/** Copies the messages of a partition to another cluster, in their order and without those of aborted transactions. */
import { compressGzip, GZIP, UNCOMPRESSED } from '../protocol/compression.ts';
import {
  HEADER_BYTES,
  MAX_BATCH_RECORDS,
  resentBatch,
  rewriteBatch,
  type BatchHeader,
} from '../protocol/record-batch.ts';
import { batchOf, type BatchOptions } from '../protocol/records.ts';
import { openValidRecords } from '../protocol/stored-records.ts';
import { KafkaError, type KafkaClient, type TopicPartition } from '../client/client.ts';
import { readBatches, readMessage, type ReadBatch, type ReadMessage } from '../client/reading.ts';
import { createBatchWriter, inBatches, type BatchMaker, type Producer } from '../client/writing.ts';
import type { Position } from './positions.ts';

/** Smaller batches are joined, since each needs a request of its own. */
const MIN_BATCH_BYTES = 64 * 1024;
/** These bound the memory for joined messages, which may be far larger than their compressed batches. */
const MAX_JOINED_MESSAGES = 20_000;
const MAX_UNPACKED_BYTES = 4 * 1024 * 1024;
/**
 * The retries after a limit was lifted: a partition's leader may learn of the change later than the broker that made
 * it.
 */
const MAX_RETRIES = 20;

export interface Copying {
  readonly source: KafkaClient;
  readonly target: KafkaClient;
  readonly producer: Producer;
  /** Ends the work after the current request. */
  readonly signal: AbortSignal;
  readonly onWritten: (messages: number, bytes: number) => void;
  /** Lifts the target topic's limits that cause this Kafka error. Resolves with false if none could be lifted. */
  readonly lift: (topic: string, code: string) => Promise<boolean>;
}

/**
 * Copies from the position up to the offset `end` of the source, and moves the position with every batch that the
 * target has acknowledged.
 */
export async function copyPartition(
  copying: Copying,
  topicPartition: TopicPartition,
  position: Position,
  end: number,
): Promise<void> {
  const { source, signal } = copying;
  const copier = new Copier(copying, topicPartition, position);
  const pieces = readBatches(source, topicPartition, position.source, end);
  let next = pieces.next();
  while (!signal.aborted) {
    const { done, value } = await next;
    if (done === true) {
      position.source = Math.max(position.source, end);
      return;
    }
    next = pieces.next(); // the next piece arrives while this one is written
    next.catch(() => undefined); // it is awaited later, unless writing fails first
    for (const read of value) await copier.take(read);
    await copier.flush();
  }
}

class Copier {
  readonly #copying: Copying;
  readonly #topicPartition: TopicPartition;
  readonly #position: Position;
  readonly #write: ReturnType<typeof createBatchWriter>;
  #joined: ReadMessage[] = [];
  #joinedBytes = 0;
  #unpackedBytes = 0;
  #isCompressed = false;

  constructor(copying: Copying, topicPartition: TopicPartition, position: Position) {
    this.#copying = copying;
    this.#topicPartition = topicPartition;
    this.#position = position;
    this.#write = createBatchWriter(copying.target, topicPartition, copying.producer);
  }

  async take({ header, batch }: ReadBatch): Promise<void> {
    const scan = header.bytes >= MIN_BATCH_BYTES && this.#canSend(header) ? null : openValidRecords(batch);
    // The target may be able to read a batch that is too large to unpack here.
    if (scan === null) {
      await this.flush();
      if (!this.#canSend(header)) {
        const { topic, partition } = this.#topicPartition;
        const where = `offset ${header.baseOffset} of partition ${partition} of topic ${topic}`;
        throw new KafkaError('CORRUPT_MESSAGE', `Cannot read the batch at ${where}.`);
      }
      await this.#send(header.count, header.bytes, header.lastOffset, (sender) => resentBatch(batch, sender));
      return;
    }
    const from = this.#position.source;
    for (const record of scan((offset) => offset >= from)) {
      this.#joined.push(readMessage(this.#topicPartition, record));
      this.#unpackedBytes += record.content.length;
      this.#isCompressed ||= header.compression !== UNCOMPRESSED;
      if (this.#joined.length >= MAX_JOINED_MESSAGES || this.#unpackedBytes >= MAX_UNPACKED_BYTES) await this.flush();
    }
    this.#joinedBytes += header.bytes;
    if (this.#joinedBytes >= MIN_BATCH_BYTES) await this.flush();
  }

  /** Whether a producer may send this batch unchanged. Compaction can leave batches that it may not. */
  #canSend({ baseOffset, lastOffset, count, hasAppendTime, deleteHorizonMs }: BatchHeader): boolean {
    const isWhole = baseOffset >= this.#position.source && count === lastOffset - baseOffset + 1;
    return isWhole && count <= MAX_BATCH_RECORDS && !hasAppendTime && deleteHorizonMs === null;
  }

  async flush(): Promise<void> {
    const joined = this.#joined;
    const isCompressed = this.#isCompressed;
    this.#joined = [];
    this.#joinedBytes = 0;
    this.#unpackedBytes = 0;
    this.#isCompressed = false;
    for (const messages of inBatches(joined)) {
      const first = messages[0];
      const last = messages.at(-1);
      if (first === undefined || last === undefined) return;
      const batch = encode(messages, first.timestamp, isCompressed);
      await this.#send(messages.length, batch.length, last.offset, (sender) => resentBatch(batch, sender));
    }
  }

  async #writeLifting(count: number, make: BatchMaker): Promise<number> {
    const { lift, target } = this.#copying;
    for (let retries = 0; ; retries += 1) {
      try {
        return await this.#write(count, make);
      } catch (error) {
        if (!(error instanceof KafkaError) || retries === MAX_RETRIES) throw error;
        if (!(await lift(this.#topicPartition.topic, error.code))) throw error;
        await target.pause(error.message);
      }
    }
  }

  async #send(count: number, bytes: number, lastOffset: number, make: BatchMaker): Promise<void> {
    const { signal, onWritten } = this.#copying;
    if (signal.aborted) return;
    const offset = await this.#writeLifting(count, make);
    const { topic, partition } = this.#topicPartition;
    if (offset !== this.#position.target) {
      const reason = `Another program is writing to partition ${partition} of topic "${topic}" in the target cluster.`;
      throw new KafkaError('INVALID_RECORD', reason);
    }
    this.#position.target += count;
    this.#position.source = lastOffset + 1;
    onWritten(count, bytes);
  }
}

/** Compressed with gzip, which every client reads. */
function encode(messages: readonly ReadMessage[], timestamp: number, isCompressed: boolean): Uint8Array {
  const options: BatchOptions = { timestamp };
  const batch = batchOf(messages, options);
  if (!isCompressed) return batch;
  const records = compressGzip(batch.subarray(HEADER_BYTES));
  return rewriteBatch(batch, records, { count: messages.length, compression: GZIP, deleteHorizonMs: null });
}
