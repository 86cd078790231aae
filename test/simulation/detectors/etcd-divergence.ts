/**
 * One to three processes on etcd, whose commands may differ on purpose. They write, retry, read, stall, close and are
 * killed. All acknowledged results, linearizable reads and saved snapshots must fit one run, and the process that has
 * published hashes last must stay sound. That holds beside a trimmed log too. Every read of a sound process must end,
 * even while etcd stays full, and a process of any age must replace a dead controller in time. In the end, a clean
 * restart of all must continue from the last publisher's state.
 */
import { createRandom, drawChance, drawInteger, type Random } from '../../../src/base/random/random.ts';
import type { KeyChange } from '../../../src/etcd/log/kv.ts';
import { afterAll, chunksOf, decodeHead, decodeSnapshotRecord, keys } from '../../../src/etcd/log/layout.ts';
import { Lineage } from '../../../src/simulation/checks/lineage.ts';
import type { NetworkFaults } from './etcd/connection.ts';
import { EtcdModel } from './etcd/etcd-model.ts';
import { writerOf } from './etcd/log-process.ts';
import { CONTROLLER_TIMEOUT_MS, ReplicaProcess } from './etcd/replica-process.ts';
import { VirtualTime } from './etcd/virtual-time.ts';
import { demand } from './finding.ts';

const STEPS = 120;
const STEP_MS = 60;
const CLOSE_MS = 8_000;
const POLL_INTERVAL_MS = 100;
/** Longer than any stall, and the repeated requests after it. */
const CALM_MS = 8_000;
/** Includes the start, and the further wait of a diverged process. */
const CLAIM_MS = 6 * CONTROLLER_TIMEOUT_MS;
const AGES_MS = [0, 30_000, 86_400_000];
const TRAILING_ENTRIES = [0, 3, 1_000];
const NO_FAULTS = { slowRate: 0, lossRate: 0, watchCutRate: 0, watchLossRate: 0, slipRate: 0, isDown: false };

type Figure = 'acknowledged' | 'read' | 'readUnhashed' | 'saved' | 'reloaded' | 'diverged' | 'restarted';
export type DivergenceFigures = Record<Figure, number>;

export async function compareProcesses(seed: number): Promise<DivergenceFigures> {
  const run = new DivergenceRun(createRandom(seed));
  await run.doHarm();
  await run.endReads();
  await run.restartAll();
  await run.replaceController();
  return run.figures;
}

class DivergenceRun {
  readonly figures: DivergenceFigures = {
    acknowledged: 0,
    read: 0,
    readUnhashed: 0,
    saved: 0,
    reloaded: 0,
    diverged: 0,
    restarted: 0,
  };
  readonly #random: Random;
  readonly #time: VirtualTime;
  readonly #faults: NetworkFaults;
  readonly #lineage = new Lineage();
  readonly #etcd: EtcdModel = new EtcdModel((changes) => this.#written(changes));
  readonly #count: number;
  /** The share of commands that differ between processes. */
  #variantRate: number;
  readonly #isCorrect: boolean;
  readonly #trailingEntries: number;
  /** By the value that it has put into the key of the last hashed index. */
  readonly #publishers = new WeakMap<Uint8Array, ReplicaProcess>();
  #lastPublisher: ReplicaProcess | undefined;
  #processes: ReplicaProcess[] = [];
  readonly #started: ReplicaProcess[] = [];

  constructor(random: Random) {
    this.#random = random;
    this.#time = new VirtualTime(random);
    this.#count = drawInteger(random, 1, 4);
    this.#isCorrect = drawChance(random, 0.25);
    this.#variantRate = this.#isCorrect ? 0 : 0.15;
    this.#trailingEntries = this.#pick(TRAILING_ENTRIES);
    const delays = { delayMs: drawInteger(random, 2, 40), watchDelayMs: drawInteger(random, 2, 200) };
    this.#faults = { ...NO_FAULTS, ...delays, lossRate: drawChance(random, 0.5) ? 0.02 : 0, slowRate: 0.05 };
  }

