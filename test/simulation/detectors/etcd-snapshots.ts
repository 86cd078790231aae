/**
 * Snapshots of several processes in one prefix. They write, upload, close and are killed,
 * while the prefix is deleted and etcd is restored. `snapshot-witness.ts` checks the keys after each
 * write. In the end, a new process must have every acknowledged write that was not deleted, and save a snapshot.
 */
import { unconditional, type KvOperation } from '../../../src/etcd/log/kv.ts';
import { createRandom, drawChance, drawInteger, type Random } from '../../../src/base/random/random.ts';
import type { NetworkFaults } from './etcd/connection.ts';
import { EtcdModel } from './etcd/etcd-model.ts';
import { writerOf } from './etcd/log-process.ts';
import { ReplicaProcess } from './etcd/replica-process.ts';
import { SnapshotWitness } from './etcd/snapshot-witness.ts';
import { VirtualTime } from './etcd/virtual-time.ts';
import { demand } from './finding.ts';

const STEPS = 200;
const PROCESSES = 4;
const STEP_MS = 120;
const HEALTHY_WITHIN_MS = 60_000;
const POLL_INTERVAL_MS = 100;
const NO_FAULTS = { slowRate: 0, lossRate: 0, watchCutRate: 0, watchLossRate: 0, slipRate: 0, isDown: false };

export type SnapshotFigures = Record<'published' | 'takeovers' | 'acknowledged' | 'ended', number>;

export async function saveSnapshots(seed: number): Promise<SnapshotFigures> {
  const run = new SnapshotRun(createRandom(seed));
  await run.doHarm();
  return run.recover();
}

class SnapshotRun {
  readonly #random: Random;
  readonly #time: VirtualTime;
  readonly #faults: NetworkFaults;
  readonly #settings: { readonly snapshotEntries: number; readonly trailingEntries: number };
  readonly #witness = new SnapshotWitness();
  readonly #etcd: EtcdModel = new EtcdModel((changes) => {
    this.#witness.written(this.#etcd, changes);
    for (const { connection } of this.#processes) connection.pump();
  });
  #processes: ReplicaProcess[] = [];
  #writers = 0;
  #ended = 0;
  /** How often the log was deleted or restored. */
  #replacements = 0;
  /** The log index of each acknowledged write. */
  readonly #acknowledged = new Map<string, number>();
  /** The writes that a deletion or a restore has removed. */
  readonly #removed = new Set<string>();
  #restore: (() => void) | null = null;

  constructor(random: Random) {
    this.#random = random;
    this.#time = new VirtualTime(random);
    this.#settings = { snapshotEntries: drawInteger(random, 5, 60), trailingEntries: drawInteger(random, 0, 10) };
    const lossRate = drawChance(random, 0.5) ? 0.03 : 0;
    const delays = { delayMs: drawInteger(random, 2, 40), watchDelayMs: drawInteger(random, 2, 200) };
    this.#faults = { ...NO_FAULTS, ...delays, lossRate, slowRate: 0.05, slipRate: 0.3 };
  }

  async doHarm(): Promise<void> {
    for (let step = 0; step < STEPS; step += 1) {
      this.#processes = this.#processes.filter(({ isGone }) => !isGone);
      while (this.#processes.length < PROCESSES) this.#start();
      this.#harm();
      await this.#wait(this.#time.delay(2 * STEP_MS));
    }
  }

  async recover(): Promise<SnapshotFigures> {
    const witness = this.#witness;
    Object.assign(this.#faults, NO_FAULTS);
    this.#etcd.isFull = false;
    for (const process of this.#processes) process.kill();
    await this.#wait(5_000);
    const last = this.#start();
    const hasAll = (): boolean => last.log.status().controller !== null && last.appliedIndex === witness.entries.length;
    await this.#until(hasAll, 'a start');
    demand(last.state === witness.stateAt(last.appliedIndex), 'the state of the log', () => `${last.state} differs`);
    for (const [text, index] of this.#acknowledged) {
      const isKept = witness.entries[index - 1]?.text === text || this.#removed.has(text);
      demand(isKept, 'acknowledged writes stay', () => `${text} is not at ${index}`);
    }
    const wanted = last.appliedIndex;
    last.takeSnapshot();
    await this.#until(() => last.log.status().snapshotIndex >= wanted, 'a snapshot');
    const { published, takeovers } = witness;
    return { published, takeovers, acknowledged: this.#acknowledged.size, ended: this.#ended };
  }

  #harm(): void {
    const random = this.#random;
    const time = this.#time;
    const etcd = this.#etcd;
    const all = this.#processes;
    const any = all[drawInteger(random, 0, all.length)] as ReplicaProcess;
    const harms: Record<string, readonly [weight: number, happens: () => void]> = {
      writes: [44, () => [0, 1, 2].forEach(() => time.after(time.delay(STEP_MS), () => any.write()))],
      uploads: [26, () => any.takeSnapshot()],
      closes: [4, () => any.close(time.delay(1_000))],
      allClose: [1, () => all.forEach((each) => each.close(time.delay(2_000)))],
      kills: [3, () => any.kill()],
      cutOff: [4, () => any.connection.cut(time.now + time.delay(1_000))],
      watchStalls: [3, () => any.connection.stallWatch(time.now + time.delay(2_000))],
      compaction: [2, () => etcd.compact(etcd.revision - drawInteger(random, 0, 20))],
      quota: [3, () => (etcd.isFull = !etcd.isFull && drawChance(random, 0.3))],
      deletion: [2, () => this.#replaceLog(() => this.#write({ kind: 'delete', key: '', to: '~' }))],
      backup: [5, () => this.#backUp()],
      restore: [3, () => this.#restore?.()],
    };
    let draw = drawInteger(random, 0, 100);
    Object.values(harms).find(([weight]) => (draw -= weight) < 0)?.[1]();
  }

  #start(): ReplicaProcess {
    const replacements = this.#replacements;
    const process = new ReplicaProcess({
      ...this.#settings,
      writer: writerOf((this.#writers += 1)),
      time: this.#time,
      etcd: this.#etcd,
      faults: this.#faults,
      acknowledged: (text, index) => this.#acknowledged.set(text, index),
      ended: ({ message }) => {
        demand(this.#replacements > replacements, 'a readable log', () => message);
        this.#ended += 1;
      },
    });
    this.#processes.push(process);
    return process;
  }

  /** Requests that are on their way reach the restored etcd, as they can through a proxy. */
  #backUp(): void {
    const restore = this.#etcd.backUp();
    const entries = [...this.#witness.entries];
    this.#restore = () => {
      this.#replaceLog(() => {
        restore();
        this.#witness.entries = [...entries];
      });
      for (const { connection } of this.#processes) connection.cutWatch();
    };
  }

  #replaceLog(replace: () => void): void {
    const before = this.#witness.entries;
    this.#replacements += 1;
    replace();
    for (const [place, entry] of before.entries())
      if (this.#witness.entries[place] !== entry) this.#removed.add(entry.text);
  }

  #write(...operations: KvOperation[]): void {
    this.#etcd.perform(unconditional(...operations), false);
  }

  /** The store's calls continue in microtasks. */
  async #wait(forMs: number): Promise<void> {
    this.#time.runUntil(this.#time.now + forMs);
    await new Promise((resolve) => setImmediate(resolve));
  }

  async #until(isDone: () => boolean, what: string): Promise<void> {
    const untilMs = this.#time.now + HEALTHY_WITHIN_MS;
    while (!isDone() && this.#time.now < untilMs) await this.#wait(POLL_INTERVAL_MS);
    demand(isDone(), 'all ends well', () => `${what} has not finished`);
  }
}
