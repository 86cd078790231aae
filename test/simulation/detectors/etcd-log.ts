/**
 * The log in etcd, shared by several processes. They write, read, lead, fall behind and crash, while etcd loses and
 * delays messages, compacts, fills up and is unavailable. Then all faults end, and all calls must settle.
 */
import { createRandom, drawChance, drawFraction, drawInteger, type Random } from '../../../src/base/random/random.ts';
import type { NetworkFaults } from './etcd/connection.ts';
import { EtcdModel } from './etcd/etcd-model.ts';
import { LogProcess, writerOf, type World } from './etcd/log-process.ts';
import { LogWitness } from './etcd/log-witness.ts';
import { VirtualTime } from './etcd/virtual-time.ts';
import { demand } from './finding.ts';

const CHAOS_STEPS = 250;
/** The average time between two steps. */
const STEP_MS = 20;
const MAX_PROCESSES = 4;
/** All processes must be healthy this long after the faults have ended. */
const HEALTHY_WITHIN_MS = 60_000;
const POLL_INTERVAL_MS = 250;
const STALLED_READS = 4;
const CONTROLLER_RATE = 0.4;

export interface LogFigures {
  readonly entries: number;
  readonly terms: number;
  readonly trims: number;
  readonly restored: number;
  readonly reads: number;
  readonly crashes: number;
}

export function shareLog(seed: number): LogFigures {
  const run = new LogRun(createRandom(seed));
  run.doHarm();
  run.recover();
  return run.figures();
}

class LogRun {
  readonly #random: Random;
  readonly #world: World;
  readonly #processes: LogProcess[] = [];
  readonly #gone: LogProcess[] = [];
  #writers = 0;

