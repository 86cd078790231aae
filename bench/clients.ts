/**
 * How fast is replication, by the number of clients? Opaque entries of 128 bytes on a state machine that does nothing,
 * in memory, alternating with the bare-thread baseline (`floor.ts`) under the same loop. The benchmark `operations`
 * measures what a state machine adds.
 */
import type { Figure } from './report/figure.ts';
import { startFloor } from './floor.ts';
import {
  contender,
  countText,
  inTurns,
  medianFigure,
  medianOf,
  rateFigure,
  ratios,
  shareFigure,
  type Turns,
} from './load/in-turns.ts';
import { opaqueEntry, startOpaqueCluster } from './load/opaque-entries.ts';

/** Goals: the latency as a multiple of the bare-thread baseline's, and the throughput in percent of it. */
const goals = { latencyRatio: 3.5, throughputPercent: 21 };
const withThroughputGoal = [256, 1024];

export async function measureClients({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const counts = quick ? [1, 256, 1024] : [1, 16, 64, 256, 1024, 4096];
  const turns: Turns = quick ? { rounds: 3, runMs: 300 } : { rounds: 5, runMs: 600 };
  await using floor = await startFloor();
  await using cluster = await startOpaqueCluster({});
  const propose = contender(() => cluster.propose(opaqueEntry));
  const figures: Figure[] = [];
  for (const clients of counts) {
    const results = await inTurns({ floor: floor.run, cluster: propose }, clients, turns);
    figures.push(...figuresOf(clients, results));
  }
  return figures;
}

function figuresOf(
  clients: number,
  { floor, cluster }: Awaited<ReturnType<typeof inTurns<'floor' | 'cluster'>>>,
): Figure[] {
  const work = `writes of 128 bytes, ${countText(clients)}`;
  const chart = 'throughput-by-clients';
  const rate = rateFigure(work, cluster, { chart: { chart, series: 'Conclave, memory', at: clients } });
  const floorRate = rateFigure(`floor, ${countText(clients)}`, floor, {
    isReference: true,
    chart: { chart, series: 'floor: bare threads', at: clients },
  });
  const share = shareFigure(
    `${work}: of the floor`,
    cluster,
    floor,
    withThroughputGoal.includes(clients) ? { goal: { atLeast: goals.throughputPercent } } : {},
  );
  if (clients !== 1) return [floorRate, rate, share];
  const ratio = { unit: 'x', ...ratios(cluster, floor, medianOf), goal: { atMost: goals.latencyRatio } } as const;
  return [
    floorRate,
    rate,
    share,
    medianFigure(`floor, ${countText(clients)}: median`, floor, { isReference: true }),
    medianFigure(`${work}: median`, cluster),
    { name: `${work}: median, in times of the floor's`, ...ratio, note: '' },
  ];
}
