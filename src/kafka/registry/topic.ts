/** Keeps the registry's state in sync with its topic: reads new records, and writes changes with `acks=all`. */
import { KafkaError, type KafkaClient } from '../client/client.ts';
import { findEnd, findStart, readPartition } from '../client/reading.ts';
import { createProducer, createWriter, inBatches, type WriteBatch } from '../client/writing.ts';
import { alterSettings, createTopic } from '../migration/topics.ts';
import { NO_UUID } from '../protocol/fields.ts';
import { metadata } from '../protocol/schemas/cluster.ts';
import { contextOf } from './contexts.ts';
import { readRecord, SCHEMAS_TOPIC, storing, writeRecord, type Change, type Version } from './records.ts';
import { isRetired, type RegistryState } from './state.ts';

const PLACE = { topic: SCHEMAS_TOPIC, partition: 0 };
const COMPACTED = new Map([['cleanup.policy', 'compact']]);
const MAX_REPLICAS = 3;

type Written = ReturnType<typeof writeRecord> & { readonly change: Change };

/** Calls to its methods must not overlap. */
export class SchemasTopic {
  /** What the state begins with when the topic is replaced. */
  baseline: readonly Change[] = [];
  clusterId = '';
  /** The state lacks records that the topic is known to have. */
  isHalfRead = false;
  readonly #state: RegistryState;
  /** The id and the start of the topic that was read. Null: there was none. */
  #identity: string | null = null;
  #next = 0;
  /** False: a write of unknown outcome, perhaps of an earlier process, may still become visible. */
  #isSettled = false;
  /** Whether the topic holds the retired schemas, which are those from before a reset whose ids stay readable. */
  #hasRetired = true;
  /** The baseline while it is in the state, but perhaps not in the topic. */
  #unwritten: readonly Change[] = [];

  constructor(state: RegistryState) {
    this.#state = state;
  }

  /** A topic that was deleted or emptied counts as a reset. Returns false if there is no topic. */
  async read(client: KafkaClient): Promise<boolean> {
    const { topics, clusterId } = await describe(client);
    this.clusterId = clusterId ?? '';
    const topicId = topics.find(({ partitions }) => partitions.length > 0)?.topicId;
    const start = topicId === undefined ? 0 : await findStart(client, PLACE);
    const identity = topicId === undefined ? null : `${topicId} ${start}`;
    const end = topicId === undefined ? 0 : await findEnd(client, PLACE);
    if (identity !== this.#identity) {
      this.#state.retire();
      this.#unwritten = this.baseline;
      for (const change of this.baseline) this.#state.apply(change);
      this.#identity = identity;
      this.#next = start;
      this.#isSettled = false;
      this.#hasRetired = this.#state.retired.length === 0;
    }
    this.isHalfRead = this.#next < end;
    if (identity === null) return false;
    for await (const messages of readPartition(client, PLACE, this.#next, end)) {
      for (const { key, value, offset } of messages) {
        const change = readRecord(key, value);
        if (change !== null) this.#state.apply(change);
        this.#next = offset + 1;
      }
    }
    this.#next = Math.max(this.#next, end);
    this.isHalfRead = false;
    return true;
  }

  /** Afterwards the topic exists, and the state has everything that was ever written to it. */
  async prepare(client: KafkaClient): Promise<void> {
    for (let attempt = 0; !(await this.read(client)); attempt += 1) {
      if (attempt > 0) await client.pause(`topic ${SCHEMAS_TOPIC} has no partition`);
      await create(client);
    }
    if (this.#isSettled && this.#hasRetired && this.#unwritten.length === 0) return;
    // A client may have created the topic, with a retention that would delete schemas.
    await alterSettings(client, SCHEMAS_TOPIC, COMPACTED);
    // Once this is committed, so is everything before it.
    await this.write(client, [{ keytype: 'NOOP', subject: null, value: null }]);
    await this.read(client);
    // An imported topic may use the same ids.
    const idOf = ({ subject, id }: Version): string => `${id}${contextOf(subject)}`;
    const restored = new Set(
      this.#unwritten.map((each) => each.keytype === 'SCHEMA' && each.value && idOf(each.value)),
    );
    const isFree = (each: Version): boolean =>
      restored.has(idOf(each)) || this.#state.withId(contextOf(each.subject), each.id).length === 1;
    const retired = this.#hasRetired ? [] : this.#state.retired.filter(isFree);
    await this.write(client, [...retired.map(storing), ...this.#unwritten]);
    this.#unwritten = [];
    this.#hasRetired = true;
  }

  async write(client: KafkaClient, changes: readonly Change[]): Promise<void> {
    if (changes.length === 0) return;
    this.#isSettled = false;
    const write = createWriter(client, PLACE, await createProducer(client));
    for (const batch of inBatches(changes.map((change) => ({ ...writeRecord(change), change }))))
      await this.#writeBatch(write, batch);
    this.#isSettled = true;
  }

  /** Halves a batch that the topic finds too large. */
  async #writeBatch(write: WriteBatch, batch: readonly Written[]): Promise<void> {
    try {
      const offset = await write(batch);
      // Apply at once, since a client learns the id even if a reset deletes the topic before the next read.
      for (const { change } of batch) this.#state.apply(change);
      if (offset === this.#next) this.#next += batch.length;
    } catch (error) {
      if (!(error instanceof KafkaError) || error.code !== 'MESSAGE_TOO_LARGE') throw error;
      // A retired schema has a longer subject than it had. If it no longer fits, only this process knows it.
      if (batch.length === 1 && !isRetired({ subject: batch[0]?.change.subject ?? '' })) throw error;
      const half = batch.length >> 1;
      for (const part of half === 0 ? [] : [batch.slice(0, half), batch.slice(half)])
        await this.#writeBatch(write, part);
    }
  }
}

function describe(client: KafkaClient): Promise<{
  readonly clusterId: string | null;
  readonly brokers: readonly { readonly nodeId: number }[];
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly unknown[] }[];
}> {
  const request = { topics: [{ topicId: NO_UUID, name: SCHEMAS_TOPIC }], allowAutoTopicCreation: false };
  return client.askAny(`topic ${SCHEMAS_TOPIC}`, () => client.ask(null, metadata, request));
}

async function create(client: KafkaClient): Promise<void> {
  const { brokers } = await describe(client);
  const replicationFactor = Math.min(MAX_REPLICAS, brokers.length);
  const topic = { name: SCHEMAS_TOPIC, id: NO_UUID, partitions: 1, replicationFactor };
  const refusal = await createTopic(client, null, { topic, settings: COMPACTED, validateOnly: false });
  if (refusal !== null) throw new KafkaError(refusal.code, refusal.reason);
}
