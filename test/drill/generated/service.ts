/** The service of a plan, on kafkajs. It reads orders in the group `billing`, and keeps the ledger. */
import { randomUUID } from 'node:crypto';
import { Partitioners, type Consumer, type EachBatchPayload, type Producer, type Transaction } from 'kafkajs';
import { pause } from '../../support/runtime/pause.ts';
import type { Ledger } from './ledger.ts';
import { dutiesOf, ORDERS, outputsOf, type Order, type Output, type Plan } from './plan.ts';
import { tapped } from './tap.ts';

export const CLIENT = 'biller';
export const GROUP = 'billing';
export const TRANSACTIONAL_ID = 'billing-1';
const PAUSE_MS = 80;

/** How a test may set up its service wrongly. */
export interface Wiring {
  readonly input?: string;
  readonly neverRuns?: boolean;
  readonly beginsAtEnd?: boolean;
  readonly transaction?: 'open' | 'aborted';
  /** The work waits for it. */
  readonly slowUntil?: Promise<unknown>;
  /** It needs this schema for its orders. */
  readonly schemaUrl?: string | undefined;
}

export class Service {
  readonly #plan: Plan;
  readonly #ledger: Ledger;
  readonly #brokers: string[];
  readonly #wiring: Wiring;
  readonly #producer: Producer;
  readonly #consumers: Consumer[] = [];
  readonly #background: Promise<unknown>[] = [];
  readonly #seen = new Set<string>();
  /** By partition: the offsets that the timer will commit. */
  readonly #done = new Map<number, number>();
  #transaction: Promise<Transaction> | undefined;
  #halting: Promise<unknown> | null = null;
  #hasSchema = false;

