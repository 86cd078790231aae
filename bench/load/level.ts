/** Decides whether the cost of an operation has stopped changing, from a series of short runs. Pure. */
import { median, sum } from '../report/figure.ts';

/** One run of a warm-up. */
export interface Sample {
  readonly operations: number;
  readonly tookMs: number;
  /** The CPU time of all threads. */
  readonly cpuMs: number;
  /** At a fixed rate, where neither time depends on the work: the median latency. */
  readonly latencyUs?: number;
}

const MIN_SAMPLES = 6;
/** Before this many operations or this much CPU time, V8 compiles so steadily that twice the final cost looks level. */
const COMPILED_AFTER = { operations: 60_000, cpuMs: 15_000 };
/** Up to this many operations, the mix gains another quarter. */
const BATCHES_COMPILED_AFTER = 350_000;
/** A load that uses less of a core mostly waits, so the compiler hardly affects it. */
const BUSY_SHARE = 0.15;
/** A change counts as noise up to the usual change from one run to the next, within these bounds. */
const TOLERANCE = { least: 0.05, most: 0.15 };

/** `earlier`: the samples of earlier warm-ups in the same threads, which have compiled most of the code. */
export function isLevel(samples: readonly Sample[], earlier: readonly Sample[] = []): boolean {
  if (samples.length < MIN_SAMPLES) return false;
  if (!isFlat(samples.map(({ latencyUs, tookMs, operations }) => latencyUs ?? tookMs / operations))) return false;
  if (!isBusy(samples)) return true;
  return isCompiled([...earlier, ...samples]) && isFlat(samples.map(({ cpuMs, operations }) => cpuMs / operations));
}

/** Whether V8 may still be compiling the code that runs once for a batch. Noisy runs hide that slow gain. */
export function maySpeedUp(samples: readonly Sample[]): boolean {
  return (
    samples.length > 0 && isBusy(samples) && sum(samples.map(({ operations }) => operations)) < BATCHES_COMPILED_AFTER
  );
}

function isBusy(samples: readonly Sample[]): boolean {
  return median(samples.map(({ cpuMs, tookMs }) => cpuMs / tookMs)) >= BUSY_SHARE;
}

function isCompiled(samples: readonly Sample[]): boolean {
  return (
    sum(samples.map(({ operations }) => operations)) >= COMPILED_AFTER.operations ||
    sum(samples.map(({ cpuMs }) => cpuMs)) >= COMPILED_AFTER.cpuMs
  );
}

/** Compares the last quarter with the quarter before it. Medians ignore a garbage collection or a stall. */
function isFlat(costs: readonly number[]): boolean {
  const quarter = Math.ceil(costs.length / 4);
  const logs = costs.slice(-2 * quarter).map(Math.log);
  const noise = median(logs.slice(1).map((log, previous) => Math.abs(log - (logs[previous] ?? log))));
  const tolerance = Math.min(TOLERANCE.most, Math.max(TOLERANCE.least, noise));
  return Math.abs(median(logs.slice(quarter)) - median(logs.slice(0, quarter))) <= tolerance;
}
