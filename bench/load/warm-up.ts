/** The default warm-up: short unmeasured runs until the cost is level, the state keeps growing, or time is up. */
import { realClock, type Clock } from './clock.ts';
import type { LoopResult } from './closed-loop.ts';
import type { GrowthWatch } from './growth.ts';
import { isLevel, maySpeedUp, type Sample } from './level.ts';

const RUN_MS = 250;
const MIN_WARM_UP_MS = 3_000;
/** The minimum for a cluster's first row, while it may still speed up. */
const FIRST_WARM_UP_MS = 20_000;
const MAX_WARM_UP_MS = 30_000;
/** The rows of a cluster share `totalMs`, which keeps `bench ops` within two minutes. Each is sure of `reservedMs`. */
const BUDGET = { totalMs: 88_000, perRowMs: 5_500, reservedMs: 4_000 };

/** The times are those of one build. */
export interface WarmUpProgress {
  readonly elapsedMs: number;
  readonly limitMs: number;
  readonly isDone: boolean;
}

/** Warms up the rows that are measured on one cluster, or on one cluster of each build. */
export class WarmUp {
  readonly #clock: Clock;
  readonly #earlier: Sample[][] = [];
  #spareMs: number;

  constructor(rows = 1, clock = realClock) {
    this.#clock = clock;
    this.#spareMs = Math.max(BUDGET.totalMs, rows * BUDGET.perRowMs) - rows * BUDGET.reservedMs;
  }

  /** Returns whether each build has become level. The builds take turns to the end, so that none is warmer. */
  async untilLevel(
    runs: readonly ((durationMs: number) => Promise<LoopResult>)[],
    onProgress?: (progress: WarmUpProgress) => void,
    growth?: GrowthWatch,
  ): Promise<boolean[]> {
    const limitMs = Math.min(MAX_WARM_UP_MS, BUDGET.reservedMs + Math.max(0, this.#spareMs));
    const builds = runs.map((run, position) => {
      return { run, samples: [] as Sample[], earlier: this.#earlier[position] ?? [], isLevel: false };
    });
    const startedAt = this.#clock.now();
    let elapsedMs = 0;
    while (elapsedMs < limitMs && (await growth?.check(elapsedMs)) !== true) {
      onProgress?.({ elapsedMs, limitMs, isDone: false });
      for (const { run, samples } of builds) samples.push(...sampleOf(await run(RUN_MS)));
      elapsedMs = (this.#clock.now() - startedAt) / builds.length;
      if (!mayEnd(builds, elapsedMs)) continue;
      for (const build of builds) build.isLevel ||= isLevel(build.samples, build.earlier);
      // A load whose operations all fail has nothing to wait for.
      if (builds.every((build) => build.isLevel || build.samples.length === 0)) break;
    }
    onProgress?.({ elapsedMs, limitMs, isDone: true });
    this.#spareMs += BUDGET.reservedMs - elapsedMs;
    for (const [position, { earlier, samples }] of builds.entries()) this.#earlier[position] = earlier.concat(samples);
    return builds.map((build) => build.isLevel);
  }
}

function mayEnd(builds: readonly Record<'samples' | 'earlier', Sample[]>[], elapsedMs: number): boolean {
  const isCold = builds.some(({ samples, earlier }) => earlier.length === 0 && maySpeedUp(samples));
  return elapsedMs >= (isCold ? FIRST_WARM_UP_MS : MIN_WARM_UP_MS);
}

/** Empty if no operation has succeeded. */
function sampleOf({ latencyNs: { count: operations }, tookMs, cpuUs, medianUs, latenessNs }: LoopResult): Sample[] {
  if (operations === 0) return [];
  // An open loop does not measure its CPU time, and counts as one busy core.
  if (latenessNs !== undefined) return [{ operations, tookMs, cpuMs: tookMs, latencyUs: medianUs }];
  return [{ operations, tookMs, cpuMs: (cpuUs * operations) / 1000 }];
}
