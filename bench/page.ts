/**
 * What does an open live page cost writers? Leader changes on 10,000 partitions with and without an open page, in
 * turns. A thread that reads and draws nothing stands in for the browser, since a browser usually draws on its user's
 * machine.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { startCluster } from '../src/index.ts';
import { startService } from '../src/service/service.ts';
import type { Figure } from './report/figure.ts';
import { contender, countText, inTurns, rateFigure, shareFigure, type Contender, type Turns } from './load/in-turns.ts';
import { leaderChanges, registerBrokers } from './load/leader-changes.ts';
import type { FromViewer, ToViewer } from './page-viewer.ts';

const size = { topics: 100, partitionsEach: 100 };
const clients = 256;
/** Goal: in percent of the rate without a page. */
const goals = { sharePercent: 80 };
const serving = { host: '127.0.0.1', port: 0, token: null, readOnly: true, version: '' };

export async function measurePage({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const turns: Turns = quick ? { rounds: 5, runMs: 600 } : { rounds: 11, runMs: 1_000 };
  await using cluster = await startCluster({ nodes: 3 });
  const store = cluster.store();
  await registerBrokers(store);
  const unseen = contender((await leaderChanges(store, 'page', size)).call);
  const service = await startService({ engine: 'embedded', handle: cluster }, serving);
  const viewer = new Worker(new URL('./page-viewer.ts', import.meta.url), { workerData: service.url });
  const rates: number[] = [];
  try {
    const results = await inTurns({ unseen, seen: withViewer(viewer, unseen, rates) }, clients, turns);
    const work = `update leader on 10,000 partitions, ${countText(clients)}`;
    const note = `${Math.round(Math.max(...rates) / 1_000).toLocaleString('en-US')} kB/s or less to the page`;
    return [
      rateFigure(`${work}, no live page`, results.unseen),
      rateFigure(`${work}, a live page is open`, results.seen, { note }),
      shareFigure(`${work}: with a live page, of the rate without`, results.seen, results.unseen, {
        goal: { atLeast: goals.sharePercent },
      }),
    ];
  } finally {
    await viewer.terminate();
    await service.close();
  }
}

/** `rates` receives the bytes per second of the viewer's stream. */
function withViewer(viewer: Worker, run: Contender, rates: number[]): Contender {
  const post = async (message: ToViewer): Promise<FromViewer> => {
    const answered = once(viewer, 'message') as Promise<[FromViewer]>;
    viewer.postMessage(message);
    return (await answered)[0];
  };
  return async (count, durationMs) => {
    await post('open');
    const result = await run(count, durationMs);
    const { bytes } = await post('close');
    rates.push((bytes * 1_000) / durationMs);
    return result;
  };
}
