/** Measures one row of the table: the warm-up, the runs, and their statistics. */
import { must } from '../../src/base/errors/assert.js';
import { messageOf } from '../../src/base/errors/errors.js';
import type { Clock } from '../load/clock.js';
import type { LoopResult } from '../load/closed-loop.js';
import { GrowthWatch } from '../load/growth.js';
import { countText, rateOf } from '../load/in-turns.js';
import { percentilesOf } from '../load/latency.js';
import type { WarmUp } from '../load/warm-up.js';
import { median, sum } from '../report/figure.js';
import type { PreparedLoad } from './load-runs.js';
import type { ResolvedOptions } from './options.js';
import type { OtherCpu } from './other-programs.js';
import type { ThreadWatch } from './thread-watch.js';
import type { Measurement, Throughput } from './types.js';

/** An offered rate counts as reached from this share on. */
const REACHED_SHARE = 0.95;
/** The longest warm-up of a load that allows only one run for it. */
const SINGLE_WARM_UP_MS = 1_000;

type Combination = Pick<Measurement, 'load' | 'nodes' | 'clients' | 'durability' | 'rate' | 'linkDelayMs'>;
type Failures = Pick<LoopResult, 'failed' | 'firstError'>;

interface Build {
  readonly side: PreparedLoad;
  readonly watch: ThreadWatch | undefined;
  readonly runs: LoopResult[];
  readonly warmUpFailures: Failures[];
}

interface Instruments {
  readonly warmUp: WarmUp;
  readonly clock: Clock;
  /** Absent if the clock is simulated. */
  readonly meterOtherCpu?: () => () => OtherCpu;
  /** One for each side. Absent if the clock is simulated. */
  readonly threads?: readonly ThreadWatch[];
}

/** Saved rows are found by their names. A delay of 0 is not named, so that it compares with a run without delays. */
export function nameOf({ load, nodes, clients, durability, rate, linkDelayMs = 0 }: Combination): string {
  const delay = linkDelayMs === 0 ? '' : `, ${linkDelayMs} ms delay`;
  const offered = rate === undefined ? '' : `, at ${rate.toLocaleString('en-US')}/s`;
  return `${load}, ${nodes} ${nodes === 1 ? 'node' : 'nodes'}, ${countText(clients)}, ${durability}${delay}${offered}`;
}

/** The combinations of `clients`, `rate` and `linkDelayMs`, which are all measured on one cluster. */
export function levelsOf({
  clients: counts,
  rate: rates,
  linkDelayMs: delays,
}: ResolvedOptions): Pick<Combination, 'clients' | 'rate' | 'linkDelayMs'>[] {
  const levels = counts.flatMap((clients) => rates?.map((rate) => ({ clients, rate })) ?? [{ clients }]);
  return delays?.flatMap((linkDelayMs) => levels.map((level) => ({ ...level, linkDelayMs }))) ?? levels;
}

