/**
 * How long does a read of a view take, which needs no message, and what does an open view cost writers? The reads are
 * scattered over 10,000 partitions.
 */
import { must } from '../src/base/errors/assert.ts';
import { startCluster, type MetadataStore, type MetadataView } from '../src/index.ts';
import { cpuTimeNs } from './load/cpu-time.ts';
import { median, type Figure } from './report/figure.ts';
import { contender, countText, inTurns, rateFigure, shareFigure, type Contender, type Turns } from './load/in-turns.ts';
import { leaderChanges, registerBrokers } from './load/leader-changes.ts';

const size = { topics: 100, partitionsEach: 100 };
const clients = 256;
const goals = { readNs: 1_000 };
const readsEach = 200_000;
/** A prime, so that every partition is visited before the first one comes again. */
const stride = 7919;

export async function measureView({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const turns: Turns = quick ? { rounds: 3, runMs: 300 } : { rounds: 7, runMs: 600 };
  await using cluster = await startCluster({ nodes: 3 });
  const store = cluster.store();
  await registerBrokers(store);
  const blind = contender((await leaderChanges(store, 'viewed', size)).call);
  const view = await store.view();
  const figures = [readFigure(view, quick ? 5 : 20)];
  view.close();
  if (quick) return figures;
  const results = await inTurns({ blind, viewed: withView(store, blind) }, clients, turns);
  const work = `update leader on 10,000 partitions, ${countText(clients)}`;
  return [
    ...figures,
    rateFigure(`${work}, no view`, results.blind),
    rateFigure(`${work}, a view is open`, results.viewed),
    shareFigure(`${work}: with a view, of the rate without`, results.viewed, results.blind),
  ];
}

function readFigure(view: MetadataView, rounds: number): Figure {
  const names = view.listTopics().map(({ name }) => name);
  const partitions = names.length * size.partitionsEach;
  let found = 0;
  const readAll = (): void => {
    for (let read = 0, next = 0; read < readsEach; read += 1) {
      next = (next + stride) % partitions;
      const name = must(names[Math.floor(next / size.partitionsEach)], 'a topic');
      if (view.getPartition(name, next % size.partitionsEach) !== undefined) found += 1;
    }
  };
  readAll();
  const repeats = Array.from({ length: rounds }, () => cpuTimeNs(readAll) / readsEach);
  const note = `${found.toLocaleString('en-US')} found`;
  return {
    name: 'view: read a partition',
    value: median(repeats),
    unit: 'ns',
    repeats,
    goal: { atMost: goals.readNs },
    note,
  };
}

function withView(store: MetadataStore, run: Contender): Contender {
  return async (count, durationMs) => {
    const view = await store.view();
    try {
      return await run(count, durationMs);
    } finally {
      view.close();
    }
  };
}
