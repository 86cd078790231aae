/**
 * Decides when a node writes a snapshot of its state, and how fast: one slice at a time between the messages of its
 * thread, with pauses. The snapshot store keeps it, and the state machine defines its content.
 */
import type { NewSnapshot, SnapshotStore } from './snapshot-store.js';

/** A snapshot is also due after this many applied bytes, which limits what a restart must replay. */
const SNAPSHOT_BYTES = 64 * 1024 * 1024;
/**
 * Under load, a snapshot uses a third of its thread, and all snapshots together a tenth of the machine. Without pauses
 * they took half of it.
 */
const PAUSE_PER_SLICE = 2;
const COOLDOWN_PER_SNAPSHOT = 9;

export interface SnapshotKeepingOptions {
  readonly store: SnapshotStore;
  /** A snapshot is due after this many applied entries. */
  readonly snapshotEntries: number;
  readonly appliedIndex: () => number;
  readonly capture: () => NewSnapshot;
  /** Runs the work and handles its errors. */
  readonly perform: (work: () => void) => void;
  /** Called when a snapshot is durable. `tookMs` is the time spent on it. */
  readonly kept: (index: number, tookMs: number) => void;
}

export class SnapshotKeeping {
  readonly #options: SnapshotKeepingOptions;
  /** The snapshot being written, and the callers that wait for it. */
  #keeping: Generator<void, void, void> | null = null;
  #ended: (() => void)[] = [];
  #keepingMs = 0;
  #cooldown: NodeJS.Timeout | null = null;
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
      await new Promise<void>((resolve) => {
        this.#ended.push(resolve);
        if (this.#keeping === null) this.#begin();
      });
    }
    return store.index;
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
    const isDue = this.#cooldown === null && appliedIndex() - store.index >= snapshotEntries;
    if (isDue || this.#bytesSince >= SNAPSHOT_BYTES) this.#begin();
  }

  #begin(): void {
    this.#endCooldown();
    this.#bytesSince = 0;
    this.#keepingMs = 0;
    const { store, capture, perform, kept } = this.#options;
    const keeping = store.keep({ ...capture(), requested: this.#ended.length > 0 });
    this.#keeping = keeping;
    const step = (): void => {
      if (this.#keeping !== keeping) return;
      perform(() => {
        const startedAt = performance.now();
        const { done } = keeping.next();
        const tookMs = performance.now() - startedAt;
        this.#keepingMs += tookMs;
        if (done !== true) {
          this.#scheduleSlice(step, tookMs);
          return;
        }
        kept(store.index, this.#keepingMs);
        this.#cooldown = setTimeout(() => {
          this.#endCooldown();
          this.#beginIfDue();
        }, COOLDOWN_PER_SNAPSHOT * this.#keepingMs);
        this.#end();
      });
    };
    step();
  }

  /**
   * Messages that arrived during a slice go first, since the check phase follows a poll of the ports. While entries
   * wait to be applied, the next slice waits too: all nodes of a machine write snapshots at the same time, and writes
   * have priority.
   */
  #scheduleSlice(step: () => void, tookMs: number): void {
    const appliedIndex = this.#options.appliedIndex();
    const isIdle = this.#appliedAtSlice === appliedIndex;
    this.#appliedAtSlice = appliedIndex;
    if (isIdle) setImmediate(step);
    else setTimeout(step, PAUSE_PER_SLICE * tookMs);
  }

  #endCooldown(): void {
    if (this.#cooldown !== null) clearTimeout(this.#cooldown);
    this.#cooldown = null;
  }

  /** Abandons an unfinished snapshot. */
  #end(): void {
    this.#keeping?.return();
    this.#keeping = null;
    const ended = this.#ended;
    this.#ended = [];
    for (const resolve of ended) resolve();
  }
}
