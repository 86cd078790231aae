/**
 * Observations about producers and groups for the `advice` option. One broker sees only part of what a client does, so
 * the host evaluates the observations of all brokers.
 */
import { must } from '../../../base/errors/assert.ts';
import { crc32c } from '../../protocol/crc32c.ts';
import { readHeader, type BatchHeader } from '../../protocol/record-batch.ts';
import { openValidRecords } from '../../protocol/stored-records.ts';
import type { PartitionState } from '../log/partition-state.ts';
import type { BrokerOptions } from '../shell.ts';

interface Seen {
  readonly clientId: string | null;
  readonly unixMs: number;
}

export interface SeenKeys extends Seen, Pick<PartitionState, 'topic' | 'topicId' | 'partition'> {
  readonly kind: 'keys';
  /** The number of the topic's partitions. */
  readonly partitions: number;
  /** The keys, with one character per byte. A long key is truncated, and ends with its checksum. */
  readonly keys: readonly string[];
}

/** One of the first writes of a connection. */
export interface SeenWrite extends Seen {
  readonly kind: 'write';
  /** Brokers cannot tell which connections belong together, unless the producer is idempotent. */
  readonly producer: string;
  readonly messages: number;
}

export interface SeenGeneration extends Seen {
  readonly kind: 'generation';
  readonly groupId: string;
  readonly generation: number;
  readonly members: number;
  /** The size of the group's subscription: its number of topics, or of their partitions. */
  readonly scope: number;
  /** Two subscriptions that differ, as text. Null: all members have the same. */
  readonly mixed: readonly [string, string] | null;
}

export type Observation = SeenKeys | SeenWrite | SeenGeneration;

/** A producer that writes no more than this has written "about one message". */
export const FEW_MESSAGES = 2;
export const MAX_KEY_BYTES = 48;
/** How many messages of one connection to one topic are inspected, so that bulk writes keep their speed. */
const MAX_READ_MESSAGES = 1_000;
/** The limits on observations until the next reset. They also bound the backlog for a blocked host thread. */
const MAX_OBSERVATIONS = { keys: 20_000, write: 10_000, generation: 10_000 };

interface Writer {
  readonly producer: string;
  messages: number;
  /** The number of messages inspected, by topic id. */
  readonly read: Map<string, number>;
}

export interface WrittenBatch extends Seen {
  readonly connection: object;
  readonly batch: Uint8Array;
  readonly state: PartitionState;
  readonly partitions: number;
}

export class Observations {
  onNew: (observation: Observation) => void = () => undefined;
  #left = { ...MAX_OBSERVATIONS };
  #writers = new WeakMap<object, Writer>();
  #connections = 0;
  readonly #generations = new Map<string, number>();
  readonly #broker: { readonly options: BrokerOptions };

  constructor(broker: { readonly options: BrokerOptions }) {
    this.#broker = broker;
  }

  wrote(written: WrittenBatch): void {
    const { clientId, unixMs, state, partitions } = written;
    const header = must(readHeader(written.batch), 'a batch');
    const writer = this.#writerOf(written.connection, header);
    if (writer.messages <= FEW_MESSAGES) {
      writer.messages += header.count;
      this.#post({ kind: 'write', clientId, unixMs, producer: writer.producer, messages: header.count });
    }
    const { topic, topicId, partition } = state;
    const read = writer.read.get(topicId) ?? 0;
    const wanted = Math.min(MAX_READ_MESSAGES - read, this.#left.keys);
    if (partitions === 1 || wanted <= 0) return;
    writer.read.set(topicId, read + header.count);
    const keys = keysIn(written.batch, wanted);
    const named = { topic, topicId, partition, partitions };
    if (keys.length > 0) this.#post({ kind: 'keys', clientId, unixMs, ...named, keys }, keys.length);
  }

  /** Whether a member of this generation may yield a new observation. */
  awaits(groupId: string, generation: number): boolean {
    return this.#left.generation > 0 && generation > (this.#generations.get(groupId) ?? 0);
  }

  rebalanced(seen: Omit<SeenGeneration, 'kind'>): void {
    if (this.#left.generation <= 0) return;
    this.#generations.set(seen.groupId, seen.generation);
    this.#post({ kind: 'generation', ...seen });
  }

  reset(): void {
    this.#left = { ...MAX_OBSERVATIONS };
    this.#writers = new WeakMap();
    this.#generations.clear();
  }

  #writerOf(connection: object, { producerId, producerEpoch }: BatchHeader): Writer {
    let writer = this.#writers.get(connection);
    if (writer === undefined) {
      const { incarnationId } = this.#broker.options;
      this.#connections += 1;
      const producer = producerId < 0 ? `${incarnationId} ${this.#connections}` : `${producerId} ${producerEpoch}`;
      writer = { producer, messages: 0, read: new Map() };
      this.#writers.set(connection, writer);
    }
    return writer;
  }

  #post(observation: Observation, cost = 1): void {
    if (this.#left[observation.kind] <= 0) return;
    this.#left[observation.kind] -= cost;
    this.onNew(observation);
  }
}

/** The distinct keys of the first `count` messages. Some clients treat an empty key like none. */
function keysIn(batch: Uint8Array, count: number): string[] {
  const keys = new Set<string>();
  let left = count;
  for (const { key } of openValidRecords(batch)?.() ?? []) {
    if (key !== null && key.length > 0) {
      const start = String.fromCharCode(...key.subarray(0, MAX_KEY_BYTES));
      keys.add(key.length > MAX_KEY_BYTES ? `${start}${crc32c(key)}` : start);
    }
    left -= 1;
    if (left === 0) break;
  }
  return [...keys];
}
