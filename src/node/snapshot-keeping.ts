/**
 * Decides when a node writes a snapshot of its state, and how fast: one slice at a time between the messages of its
 * thread, with pauses. The snapshot store keeps it, and the state machine defines its content.
 */
import type { NewSnapshot, SnapshotStore } from '../consensus/storage/snapshot-store.js';
import { must } from '../errors/assert.js';
import type { StoreShell } from './store-shell.js';

/** A snapshot is also due after this many applied bytes, which limits what a restart must replay. */
const SNAPSHOT_BYTES = 64 * 1024 * 1024;
/**
 * Under load, a snapshot uses a third of its thread, and all snapshots together a tenth of the machine. Without pauses
 * they took half of it.
 */
const PAUSE_PER_SLICE = 2;
const COOLDOWN_PER_SNAPSHOT = 9;

export interface SnapshotKeepingOptions {
  readonly shell: StoreShell;
  readonly store: SnapshotStore;
  /** A snapshot is due after this many applied entries. */
  readonly snapshotEntries: number;
  readonly appliedIndex: () => number;
  readonly capture: () => NewSnapshot;
  /** Called when a snapshot is durable. `tookMs` is the time spent on it. */
  readonly kept: (index: number, tookMs: number) => void;
}

export class SnapshotKeeping {
  readonly #options: SnapshotKeepingOptions;
  /** The snapshot being written, and the callers that wait for it. */
  #keeping: Generator<void, void, void> | null = null;
  #ended: (() => void)[] = [];
  #keepingMs = 0;
  #isCoolingDown = false;
  #appliedAtSlice = 0;
  #bytesSince = 0;

  constructor(options: SnapshotKeepingOptions) {
    this.#options = options;
  }

  /** Records that this many more bytes were applied. */
  applied(bytes: number): void {
    this.#bytesSince += bytes;
    this.#beginIfDue();
  }

  /** Takes a snapshot of the current state. Resolves with its index, or with that of a later one. */
  async take(): Promise<number> {
    const { store, appliedIndex } = this.#options;
    const wanted = appliedIndex();
    while ((store.storedIndex ?? store.index) < wanted) {
      await new Promise<void>((resolve) => this.request(resolve));
    }
    return store.index;
  }

  /** Begins a snapshot unless one is being written. `ended` is called when that one is durable or abandoned. */
  request(ended: () => void): void {
    this.#ended.push(ended);
    if (this.#keeping === null) this.#begin();
  }

  timerFired(timer: 'snapshotSlice' | 'snapshotCooldown'): void {
    if (timer === 'snapshotSlice') this.#writeSlice();
    else {
      this.#endCooldown();
      this.#beginIfDue();
    }
  }

  /** Stores a received snapshot at once, and abandons the one being written. */
  keepReceived(snapshot: NewSnapshot): void {
    this.#end();
    for (const keeping = this.#options.store.keep(snapshot); keeping.next().done !== true;);
  }

  stop(): void {
    this.#end();
    this.#endCooldown();
    this.#options.store.close();
  }

  #beginIfDue(): void {
    if (this.#keeping !== null) return;
    const { appliedIndex, store, snapshotEntries } = this.#options;
    const isDue = !this.#isCoolingDown && appliedIndex() - store.index >= snapshotEntries;
    if (isDue || this.#bytesSince >= SNAPSHOT_BYTES) this.#begin();
  }

  #begin(): void {
    this.#endCooldown();
    this.#bytesSince = 0;
    this.#keepingMs = 0;
    const { store, capture } = this.#options;
    this.#keeping = store.keep({ ...capture(), requested: this.#ended.length > 0 });
    this.#writeSlice();
  }

  #writeSlice(): void {
    const { shell, store, kept } = this.#options;
    const startedAt = shell.now();
    const { done } = must(this.#keeping, 'a snapshot being written').next();
    const tookMs = shell.now() - startedAt;
    this.#keepingMs += tookMs;
    if (done !== true) {
      this.#scheduleSlice(tookMs);
      return;
    }
    kept(store.index, this.#keepingMs);
    this.#isCoolingDown = true;
    shell.startTimer('snapshotCooldown', COOLDOWN_PER_SNAPSHOT * this.#keepingMs);
    this.#end();
  }

  /**
   * Messages that arrived during a slice go first. While entries wait to be applied, the next slice waits too: all
   * nodes of a machine write snapshots at the same time, and writes have priority.
   */
  #scheduleSlice(tookMs: number): void {
    const { shell } = this.#options;
    const keeping = this.#keeping;
    const appliedIndex = this.#options.appliedIndex();
    const isIdle = this.#appliedAtSlice === appliedIndex;
    this.#appliedAtSlice = appliedIndex;
    if (isIdle) {
      shell.afterMessages(() => {
        if (this.#keeping === keeping) this.#writeSlice();
      });
    } else shell.startTimer('snapshotSlice', PAUSE_PER_SLICE * tookMs);
  }

  #endCooldown(): void {
    this.#options.shell.stopTimer('snapshotCooldown');
    this.#isCoolingDown = false;
  }

  /** Abandons an unfinished snapshot. */
  #end(): void {
    this.#options.shell.stopTimer('snapshotSlice');
    this.#keeping?.return();
    this.#keeping = null;
    const ended = this.#ended;
    this.#ended = [];
    for (const resolve of ended) resolve();
  }
}
