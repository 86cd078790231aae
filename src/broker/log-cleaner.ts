/** Chooses which log of a broker is compacted next, and does it step by step. */
import { cleanLog } from './log/cleaning.js';
import { compactionEnd, type CompactionOptions } from './log/compaction.js';
import type { LogFolder } from './log-folder.js';
import type { Replica } from './replication/replica.js';

/** Between two steps, the broker serves its clients. */
const PAUSE_MS = 1;
const RETRY_AFTER_MS = 60_000;

interface Cleaning {
  readonly replica: Replica;
  readonly unixMs: number;
  readonly steps: ReturnType<typeof cleanLog>;
}

export class LogCleaner {
  readonly #logs: Pick<LogFolder, 'attempt'>;
  /** When a compaction began that has failed. */
  readonly #failedAt = new WeakMap<Replica, number>();
  #current: Cleaning | null = null;
  #nextStepAt = 0;

  constructor(logs: Pick<LogFolder, 'attempt'>) {
    this.#logs = logs;
  }

  /** Does nothing while a log is being compacted. */
  choose(replicas: Iterable<Replica>, unixMs: number, producerExpiryMs?: number): void {
    if (this.#current !== null) return;
    for (const replica of replicas) {
      const { log, state, stableEnd, isWhole } = replica;
      if (state.compaction === null || !isWhole) continue;
      if (unixMs < (this.#failedAt.get(replica) ?? -Infinity) + RETRY_AFTER_MS) continue;
      const options: CompactionOptions = {
        ...state.compaction,
        unixMs,
        producerExpiryMs,
        stableEnd,
        cleanedTo: log.compactedTo,
      };
      const end = compactionEnd(log.closedSegments, options);
      if (end === null) continue;
      this.#current = { replica, unixMs, steps: cleanLog(log, options, { end, segmentBytes: state.segmentBytes }) };
      return;
    }
  }

  /** Does one step if it is due. Returns when the next one is. */
  work(now: number): number {
    if (this.#current === null) return Infinity;
    if (now < this.#nextStepAt) return this.#nextStepAt;
    this.#nextStepAt = now + PAUSE_MS;
    this.#step(this.#current);
    return this.#nextStepAt;
  }

  #step(cleaning: Cleaning): void {
    const { replica, unixMs, steps } = cleaning;
    this.#current = null;
    this.#failedAt.set(replica, unixMs);
    this.#logs.attempt(replica, () => {
      const { done, value } = steps.next();
      if (done !== true) this.#current = cleaning;
      else if (typeof value === 'number') replica.log.compactedTo = value;
      this.#failedAt.delete(replica);
    });
  }

  close(): void {
    this.#current?.steps.return(null);
    this.#current = null;
  }
}
