/**
 * One process of a simulated run: the shipped log between doubles of a host and a store, and its connection to etcd.
 */
import type { EtcdLogInput } from '../../../../src/etcd/log/inputs.ts';
import { EtcdLog } from '../../../../src/etcd/log/etcd-log.ts';
import type { EtcdLogEffect } from '../../../../src/etcd/log/outbox.ts';
import { drawFraction } from '../../../../src/base/random/random.ts';
import { Finding } from '../finding.ts';
import { Connection, type NetworkFaults } from './connection.ts';
import type { EtcdModel } from './etcd-model.ts';
import { HostDouble } from './host-double.ts';
import type { LogWitness } from './log-witness.ts';
import { StoreDouble } from './store-double.ts';
import { Lane, type VirtualTime } from './virtual-time.ts';

export interface ProcessSettings {
  readonly controllerTimeoutMs: number;
  readonly trailingEntries: number;
  readonly snapshotEntries: number;
  readonly startsFromSnapshot: boolean;
  readonly creditBytes: number;
  /** Between threads. */
  readonly portDelayMs: number;
}

export interface World {
  readonly time: VirtualTime;
  readonly etcd: EtcdModel;
  readonly witness: LogWitness;
  readonly faults: NetworkFaults;
  readonly settings: ProcessSettings;
}

/** A log takes only keys with a UUID for its own. */
export function writerOf(number: number): string {
  return `${String(number).padStart(8, '0')}-0000-4000-8000-000000000000`;
}

export class LogProcess {
  readonly host: HostDouble;
  readonly store: StoreDouble;
  readonly connection: Connection;
  readonly #world: World;
  readonly #log: EtcdLog;
  readonly #toHost: Lane;
  readonly #toStore: Lane;
  readonly #fromStore: Lane;
  #isGone = false;
  #wakeUpAt = Number.POSITIVE_INFINITY;

  constructor(world: World, writer: string) {
    const { time, etcd, witness, faults, settings } = world;
    const { random } = time;
    this.#world = world;
    const lane = (): Lane => new Lane(time, () => settings.portDelayMs);
    const fromHost = lane();
    this.#toHost = lane();
    this.#toStore = lane();
    this.#fromStore = lane();
    const deliver = (input: EtcdLogInput): void => {
      this.step(input);
    };
    this.connection = new Connection({ time, etcd, faults, deliver });
    this.host = new HostDouble({
      writer,
      random,
      witness,
      post: (message) => {
        fromHost.send(() => {
          this.step({ kind: 'host', message });
        });
      },
    });
    this.store = new StoreDouble({
      ...settings,
      writer,
      random,
      witness,
      post: (message) => {
        this.#fromStore.send(() => {
          this.step({ kind: 'store', message });
        });
      },
      answered: (text) => {
        this.host.answered(text);
      },
      readAnswered: (batch, index) => {
        this.host.readAnswered(batch, index);
      },
    });
    this.#log = new EtcdLog(
      { writer, prefix: '/', ...settings },
      { random: () => drawFraction(random), unixMs: () => Math.floor(time.now) },
    );
    this.store.begin();
    this.step({ kind: 'wake' });
  }

  get status(): ReturnType<EtcdLog['status']> {
    return this.#log.status();
  }

  /** The process stops at once. Messages that it has sent are still delivered. */
  crash(): void {
    this.#isGone = true;
    this.connection.unwatch();
  }

  /** Until then, the store neither receives nor sends messages. */
  stallStore(untilMs: number): void {
    this.#toStore.stallUntil(untilMs);
    this.#fromStore.stallUntil(untilMs);
  }

  step(input: EtcdLogInput): void {
    if (this.#isGone) return;
    const { time } = this.#world;
    for (const effect of this.#log.step(input, time.now)) this.#perform(effect);
    const wakeUpAt = this.#log.nextWakeUp();
    if (wakeUpAt === this.#wakeUpAt) return;
    this.#wakeUpAt = wakeUpAt;
    if (wakeUpAt === Number.POSITIVE_INFINITY) return;
    time.at(wakeUpAt, () => {
      if (this.#wakeUpAt !== wakeUpAt) return;
      this.#wakeUpAt = Number.POSITIVE_INFINITY;
      this.step({ kind: 'wake' });
    });
  }

  #perform(effect: EtcdLogEffect): void {
    switch (effect.kind) {
      case 'request':
        this.connection.request(effect.id, effect.txn);
        return;
      case 'watch':
        this.connection.watch(effect.id, effect.fromRevision);
        return;
      case 'unwatch':
        this.connection.unwatch();
        return;
      case 'compact':
        this.connection.compact(effect.revision);
        return;
      case 'toHost':
        this.#toHost.send(() => {
          if (!this.#isGone) this.host.hear(effect.message);
        });
        return;
      case 'toStore':
        if (effect.message.kind === 'reads') this.host.checkReadIndex(effect.message.batch.id, effect.message.index);
        this.#toStore.send(() => {
          if (!this.#isGone) this.store.take(effect.message);
        });
        return;
      case 'end':
        throw new Finding('a readable log', effect.error.message);
      case 'log':
    }
  }
}
