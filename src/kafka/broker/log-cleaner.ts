/** Chooses which log of a broker is compacted next, and does it step by step. */
import { cleanLog } from './log/cleaning.ts';
import { compactionEnd, type CompactionOptions } from './log/compaction.ts';
import type { LogFolder } from './log-folder.ts';
import type { Replica } from './replication/replica.ts';

/** The pause between two compaction steps, in which the broker serves its clients. */
const PAUSE_MS = 1;
const RETRY_AFTER_MS = 60_000;

interface Cleaning {
  readonly replica: Replica;
  readonly unixMs: number;
  readonly steps: ReturnType<typeof cleanLog>;
  /** Set only for a forced compaction. */
  readonly done?: () => void;
}

type Moment = Pick<CompactionOptions, 'unixMs' | 'producerExpiryMs'>;

interface Forced extends Moment {
  readonly replica: Replica;
  readonly ignoresRatio: boolean;
  readonly done: () => void;
}

export class LogCleaner {
  readonly #logs: Pick<LogFolder, 'attempt'>;
  /** The start time of each replica's last failed compaction. */
  readonly #failedAt = new WeakMap<Replica, number>();
  readonly #forced: Forced[] = [];
  #current: Cleaning | null = null;
  #nextStepAt = 0;

  constructor(logs: Pick<LogFolder, 'attempt'>) {
    this.#logs = logs;
  }

  /** Does nothing while a log is being compacted. */
  choose(replicas: Iterable<Replica>, unixMs: number, producerExpiryMs?: number): void {
    if (this.#current !== null || this.#forced.length > 0) return;
    for (const replica of replicas) {
      if (unixMs < (this.#failedAt.get(replica) ?? -Infinity) + RETRY_AFTER_MS) continue;
      this.#current = plan(replica, { unixMs, producerExpiryMs }, null);
      if (this.#current !== null) return;
    }
  }

  /** Compacts this log next. If its dirty ratio is too low, the old tombstones in the clean part are still removed. */
  force(forced: Forced): void {
    this.#forced.push(forced);
  }

  /** Does one step if it is due. Returns when the next one is. */
  work(now: number): number {
    while (this.#current === null) {
      const forced = this.#forced.shift();
      if (forced === undefined) return Infinity;
      this.#current = plan(forced.replica, forced, forced);
      if (this.#current === null) forced.done();
    }
    if (now < this.#nextStepAt) return this.#nextStepAt;
    this.#nextStepAt = now + (this.#current.done === undefined ? PAUSE_MS : 0);
    this.#step(this.#current);
    return this.#nextStepAt;
  }

  #step(cleaning: Cleaning): void {
    const { replica, unixMs, steps } = cleaning;
    this.#current = null;
    this.#failedAt.set(replica, unixMs);
    const goesOn = this.#logs.attempt(replica, () => {
      const { done, value } = steps.next();
      if (typeof value === 'number') replica.log.compactedTo = value;
      this.#failedAt.delete(replica);
      return done !== true;
    });
    if (goesOn === true) this.#current = cleaning;
    else cleaning.done?.();
  }

  close(): void {
    this.#current?.steps.return(null);
    this.#current = null;
  }
}

/** Null: there is nothing to do. */
function plan(replica: Replica, { unixMs, producerExpiryMs }: Moment, forced: Forced | null): Cleaning | null {
  const { log, state, lastStableOffset, isWhole } = replica;
  if (state.compaction === null || !isWhole || log.isClosed) return null;
  const options: CompactionOptions = {
    ...state.compaction,
    ...(forced?.ignoresRatio === true && { minDirtyRatio: 0 }),
    unixMs,
    producerExpiryMs,
    stableEnd: lastStableOffset,
    cleanedTo: log.compactedTo,
    agedMs: (offset) => log.agedMs(offset),
  };
  const end = compactionEnd(log.closedSegments, options) ?? (forced === null ? 0 : log.compactedTo);
  if (end === 0) return null;
  const steps = cleanLog(log, options, { end, segmentBytes: state.segmentBytes });
  return { replica, unixMs, steps, ...(forced && { done: forced.done }) };
}
