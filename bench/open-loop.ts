/**
 * How long does a write take when the load does not wait for responses? Leader changes that arrive at a fixed rate, in
 * memory; each latency counts from the intended arrival.
 */
import { benchmark } from './harness/benchmark.ts';
import { changingLeaders } from './harness/store-loads.ts';
import { levelOf } from './load/in-turns.ts';
import { latencyText } from './load/latency.ts';
import type { Figure } from './report/figure.ts';

export async function measureOpenLoop({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  // The highest rate comes first, since it warms the code up soonest.
  const rates = quick ? [10_000, 1000] : [40_000, 20_000, 10_000, 5000, 1000];
  const runMs = quick ? 500 : 3000;
  const { measurements } = await benchmark(changingLeaders, { rate: rates, clients: [4096], repeats: 1, runMs });
  return measurements.toReversed().map(({ rate = 0, latency, schedule, failed, firstError, ...row }): Figure => {
    if (latency === null || schedule === undefined) throw new Error(firstError);
    const notes = [`issued late by ${latencyText(schedule.lateness)}`];
    if (!schedule.isReached) notes.push('the rate was not reached');
    if (failed > 0) notes.push(`${failed.toLocaleString('en-US')} refused and not counted`);
    return {
      name: `update leader arriving ${rate.toLocaleString('en-US')} times a second: p99`,
      value: latency.p99Us / 1000,
      unit: 'ms',
      latency,
      ...levelOf([row]),
      chart: { chart: 'latency-by-rate', series: 'p99', at: rate },
      note: notes.join('; '),
    };
  });
}
