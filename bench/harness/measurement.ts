/** Measures one row of the table: the warm-up, the runs, and their statistics. */
import { must } from '../../src/errors/assert.js';
import { messageOf } from '../../src/errors/errors.js';
import { realClock } from '../load/clock.js';
import type { LoopResult } from '../load/closed-loop.js';
import { countText, inTurns, rateOf, type Contender } from '../load/in-turns.js';
import { percentilesOf } from '../load/latency.js';
import { median, sum } from '../report/figure.js';
import type { PreparedLoad } from './load-runs.js';
import type { ResolvedOptions } from './options.js';
import type { Measurement, Throughput } from './types.js';

/** An offered rate counts as reached from this share on. */
const REACHED_SHARE = 0.95;

type Combination = Pick<Measurement, 'load' | 'nodes' | 'clients' | 'durability' | 'rate'>;
type Failures = Pick<LoopResult, 'failed' | 'firstError'>;

export function nameOf({ load, nodes, clients, durability, rate }: Combination): string {
  const offered = rate === undefined ? '' : `, at ${rate.toLocaleString('en-US')}/s`;
  return `${load}, ${nodes} ${nodes === 1 ? 'node' : 'nodes'}, ${countText(clients)}, ${durability}${offered}`;
}

/** The combinations of `clients` and `rate`, which are all measured on one cluster. */
export function levelsOf({ clients: counts, rate: rates }: ResolvedOptions): Pick<Combination, 'clients' | 'rate'>[] {
  return counts.flatMap((clients) => rates?.map((rate) => ({ clients, rate })) ?? [{ clients }]);
}

/** `sides`: this build's load, and then the checkout's. */
export async function measure(
  sides: readonly PreparedLoad[],
  combination: Combination,
  { warmUpMs, runMs, repeats }: ResolvedOptions,
  clock = realClock,
): Promise<Measurement> {
  const warmUpFailures = sides.map((): Failures[] => []);
  const contenders = sides.map((side, position): Contender => async (_, durationMs, isWarmUp) => {
    if (isWarmUp !== true) return side.run({ ...combination, durationMs });
    // A run can end early at `maxOperations`, so the warm-up may need many.
    const endsAt = clock.now() + durationMs;
    for (;;) {
      const run = await side.run({ ...combination, durationMs: Math.max(0, endsAt - clock.now()), isWarmUp });
      if (run.failed > 0) warmUpFailures[position]?.push({ failed: run.failed, firstError: run.firstError });
      if (clock.now() >= endsAt) return run;
    }
  });
  const turns = { rounds: repeats, runMs, warmUpMs, isBalanced: true };
  const results = await inTurns(Object.fromEntries(contenders.entries()), combination.clients, turns);
  const [own, checkout] = Object.values(results).map((runs, position): Throughput => {
    const warmUp = failuresOf(warmUpFailures[position] ?? []);
    return { ...throughputOf(runs, combination.rate), ...(warmUp.failed > 0 && { warmUp }) };
  });
  return { ...combination, ...must(own, 'this build has run'), ...(checkout && { checkout }) };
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
  return { ...throughput, cpuUs: null, schedule: { isReached, dropped, lateness } };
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
