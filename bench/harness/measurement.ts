/** Measures one row of the table: the warm-up, the runs, and their statistics. */
import { must } from '../../src/base/errors/assert.ts';
import type { Clock } from '../load/clock.ts';
import type { LoopResult } from '../load/closed-loop.ts';
import { ErrorCounter } from '../load/error-counts.ts';
import { GrowthWatch } from '../load/growth.ts';
import { countText, rateOf } from '../load/in-turns.ts';
import { percentilesOf } from '../load/latency.ts';
import { Timeline } from '../load/timeline.ts';
import type { WarmUp } from '../load/warm-up.ts';
import { median, sum } from '../report/figure.ts';
import type { ClusterWatch } from './cluster-watch.ts';
import type { PreparedLoad } from './load-runs.ts';
import type { ResolvedOptions } from './options.ts';
import type { OtherCpu } from './other-programs.ts';
import type { ThreadWatch } from './thread-watch.ts';
import type { Measurement, Throughput } from './types.ts';

/** An offered rate counts as reached from this share on. */
const REACHED_SHARE = 0.95;
/** The longest warm-up of a load that allows only one run for it. */
const SINGLE_WARM_UP_MS = 1_000;

type Combination = Pick<Measurement, 'load' | 'nodes' | 'clients' | 'durability' | 'rate' | 'linkDelayMs'>;

interface Watches {
  readonly threads: ThreadWatch;
  readonly cluster: ClusterWatch;
}

interface Build {
  readonly side: PreparedLoad;
  readonly watch: Watches | undefined;
  readonly runs: LoopResult[];
  readonly timeline: Timeline;
  readonly errors: ErrorCounter;
  readonly warmUpErrors: ErrorCounter;
}

interface Instruments {
  readonly warmUp: WarmUp;
  readonly clock: Clock;
  /** Absent if the clock is simulated. */
  readonly meterOtherCpu?: () => () => OtherCpu;
  /** One for each side. Absent if the clock is simulated. */
  readonly watches?: readonly Watches[];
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

/** `sides`: the load, and then that of `against` or of the checkout. */
export async function measure(
  sides: readonly PreparedLoad[],
  combination: Combination,
  { warmUpMs, runMs, repeats, onWarmUp, against }: ResolvedOptions,
  { warmUp, clock, meterOtherCpu, watches }: Instruments,
): Promise<Measurement> {
  const builds = sides.map((side, position): Build => ({
    side,
    watch: watches?.[position],
    runs: [],
    timeline: new Timeline(runMs * repeats),
    errors: new ErrorCounter(),
    warmUpErrors: new ErrorCounter(),
  }));
  const unmeasured = builds.map(
    ({ side, warmUpErrors: errors }) =>
      (durationMs: number) =>
        side.run({ ...combination, durationMs, errors, isWarmUp: true }),
  );
  const growth = watchGrowth(sides);
  let areLevel: boolean[] = [];
  if (warmUpMs !== undefined) for (const run of unmeasured) await repeatFor(warmUpMs, run, clock);
  else if (sides.every(({ maxOperations }) => maxOperations === undefined))
    areLevel = await warmUp.untilLevel(unmeasured, onWarmUp, growth);
  else for (const run of unmeasured) await run(SINGLE_WARM_UP_MS);
  const readOtherCpu = meterOtherCpu?.();
  await runInTurns(builds, { ...combination, durationMs: runMs }, repeats);
  const otherCpu = readOtherCpu?.();
  const summaries = await Promise.all(builds.map(summarize));
  const [own, other] = builds.map((build, position): Throughput => ({
    ...throughputOf(build.runs, combination.rate),
    ...failuresOf(build.errors),
    ...(build.warmUpErrors.counts.length > 0 && { warmUp: failuresOf(build.warmUpErrors) }),
    ...(warmUpMs === undefined && { isLevel: areLevel[position] ?? false }),
    ...(growth?.isGrowing === true && { isGrowing: true }),
    ...(build.side.maxOperations !== undefined && { maxOperations: build.side.maxOperations }),
    ...summaries[position],
    timeline: build.timeline.points,
  }));
  const otherSide = other && (against === undefined ? { checkout: other } : { against: other });
  return { ...combination, ...must(own, 'this build has run'), ...otherCpu, ...otherSide };
}

/** The sides warm up in turns, so the larger state ends the warm-up of both. */
function watchGrowth(sides: readonly PreparedLoad[]): GrowthWatch | undefined {
  const readers = sides.flatMap(({ readStateBytes }) => readStateBytes ?? []);
  if (readers.length === 0) return undefined;
  return new GrowthWatch(async () => Math.max(...(await Promise.all(readers.map((read) => read())))));
}

async function summarize({ watch }: Build): Promise<Partial<Throughput>> {
  return { ...(await watch?.threads.summarize()), ...(await watch?.cluster.summarize()) };
}

/** Neither build always runs first. No call between the runs goes unmeasured, since it could hide a stall. */
async function runInTurns(
  builds: readonly Build[],
  run: Combination & { readonly durationMs: number },
  repeats: number,
): Promise<void> {
  for (let round = 0; round < repeats; round += 1)
    for (const { side, watch, runs, errors, timeline } of round % 2 === 0 ? builds : builds.toReversed()) {
      const around = (loop: () => Promise<LoopResult>): Promise<LoopResult> =>
        watch?.threads.record(() => watch.cluster.record(timeline.lengthMs, loop)) ?? loop();
      runs.push(await side.run({ ...run, errors, timeline, around }));
    }
}

/** A run can end early at `maxOperations`, so a warm-up of a given length may need many. */
async function repeatFor(totalMs: number, run: (durationMs: number) => Promise<unknown>, clock: Clock): Promise<void> {
  const endsAt = clock.now() + totalMs;
  do await run(Math.max(0, endsAt - clock.now()));
  while (clock.now() < endsAt);
}

function throughputOf(runs: readonly LoopResult[], rate: number | undefined): Omit<Throughput, 'failed'> {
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
  };
  if (rate === undefined) return throughput;
  const dropped = sum(runs.map((run) => run.dropped ?? 0));
  const isReached = dropped === 0 && overallPerSecond >= REACHED_SHARE * rate;
  const lateness = percentilesOf(runs.flatMap(({ latenessNs }) => latenessNs ?? []));
  const isLimitedByClients = runs.some(({ queued = 0 }) => queued > 0);
  return { ...throughput, cpuUs: null, schedule: { isReached, dropped, isLimitedByClients, lateness } };
}

function failuresOf({ counts }: ErrorCounter): Pick<Throughput, 'failed' | 'firstError' | 'errors'> {
  const [first] = counts;
  if (first === undefined) return { failed: 0 };
  return {
    failed: sum(counts.map(({ count }) => count)),
    firstError: `${first.code}: ${first.message}`,
    errors: counts.toSorted((one, other) => other.count - one.count),
  };
}
