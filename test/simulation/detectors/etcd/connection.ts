/**
 * The connection between one process and etcd. Requests are late, overtake each other, or are lost before or after they
 * were performed. A watch lags, breaks, or misses changes.
 */
import type { EtcdLogInput } from '../../../../src/etcd/log/inputs.ts';
import type { KeyRange, KvFailure, Txn } from '../../../../src/etcd/log/kv.ts';
import { watchedKeys } from '../../../../src/etcd/log/layout.ts';
import { drawChance, drawFraction, drawInteger } from '../../../../src/base/random/random.ts';
import { COMPACTED, type EtcdModel, type Revision } from './etcd-model.ts';
import type { VirtualTime } from './virtual-time.ts';

/** Drawn for each seed. All are 0 after the faults have ended. */
export interface NetworkFaults {
  /** The delay of requests, in each direction. */
  delayMs: number;
  /** The share of requests that take ten times as long. */
  slowRate: number;
  lossRate: number;
  watchDelayMs: number;
  watchCutRate: number;
  /** The share of changes that a watch misses, which has happened with etcd. */
  watchLossRate: number;
  /** The share of writes that pass the check of a used-up quota. */
  slipRate: number;
  /** Requests get no answer. */
  isDown: boolean;
}

const UNAVAILABLE: KvFailure = { kind: 'unavailable', message: 'no answer' };
const SLOW_FACTOR = 10;
/** How much later than its failure a request may still be performed, as a multiple of a delay. */
const LATE_FACTOR = 20;

export interface ConnectionOptions {
  readonly time: VirtualTime;
  readonly etcd: EtcdModel;
  readonly faults: NetworkFaults;
  readonly deliver: (input: EtcdLogInput) => void;
}

export class Connection {
  readonly #options: ConnectionOptions;
  #watch: { readonly id: number; nextRevision: number } | null = null;
  #pumping = false;
  #cutUntilMs = 0;
  #watchStallsUntilMs = 0;
  #responsesStallUntilMs = 0;

  constructor(options: ConnectionOptions) {
    this.#options = options;
  }

  get #isDown(): boolean {
    const { time, faults } = this.#options;
    return faults.isDown || time.now < this.#cutUntilMs;
  }

  request(id: number, txn: Txn): void {
    const { time, faults, deliver } = this.#options;
    const { random } = time;
    const fails = (): void => {
      deliver({ kind: 'failed', id, failure: UNAVAILABLE });
    };
    if (!this.#isDown && !drawChance(random, faults.lossRate)) {
      time.after(this.#delay(), () => {
        const result = this.#perform(txn);
        time.at(Math.max(this.#responsesStallUntilMs, time.now) + this.#delay(), () => {
          deliver('succeeded' in result ? { kind: 'answered', id, result } : { kind: 'failed', id, failure: result });
        });
      });
      return;
    }
    const failsAfterMs = this.#delay() + this.#delay();
    time.after(failsAfterMs, fails);
    const outcome = this.#isDown ? 1 : drawFraction(random);
    // The request is performed before its failure is reported, after it, or never.
    if (outcome < 0.4) time.after(drawFraction(random) * failsAfterMs, () => this.#perform(txn));
    else if (outcome < 0.6)
      time.after(failsAfterMs + time.delay(LATE_FACTOR * faults.delayMs), () => this.#perform(txn));
  }

  watch(id: number, fromRevision: number): void {
    this.#watch = { id, nextRevision: fromRevision };
    this.pump();
  }

  unwatch(): void {
    this.#watch = null;
  }

  compact(revision: number): void {
    this.#options.time.after(this.#delay(), () => {
      this.#options.etcd.compact(revision);
    });
  }

  /** Called when something may have changed. */
  pump(): void {
    if (this.#pumping || this.#watch === null) return;
    this.#pumping = true;
    const { time, faults } = this.#options;
    time.at(Math.max(this.#watchStallsUntilMs, time.now + time.delay(faults.watchDelayMs)), () => {
      this.#pumping = false;
      this.#tell();
    });
  }

  /** Until then, this process gets no answers. */
  cut(untilMs: number): void {
    this.#cutUntilMs = untilMs;
    this.cutWatch();
  }

  /** Until then, the watch sends nothing, and does not end. */
  stallWatch(untilMs: number): void {
    this.#watchStallsUntilMs = untilMs;
  }

  /** Until then, etcd performs this process's requests, but nothing comes back. So its responses are outdated. */
  stallResponses(untilMs: number): void {
    this.#responsesStallUntilMs = untilMs;
    this.stallWatch(untilMs);
  }

  cutWatch(): void {
    this.#failWatch(UNAVAILABLE);
  }

  #tell(): void {
    const { etcd, time, faults, deliver } = this.#options;
    const watch = this.#watch;
    if (watch === null) return;
    const revisions = etcd.changesFrom(watch.nextRevision);
    if (revisions === null) {
      this.#failWatch(COMPACTED);
      return;
    }
    if (this.#isDown || drawChance(time.random, faults.watchCutRate)) {
      this.cutWatch();
      return;
    }
    if (revisions.length === 0) return;
    const told = revisions.slice(0, drawInteger(time.random, 1, revisions.length + 1));
    watch.nextRevision = (told.at(-1) as Revision).revision + 1;
    const changes = told
      .flatMap((each) => (drawChance(time.random, faults.watchLossRate) ? [] : each.changes))
      .filter(({ key }) => watchedKeys.some((range) => isWithin(key, range)));
    if (changes.length > 0) deliver({ kind: 'watched', id: watch.id, changes });
    this.pump();
  }

  #failWatch(failure: KvFailure): void {
    const watch = this.#watch;
    this.#watch = null;
    if (watch !== null) this.#options.deliver({ kind: 'watchFailed', id: watch.id, failure });
  }

  #perform(txn: Txn): ReturnType<EtcdModel['perform']> {
    const { time, etcd, faults } = this.#options;
    return etcd.perform(txn, drawChance(time.random, faults.slipRate));
  }

  #delay(): number {
    const { time, faults } = this.#options;
    return time.delay(faults.delayMs) * (drawChance(time.random, faults.slowRate) ? SLOW_FACTOR : 1);
  }
}

function isWithin(key: string, { key: from, to }: KeyRange): boolean {
  return to === undefined ? key === from : key >= from && key < to;
}