  async doHarm(): Promise<void> {
    for (let step = 0; step < STEPS; step += 1) {
      this.#processes = this.#processes.filter(({ isGone }) => !isGone);
      while (this.#processes.length < this.#count) this.#start();
      this.#harm();
      await this.#wait(this.#time.delay(2 * STEP_MS));
    }
  }

  /** In half of the runs, etcd becomes full amid some last writes, and stays so. */
  async endReads(): Promise<void> {
    const time = this.#time;
    Object.assign(this.#faults, NO_FAULTS);
    for (const process of this.#processes) process.write();
    await this.#wait(time.delay(4 * this.#faults.delayMs));
    this.#etcd.isFull = drawChance(this.#random, 0.5);
    for (const process of this.#processes) process.read();
    await this.#waitInSteps(CALM_MS);
    const waiting = this.#processes.filter(
      ({ isGone, isDiverged, pendingReads }) => !isGone && !isDiverged && pendingReads > 0,
    );
    // In a new log, no read is confirmed before the first entry.
    const hasEntries = this.#etcd.read(keys.head).length > 0;
    demand(
      !hasEntries || waiting.length === 0,
      'every read ends',
      () => `${waiting.length} sound processes serve no read`,
    );
  }

  /** After a kill of the last publisher, no process may be able to repeat its run, and a refused start is right. */
  async restartAll(): Promise<void> {
    this.#etcd.isFull = false;
    await this.#waitInSteps(2 * CLOSE_MS);
    if (!this.#isCorrect && this.#lastPublisher?.isGone !== false) return;
    for (const process of this.#processes) process.close(CLOSE_MS);
    await this.#waitInSteps(CLOSE_MS + POLL_INTERVAL_MS);
    this.#variantRate = 0;
    const last = this.#start();
    await this.#waitInSteps(CLOSE_MS);
    const { acknowledged, read } = this.figures;
    last.read();
    last.write();
    await this.#waitInSteps(CLOSE_MS);
    const hasResponded = this.figures.acknowledged > acknowledged && this.figures.read > read;
    demand(hasResponded, 'all ends well', () => 'after a clean restart of all processes, a call has no response');
    this.figures.restarted += 1;
  }

  async replaceController(): Promise<void> {
    for (const process of this.#processes) process.kill();
    this.figures.reloaded = this.#started.reduce((sum, { reloads }) => sum + reloads, 0);
    const { term } = decodeHead(this.#etcd.read(keys.head), undefined);
    const { log } = this.#start();
    for (let waitedMs = 0; log.status().head.term <= term; waitedMs += POLL_INTERVAL_MS) {
      demand(waitedMs < CLAIM_MS, 'a controller in time', () => `no process has claimed a term after ${waitedMs} ms`);
      await this.#wait(POLL_INTERVAL_MS);
    }
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[drawInteger(this.#random, 0, items.length)] as Item;
  }

  /** The process logs a write, and hears nothing more, while the others write and trim the log. */
  #stallBesideTrim(stalled: ReplicaProcess): void {
    const time = this.#time;
    stalled.write();
    time.after(time.delay(4 * this.#faults.delayMs), () => stalled.connection.cut(time.now + time.delay(3_000)));
    for (const other of this.#processes) if (other !== stalled) time.after(time.delay(500), () => other.takeSnapshot());
  }

  #harm(): void {
    const random = this.#random;
    const time = this.#time;
    const all = this.#processes;
    const any = this.#pick(all);
    const soon = (call: () => void): void => time.after(time.delay(STEP_MS), call);
    const harms: Record<string, readonly [weight: number, happens: () => void]> = {
      write: [14, () => any.write()],
      allWrite: [12, () => all.forEach((each) => soon(() => each.write()))],
      retry: [10, () => any.retry()],
      read: [20, () => any.read()],
      upload: [8, () => any.takeSnapshot()],
      slowQuery: [8, () => any.stallStore(time.now + time.delay(2_000))],
      close: [4, () => any.close(time.delay(2_000))],
      restartDiverged: [8, () => all.find(({ isDiverged }) => isDiverged)?.close(0)],
      kill: [3, () => any.kill()],
      cutOff: [2, () => any.connection.cut(time.now + time.delay(1_000))],
      watchStalls: [3, () => any.connection.stallWatch(time.now + time.delay(2_000))],
      stallBesideTrim: [4, () => this.#stallBesideTrim(any)],
      portStalls: [2, () => any.stallPort(this.#pick(['log', 'store'] as const), time.now + time.delay(3_000))],
      fills: [1, () => soon(() => (this.#etcd.isFull = true))],
      isFreed: [5, () => (this.#etcd.isFull = false)],
    };
    const total = Object.values(harms).reduce((sum, [weight]) => sum + weight, 0);
    let draw = drawInteger(random, 0, total);
    Object.values(harms).find(([weight]) => (draw -= weight) < 0)?.[1]();
  }

  #start(): ReplicaProcess {
    const id = this.#started.length + 1;
    const lineage = this.#lineage;
    const process: ReplicaProcess = new ReplicaProcess({
      writer: writerOf(id),
      time: this.#time,
      etcd: this.#etcd,
      faults: this.#faults,
      snapshotEntries: drawInteger(this.#random, 5, 60),
      trailingEntries: this.#trailingEntries,
      ageMs: this.#pick(AGES_MS),
      checksResults: true,
      run: (state, index) => {
        const variant = Number(drawChance(this.#random, this.#variantRate));
        return { state: String(lineage.next(Number(state), index, variant)), variant };
      },
      acknowledged: (_text, _index, state) => {
        lineage.noteResult(id, Number(state));
        this.figures.acknowledged += 1;
      },
      read: (state, isCompared) => {
        // While nobody can publish a hash, nothing says which run counts.
        if (isCompared) lineage.noteRead(id, Number(state));
        else this.figures.readUnhashed += 1;
        this.figures.read += 1;
      },
      diverged: ({ index }) => {
        lineage.checkVerdict(id, index);
        demand(process !== this.#lastPublisher, 'a sound publisher', () => `process ${id} diverges at ${index}`);
        this.figures.diverged += 1;
      },
      requested: ({ then }) => {
        for (const each of then) if (each.kind === 'put') this.#publishers.set(each.value, process);
      },
      ended: ({ message }) => demand(false, 'a readable log', () => message),
    });
    this.#processes.push(process);
    this.#started.push(process);
    return process;
  }

  #written(changes: readonly KeyChange[]): void {
    for (const { key, value } of changes) {
      if (key === keys.lastHashed && value !== null) this.#notePublisher(value);
      else if (key === keys.snapshot) this.#noteSnapshot();
    }
    for (const { connection } of this.#processes) connection.pump();
  }

  #notePublisher(value: Uint8Array): void {
    this.#lastPublisher = this.#publishers.get(value);
    demand(this.#lastPublisher?.isDiverged === false, 'a sound publisher', () => 'a diverged process publishes');
  }

  #noteSnapshot(): void {
    const record = decodeSnapshotRecord(this.#etcd.read(keys.snapshot));
    const chunks = record === null ? [] : this.#etcd.read(chunksOf(record), afterAll(chunksOf(record)));
    this.#lineage.noteSnapshot(0, Number(Buffer.concat(chunks.map(({ value }) => value)).toString()));
    this.figures.saved += 1;
  }

  /** The store's calls continue in microtasks. */
  async #wait(forMs: number): Promise<void> {
    this.#time.runUntil(this.#time.now + forMs);
    await new Promise((resolve) => setImmediate(resolve));
  }

  async #waitInSteps(forMs: number): Promise<void> {
    for (let waitedMs = 0; waitedMs < forMs; waitedMs += POLL_INTERVAL_MS) await this.#wait(POLL_INTERVAL_MS);
  }
}
