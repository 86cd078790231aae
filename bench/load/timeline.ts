/**
 * Records the operations of successive runs: a histogram for each run, and a point for each interval, with the runs
 * laid end to end. Its memory does not depend on the number of operations.
 */
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { recordMs } from './latency.ts';

/** The operations that have ended in one interval. */
export interface TimelinePoint {
  /** The beginning of the interval. */
  readonly atMs: number;
  readonly operationsPerSecond: number;
  readonly failed: number;
  /** Null if no operation has succeeded. */
  readonly p99Us: number | null;
}

const SHORTEST_INTERVAL_MS = 100;
const MAX_PLANNED_POINTS = 600;

export class Timeline {
  readonly #intervalMs: number;
  readonly #points: TimelinePoint[] = [];
  /** Each latency is recorded once, here, and moves on when its interval or its run ends. */
  readonly #latest = createHistogram();
  #interval = createHistogram();
  /** The interval of the last point. */
  #previous = createHistogram();
  #run = createHistogram();
  #failed = 0;
  #lengthMs = 0;
  /** The clock's time at the end of the present interval. */
  #intervalEndsAt = 0;
  /** The clock's time at which the first run would have begun, without the pauses between the runs. */
  #origin = 0;

  /** `plannedMs`: the length of all runs. Without it, there is only one interval. */
  constructor(plannedMs = Number.MAX_SAFE_INTEGER) {
    this.#intervalMs = SHORTEST_INTERVAL_MS * Math.ceil(plannedMs / SHORTEST_INTERVAL_MS / MAX_PLANNED_POINTS);
  }

  /** The length of the runs that have ended. */
  get lengthMs(): number {
    return this.#lengthMs;
  }

  /** A rest of under half an interval joins the last point, since its own rate would only show how the run ended. */
  get points(): TimelinePoint[] {
    const atMs = this.#points.length * this.#intervalMs;
    const restMs = this.#lengthMs - atMs;
    const last = this.#points.at(-1);
    if (restMs <= 0) return [...this.#points];
    if (last === undefined || restMs >= this.#intervalMs / 2)
      return [...this.#points, pointOf(atMs, restMs, this.#interval, this.#failed)];
    const both = createHistogram();
    both.add(this.#previous);
    both.add(this.#interval);
    return this.#points.with(-1, pointOf(last.atMs, this.#intervalMs + restMs, both, last.failed + this.#failed));
  }

  beginRun(nowMs: number): void {
    this.#origin = nowMs - this.#lengthMs;
    this.#intervalEndsAt = this.#origin + (this.#points.length + 1) * this.#intervalMs;
  }

  addSuccess(nowMs: number, latencyMs: number): void {
    if (nowMs > this.#intervalEndsAt) this.#advance(nowMs);
    recordMs(this.#latest, latencyMs);
  }

  addFailure(nowMs: number): void {
    if (nowMs > this.#intervalEndsAt) this.#advance(nowMs);
    this.#failed += 1;
  }

  /** Returns the run's latencies in nanoseconds. */
  endRun(nowMs: number): RecordableHistogram {
    this.#advance(nowMs);
    this.#lengthMs = nowMs - this.#origin;
    const run = this.#run;
    this.#run = createHistogram();
    return run;
  }

  #advance(nowMs: number): void {
    this.#run.add(this.#latest);
    this.#interval.add(this.#latest);
    this.#latest.reset();
    for (; nowMs > this.#intervalEndsAt; this.#intervalEndsAt += this.#intervalMs) {
      const atMs = this.#points.length * this.#intervalMs;
      this.#points.push(pointOf(atMs, this.#intervalMs, this.#interval, this.#failed));
      [this.#previous, this.#interval] = [this.#interval, this.#previous];
      this.#interval.reset();
      this.#failed = 0;
    }
  }
}

function pointOf(atMs: number, lengthMs: number, latencyNs: RecordableHistogram, failed: number): TimelinePoint {
  const { count } = latencyNs;
  return {
    atMs,
    operationsPerSecond: (count * 1000) / lengthMs,
    failed,
    p99Us: count === 0 ? null : latencyNs.percentile(99) / 1000,
  };
}