  constructor(random: Random) {
    this.#random = random;
    const time = new VirtualTime(random);
    const settings = {
      controllerTimeoutMs: drawInteger(random, 100, drawChance(random, 0.5) ? 150 : 800),
      trailingEntries: drawInteger(random, 0, 20),
      snapshotEntries: drawInteger(random, 5, 100),
      creditBytes: drawInteger(random, 50, 5_000),
      startsFromSnapshot: drawChance(random, 0.5),
      portDelayMs: 2 * drawFraction(random) ** 2,
    };
    const witness = new LogWitness(settings.trailingEntries);
    const etcd = new EtcdModel((changes) => {
      witness.written(changes);
      for (const { connection } of this.#processes) connection.pump();
    });
    this.#world = { time, etcd, witness, settings, faults: drawFaults(random) };
    for (let count = drawInteger(random, 1, MAX_PROCESSES + 1); count > 0; count -= 1) this.#start();
  }

  doHarm(): void {
    const { time } = this.#world;
    for (let step = 0; step < CHAOS_STEPS; step += 1) {
      this.#harm();
      time.runUntil(time.now + 2 * STEP_MS * drawFraction(this.#random));
    }
  }

  /** Ends all faults. */
  recover(): void {
    const { time, etcd, faults } = this.#world;
    const { delayMs, watchDelayMs } = faults;
    Object.assign(faults, WHOLE, { delayMs: Math.min(delayMs, 5), watchDelayMs: Math.min(watchDelayMs, 5) });
    etcd.isFull = false;
    // A watch that has missed something is noticed by a read, or by later entries.
    for (const { host } of this.#processes) host.write(3);
    const until = time.now + HEALTHY_WITHIN_MS;
    let ill: string | null = 'nothing was looked at';
    while (ill !== null && time.now < until) {
      for (const { host } of this.#processes) host.read(drawChance(this.#random, 0.5));
      time.runUntil(time.now + POLL_INTERVAL_MS);
      ill = this.#illness();
    }
    demand(ill === null, 'all ends well', () => `${HEALTHY_WITHIN_MS} ms after all was whole: ${String(ill)}`);
    this.#readOnceMore(until);
  }

  figures(): LogFigures {
    const { witness } = this.#world;
    const all = [...this.#processes, ...this.#gone];
    const sum = (of: (process: LogProcess) => number): number => all.reduce((total, each) => total + of(each), 0);
    return {
      entries: witness.lastIndex,
      terms: witness.terms,
      trims: witness.trims,
      restored: sum(({ store }) => store.restoredTimes),
      reads: sum(({ host }) => host.answeredReads),
      crashes: this.#gone.length,
    };
  }

  #start(): void {
    this.#writers += 1;
    this.#processes.push(new LogProcess(this.#world, writerOf(this.#writers)));
  }

  #harm(): void {
    const random = this.#random;
    const { time, etcd, faults, settings } = this.#world;
    const any = this.#victim();
    const until = time.now + time.delay(4 * settings.controllerTimeoutMs);
    const harms: Record<string, readonly [weight: number, happens: () => void]> = {
      snapshots: [4, () => any.store.demandSnapshot()],
      writes: [36, () => any.host.write(drawInteger(random, 1, 30))],
      controlled: [15, () => this.#processes.forEach(({ store }) => store.propose(drawInteger(random, 1, 4)))],
      reads: [14, () => any.host.read(drawChance(random, 0.5))],
      responsesStall: [3, () => this.#readWhileStalled(any, until)],
      storeStalls: [7, () => any.stallStore(until)],
      watchStalls: [4, () => any.connection.stallWatch(until)],
      watchBreaks: [2, () => any.connection.cutWatch()],
      cutOff: [4, () => any.connection.cut(until)],
      compaction: [2, () => etcd.compact(etcd.revision - drawInteger(random, 0, 20))],
      quota: [2, () => (etcd.isFull = !etcd.isFull && drawChance(random, 0.5))],
      outage: [2, () => (faults.isDown = !faults.isDown && drawChance(random, 0.5))],
      ends: [1, () => this.#end(any)],
      crashes: [2, () => this.#replace(any)],
      nothing: [2, () => time.runUntil(until)],
    };
    let draw = drawInteger(random, 0, 100);
    const drawn = Object.values(harms).find(([weight]) => {
      draw -= weight;
      return draw < 0;
    });
    drawn?.[1]();
  }

  /** Later reads arrive while the outdated response for an earlier one is on its way. */
  #readWhileStalled({ connection, host }: LogProcess, untilMs: number): void {
    const { time } = this.#world;
    connection.stallResponses(untilMs);
    for (let count = 0; count < STALLED_READS; count += 1)
      time.after(time.delay(untilMs - time.now), () => host.read(false));
  }

  /** Often chooses the controller, since most failures begin with it. */
  #victim(): LogProcess {
    const any = this.#processes[drawInteger(this.#random, 0, this.#processes.length)] as LogProcess;
    const controller = this.#processes.find(({ store }) => store.term !== null);
    return drawChance(this.#random, CONTROLLER_RATE) ? (controller ?? any) : any;
  }

  /** Ends the process in an orderly way. */
  #end(process: LogProcess): void {
    const { time } = this.#world;
    process.step({ kind: 'resign' });
    time.after(time.delay(50), () => {
      if (this.#processes.includes(process)) this.#replace(process);
    });
  }

  #replace(process: LogProcess): void {
    process.crash();
    this.#gone.push(process);
    this.#processes.splice(this.#processes.indexOf(process), 1);
    this.#start();
  }

  /** The reason why the processes are not healthy; null if they are. */
  #illness(): string | null {
    const { witness } = this.#world;
    const controllers = this.#processes.filter(({ store }) => store.term !== null);
    for (const { host, store, status } of this.#processes) {
      const { writer } = status;
      if (!status.joined || !host.isOpen) return `${writer} has not joined: ${JSON.stringify(status)}`;
      if (!host.isIdle) return `${writer} has writes without an answer: ${JSON.stringify(status)}`;
      if (host.waitingReads > 1) return `${writer} has ${host.waitingReads} reads without an answer`;
      if (store.savedIndex < store.demandedIndex) return `${writer} has not saved ${store.demandedIndex}`;
      if (store.appliedIndex !== witness.lastIndex) return `${writer} has applied ${store.appliedIndex}`;
    }
    return controllers.length === 1 ? null : `${controllers.length} controllers`;
  }

  /** Makes one more read at the controller, wherever it is, and one at this process. */
  #readOnceMore(until: number): void {
    const { time } = this.#world;
    for (const toController of [true, false]) {
      for (const { host, status } of this.#processes) {
        const before = host.answeredReads;
        while (host.answeredReads === before && time.now < until) {
          host.read(toController);
          time.runUntil(time.now + POLL_INTERVAL_MS);
        }
        const isAnswered = host.answeredReads > before;
        demand(isAnswered, 'reads are answered', () => `none of ${status.writer}, to the controller: ${toController}`);
      }
    }
  }
}

const WHOLE = { slowRate: 0, lossRate: 0, watchCutRate: 0, watchLossRate: 0, slipRate: 0, isDown: false };

/** Most seeds have a few of these faults. */
function drawFaults(random: Random): NetworkFaults {
  const rate = (most: number): number => (drawChance(random, 0.5) ? most * drawFraction(random) ** 2 : 0);
  return {
    delayMs: 1 + 30 * drawFraction(random) ** 2,
    slowRate: rate(0.2),
    lossRate: rate(0.1),
    watchDelayMs: 1 + 600 * drawFraction(random) ** 2,
    watchCutRate: rate(0.05),
    watchLossRate: rate(0.2),
    slipRate: rate(1),
    isDown: false,
  };
}