  constructor(plan: Plan, ledger: Ledger, brokers: string[], wiring: Wiring = {}) {
    this.#plan = plan;
    this.#ledger = ledger;
    this.#brokers = brokers;
    this.#wiring = wiring;
    const isIdempotent = plan.errors === 'idempotent' && plan.bug !== 'acks-1';
    this.#producer = tapped(ledger, brokers, { client: CLIENT, group: null }).producer({
      createPartitioner: Partitioners.DefaultPartitioner,
      idempotent: isIdempotent,
      retry: { retries: isIdempotent || wiring.transaction ? 3 : 0 },
      ...(wiring.transaction && { transactionalId: TRANSACTIONAL_ID }),
    });
  }

  get input(): string {
    return this.#wiring.input ?? 'orders';
  }

  get groups(): string[] {
    return this.#plan.parts.includes('shared-id') ? [GROUP, 'audit'] : [GROUP];
  }

  async start(): Promise<void> {
    await this.#producer.connect();
    const consumer = await this.#consume(CLIENT, GROUP, (payload) => this.#handle(payload));
    if (this.#plan.commits === 'timer') this.#background.push(this.#commitRegularly(consumer));
    if (this.groups.includes('audit')) await this.addReader(CLIENT, 'audit');
  }

  /** A further consumer, which only commits. */
  async addReader(client: string, group: string): Promise<void> {
    await this.#consume(client, group, async (payload) => {
      await commit(payload, Number(payload.batch.lastOffset()) + 1);
      payload.resolveOffset(payload.batch.lastOffset());
    });
  }

  /** It begins nothing new, and waits for the requests that are in flight. */
  async stop(): Promise<void> {
    await this.#halt();
    await Promise.all(this.#background);
    await this.#producer.disconnect();
  }

  #halt(): Promise<unknown> {
    return (this.#halting ??= Promise.all(this.#consumers.map((consumer) => consumer.disconnect())));
  }

  #isHalted(): boolean {
    return this.#halting !== null;
  }

  async #consume(client: string, group: string, eachBatch: (payload: EachBatchPayload) => Promise<void>) {
    const { beginsAtEnd = this.#plan.bug === 'latest', neverRuns = false } = this.#wiring;
    const consumer = tapped(this.#ledger, this.#brokers, { client, group }).consumer({
      groupId: group,
      heartbeatInterval: 300,
      maxWaitTimeInMs: 250,
      sessionTimeout: 120_000,
      retry: { retries: 50, restartOnFailure: () => Promise.resolve(false) },
    });
    this.#consumers.push(consumer);
    await consumer.connect();
    await consumer.subscribe({ topic: this.input, fromBeginning: !beginsAtEnd });
    if (!neverRuns) await consumer.run({ autoCommit: false, eachBatchAutoResolve: false, eachBatch });
    return consumer;
  }

  async #handle(payload: EachBatchPayload): Promise<void> {
    const { parts, commits } = this.#plan;
    const { messages, partition } = payload.batch;
    const isWhole = parts.includes('batch') || parts.includes('parallel');
    await this.#wiring.slowUntil;
    for (const chunk of isWhole ? [messages] : messages.map((message) => [message])) {
      const next = Number(chunk.at(-1)?.offset) + 1;
      if (commits === 'before' && !this.#isHalted()) await commit(payload, next);
      await this.#work(await this.#decode(chunk.map(({ key, value }) => ({ key: String(key), id: String(value) }))));
      if (this.#isHalted()) return;
      if (commits === 'after') await commit(payload, next);
      this.#done.set(partition, next);
      payload.resolveOffset(String(next - 1));
    }
  }

  /** Returns the orders that it will work on. */
  async #decode(messages: readonly Order[]): Promise<Order[]> {
    const { decoding } = this.#plan;
    const { schemaUrl } = this.#wiring;
    const ledger = this.#ledger;
    const orders = messages.filter(({ id }) => ORDERS.some((order) => order.id === id));
    const duties = dutiesOf(outputsOf(this.#plan, orders));
    if (schemaUrl === undefined) return orders;
    if (decoding === 'retries' && orders.length < messages.length) ledger.hasStopped = true;
    while (!this.#isHalted()) {
      this.#hasSchema ||= await fetch(schemaUrl).then(
        async (response) => (await response.text()) !== '' && response.ok,
      );
      if (!this.#hasSchema) ledger.refusedLookups += 1;
      if (this.#hasSchema && !ledger.hasStopped) return orders;
      if (decoding === 'skips') {
        for (const duty of duties) ledger.dropped.add(duty);
        break;
      }
      for (const duty of duties) ledger.owed.add(duty);
      await pause(PAUSE_MS);
    }
    return [];
  }

  async #work(orders: readonly Order[]): Promise<void> {
    const plan = this.#plan;
    const isSkipped = ({ id }: Order) => plan.bug === 'marks-first' && this.#seen.has(id);
    for (const duty of dutiesOf(outputsOf(plan, orders.filter(isSkipped))))
      if (this.#ledger.owed.delete(duty)) this.#ledger.dropped.add(duty);
    const outputs = outputsOf(
      plan,
      orders.filter((order) => !isSkipped(order)),
    );
    for (const { id } of orders) this.#seen.add(id);
    for (const duty of dutiesOf(outputs)) this.#ledger.owed.add(duty);
    const laneOf = ({ key }: Output) => (plan.parts.includes('parallel') ? key : '');
    const lanes = Array.from(new Set(outputs.map(laneOf)), async (lane) => {
      for (const output of outputs.filter((each) => laneOf(each) === lane)) await this.#deliver(output);
    });
    await Promise.allSettled(lanes);
    await Promise.all(lanes);
  }

  async #deliver(output: Output): Promise<void> {
    const { errors, parts, wrapsErrors } = this.#plan;
    const ledger = this.#ledger;
    const value = { ...output, ...(parts.includes('random-ids') && { id: randomUUID() }) };
    const settle = (list?: Set<string>) => {
      for (const duty of dutiesOf([output])) if (ledger.owed.delete(duty)) list?.add(duty);
    };
    const repeat = async (topic: string, repeated: object, list?: Set<string>) => {
      do await pause(PAUSE_MS);
      while (!this.#isHalted() && !(await this.#write(topic, output.key, repeated, () => settle(list))));
    };
    if (this.#isHalted() || (await this.#write(output.topic, output.key, value, settle))) return;
    switch (errors) {
      case 'retry':
      case 'idempotent':
        return repeat(output.topic, value);
      case 'reorder':
        this.#background.push(pause(PAUSE_MS).then(() => repeat(output.topic, value)));
        return;
      case 'dead-letter':
        return repeat('dead', wrapsErrors ? { ...value, error: 'not written' } : value, ledger.diverted);
      case 'drop':
        settle(ledger.dropped);
        return;
      case 'stop':
        ledger.hasStopped = true;
        this.#background.push(this.#halt());
        return;
      case 'rewind':
        throw new Error('the write has failed');
    }
  }

  async #write(topic: string, key: string, value: object, acknowledged: () => void): Promise<boolean> {
    const { transaction } = this.#wiring;
    const acks = this.#plan.bug === 'acks-1' && transaction === undefined ? 1 : -1;
    try {
      const open = transaction && (await (this.#transaction ??= this.#producer.transaction()));
      await (open ?? this.#producer).send({ topic, acks, messages: [{ key, value: JSON.stringify(value) }] });
      if (transaction === 'aborted') await open?.abort().finally(() => (this.#transaction = undefined));
      acknowledged();
      return true;
    } catch {
      return false;
    }
  }

  async #commitRegularly(consumer: Consumer): Promise<void> {
    let confirmed = '[]';
    while (!this.#isHalted()) {
      const topic = this.input;
      const offsets = Array.from(this.#done, ([partition, offset]) => ({ topic, partition, offset: String(offset) }));
      const text = JSON.stringify(offsets);
      if (text !== confirmed)
        confirmed = await consumer.commitOffsets(offsets).then(
          () => text,
          () => '',
        );
      await pause(PAUSE_MS);
    }
  }
}

function commit(payload: EachBatchPayload, offset: number): Promise<void> {
  const { topic, partition } = payload.batch;
  return payload.commitOffsetsIfNecessary({ topics: [{ topic, partitions: [{ partition, offset: String(offset) }] }] });
}