/** `sides`: this build's load, and then the checkout's. */
export async function measure(
  sides: readonly PreparedLoad[],
  combination: Combination,
  { warmUpMs, runMs, repeats, onWarmUp }: ResolvedOptions,
  { warmUp, clock, meterOtherCpu, threads }: Instruments,
): Promise<Measurement> {
  const { maxOperations, readStateBytes } = must(sides[0], 'this build has a load');
  const builds = sides.map((side, position): Build => ({
    side,
    watch: threads?.[position],
    runs: [],
    warmUpFailures: [],
  }));
  const unmeasured = builds.map(({ side, warmUpFailures }) => async (durationMs: number) => {
    const run = await side.run({ ...combination, durationMs, isWarmUp: true });
    if (run.failed > 0) warmUpFailures.push({ failed: run.failed, firstError: run.firstError });
    return run;
  });
  // Both builds run the same load, so this build's state stands for both.
  const growth = readStateBytes === null ? undefined : new GrowthWatch(readStateBytes);
  let areLevel: boolean[] = [];
  if (warmUpMs !== undefined) for (const run of unmeasured) await repeatFor(warmUpMs, run, clock);
  else if (maxOperations === undefined) areLevel = await warmUp.untilLevel(unmeasured, onWarmUp, growth);
  else for (const run of unmeasured) await run(SINGLE_WARM_UP_MS);
  const readOtherCpu = meterOtherCpu?.();
  await runInTurns(builds, { ...combination, durationMs: runMs }, repeats);
  const otherCpu = readOtherCpu?.();
  const summaries = await Promise.all(builds.map(async ({ watch }) => await watch?.summarize()));
  const [own, checkout] = builds.map(({ runs, warmUpFailures }, position): Throughput => {
    const failures = failuresOf(warmUpFailures);
    return {
      ...throughputOf(runs, combination.rate),
      ...(failures.failed > 0 && { warmUp: failures }),
      ...(warmUpMs === undefined && { isLevel: areLevel[position] ?? false }),
      ...(growth?.isGrowing === true && { isGrowing: true }),
      ...(maxOperations !== undefined && { maxOperations }),
      ...summaries[position],
    };
  });
  return { ...combination, ...must(own, 'this build has run'), ...otherCpu, ...(checkout && { checkout }) };
}

/** Neither build always runs first. No call between the runs goes unmeasured, since it could hide a stall. */
async function runInTurns(
  builds: readonly Build[],
  run: Parameters<PreparedLoad['run']>[0],
  repeats: number,
): Promise<void> {
  for (let round = 0; round < repeats; round += 1)
    for (const { side, watch, runs } of round % 2 === 0 ? builds : builds.toReversed())
      runs.push(await side.run({ ...run, around: watch?.record }));
}

/** A run can end early at `maxOperations`, so a warm-up of a given length may need many. */
async function repeatFor(totalMs: number, run: (durationMs: number) => Promise<unknown>, clock: Clock): Promise<void> {
  const endsAt = clock.now() + totalMs;
  do await run(Math.max(0, endsAt - clock.now()));
  while (clock.now() < endsAt);
}

function throughputOf(runs: readonly LoopResult[], rate: number | undefined): Throughput {
  const repeats = runs.map(rateOf);
  const operationsPerSecond = median(repeats);
  const succeeded = runs.filter(({ latencyNs }) => latencyNs.count > 0);
  const histograms = succeeded.map(({ latencyNs }) => latencyNs);
  const overallPerSecond = (1000 * sum(histograms.map(({ count }) => count))) / sum(runs.map(({ tookMs }) => tookMs));
  const throughput = {
    operationsPerSecond,
    overallPerSecond,
    repeats,
    spreadPercent: operationsPerSecond && (50 * (Math.max(...repeats) - Math.min(...repeats))) / operationsPerSecond,
    latency: succeeded.length === 0 ? null : percentilesOf(histograms),
    latencyRepeats: histograms.map((histogram) => percentilesOf([histogram])),
    cpuUs: succeeded.length === 0 ? null : median(succeeded.map(({ cpuUs }) => cpuUs)),
    ...failuresOf(runs),
  };
  if (rate === undefined) return throughput;
  const dropped = sum(runs.map((run) => run.dropped ?? 0));
  const isReached = dropped === 0 && overallPerSecond >= REACHED_SHARE * rate;
  const lateness = percentilesOf(runs.flatMap(({ latenessNs }) => latenessNs ?? []));
  const isLimitedByClients = runs.some(({ queued = 0 }) => queued > 0);
  return { ...throughput, cpuUs: null, schedule: { isReached, dropped, isLimitedByClients, lateness } };
}

function failuresOf(runs: readonly Failures[]): Pick<Throughput, 'failed' | 'firstError'> {
  const first = runs.find(({ failed }) => failed > 0);
  return {
    failed: sum(runs.map(({ failed }) => failed)),
    ...(first && { firstError: describeError(first.firstError) }),
  };
}

function describeError(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? `${String(error.code)}: ` : '';
  return code + messageOf(error);
}
