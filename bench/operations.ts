/**
 * What does each kind of operation cost? The metadata store in memory with 10,000 partitions: leader changes, and a mix
 * of writes on a cluster with many topics, beside the floor under the same loop, turn by turn; then topics created, and
 * reads, linearizable and local.
 */
import { startCluster, type MetadataStore } from '../src/index.ts';
import { benchmark } from './harness/benchmark.ts';
import { storeLoads } from './harness/store-loads.ts';
import type { Figure } from './report/figure.ts';
import { startFloor } from './floor.ts';
import {
  contender,
  countText,
  inTurns,
  levelOf,
  rateFigure,
  shareFigure,
  type Contender,
  type Turns,
} from './load/in-turns.ts';
import { leaderChanges, registerBrokers } from './load/leader-changes.ts';
import { MIX, mixedWrites } from './load/mixed-writes.ts';

const size = { topics: 100, partitionsEach: 100 };
/** Goal: in percent of the bare-thread baseline's rate, for 256 clients. */
const goals = { throughputPercent: 6 };
const manyClients = 256;

export async function measureOperations({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const turns: Turns = quick ? { rounds: 3, runMs: 300 } : { rounds: 5, runMs: 600 };
  await using floor = await startFloor();
  await using cluster = await startCluster({ nodes: 3 });
  const store = cluster.store();
  await registerBrokers(store);
  const updates = contender((await leaderChanges(store, 'operations', size)).call);
  await using busy = await startCluster({ nodes: 3 });
  await registerBrokers(busy.store());
  const mixed = contender(await mixedWrites(busy.store()));
  const many = await writeFigures({ floor: floor.run, cluster: updates, mixed }, turns);
  return quick ? many : [...many, ...(await otherOperations(store, updates, turns))];
}

async function writeFigures(sides: Record<'floor' | 'cluster' | 'mixed', Contender>, turns: Turns): Promise<Figure[]> {
  const { floor, cluster, mixed } = await inTurns(sides, manyClients, turns);
  const mix = `a mix of writes on ${MIX.topics.toLocaleString('en-US')} topics, ${countText(manyClients)}`;
  const work = `update leader on 10,000 partitions, ${countText(manyClients)}`;
  return [
    rateFigure(`floor beside update leader, ${countText(manyClients)}`, floor, { isReference: true }),
    rateFigure(work, cluster),
    shareFigure(`${work}: of the floor`, cluster, floor, { goal: { atLeast: goals.throughputPercent } }),
    rateFigure(mix, mixed),
    shareFigure(`${mix}: of the floor`, mixed, floor),
  ];
}

async function otherOperations(store: MetadataStore, updates: Contender, turns: Turns): Promise<Figure[]> {
  const reads = (['linearizable', 'local'] as const).map((consistency) => ({
    consistency,
    read: contender(() => store.getPartition('operations-000000', 0, { consistency })),
  }));
  const figures: Figure[] = [];
  const add = async (name: string, clients: number, run: Contender): Promise<void> => {
    const { it } = await inTurns({ it: run }, clients, turns);
    figures.push(rateFigure(`${name}, ${countText(clients)}`, it));
  };
  await add('update leader on 10,000 partitions', 1, updates);
  for (const clients of [1, 64]) {
    for (const { consistency, read } of reads) await add(`read a partition, ${consistency}`, clients, read);
  }
  const { measurements } = await benchmark(
    storeLoads.filter(({ name }) => name === 'createTopic'),
    { clients: [1, manyClients], repeats: turns.rounds },
  );
  for (const { clients, operationsPerSecond: value, repeats, latency, firstError, ...row } of measurements) {
    if (firstError !== undefined || latency === null) throw new Error(firstError);
    figures.push({
      name: `create topic of 3 partitions, ${countText(clients)}`,
      value,
      unit: 'ops/s',
      repeats,
      latency,
      ...levelOf([row]),
      note: '',
    });
  }
  return figures;
}
