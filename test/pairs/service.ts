/** The clients that stay connected through both tests, and what they have seen. */
import type { Plan, ProducerName, ReaderName } from './plan.ts';
import type { Producer, Reading, Stage } from './stage.ts';

export class Seen implements Reading {
  isHeld = false;
  values: string[] = [];
  copies: string[] = [];
  notices: string[] = [];
  onHold?: (isHeld: boolean) => void;

  hold(isHeld: boolean) {
    if (isHeld !== this.isHeld) this.onHold?.(isHeld);
    this.isHeld = isHeld;
  }

  received(value: string) {
    this.values.push(value);
  }

  copied(value: string) {
    this.copies.push(value);
  }

  noticed(what: string) {
    this.notices.push(what);
  }

  forget() {
    [this.values, this.copies, this.notices] = [[], [], []];
  }
}

export class Service {
  readonly producers = new Map<ProducerName, Producer>();
  readonly readers = new Map<ReaderName, Seen>();
  readonly #clients: { close(): Promise<void> }[] = [];

  async connect(stage: Stage, plan: Plan) {
    for (const each of plan.producers) {
      const producer = await stage.producer(each);
      this.producers.set(each.name, producer);
      this.#clients.push(producer);
    }
    for (const each of plan.readers) {
      const seen = new Seen();
      this.readers.set(each.name, seen);
      this.#clients.push(await stage.reader(each, seen));
    }
    for (const { name } of plan.readers)
      if (name !== 'tail') await stage.cluster.waitForConsumers(name, { timeoutMs: stage.patienceMs });
  }

  release() {
    for (const seen of this.readers.values()) seen.hold(false);
  }

  async close() {
    await Promise.all(this.#clients.map((client) => client.close()));
  }
}
