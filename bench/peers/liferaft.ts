/**
 * Conclave beside `@markwylde/liferaft`, the other Raft for Node.js. Each has three nodes in memory; liferaft's share
 * one thread, and their messages are plain calls. liferaft gets one command at a time, since concurrent commands take
 * the same place in its log and are lost.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { must } from '../../src/base/errors/assert.js';
import type { Figure } from '../report/figure.js';
import { contender, countText } from '../load/in-turns.js';
import { opaqueEntry, startOpaqueCluster } from '../load/opaque-entries.js';
import { MAX_WARM_UP_MS } from '../load/warm-up.js';
import { importInstalled, notInstalled } from './availability.js';
import { compareRates, loadsOf, ofLoad, runLoads, type Load, type Run } from './side-by-side.js';

const peer = 'liferaft, one at a time';
const manyClients = 256;
const startMs = 20_000;

export async function measureLiferaft({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const packages = [
    await importInstalled(() => import('@markwylde/liferaft')),
    await importInstalled(() => import('memdown')),
  ];
  if (packages.includes(null)) {
    const names = '@markwylde/liferaft@1.4.0 memdown@6.1.1';
    return [notInstalled('liferaft', `npm install --no-save --ignore-scripts ${names}`)];
  }
  const runMs = quick ? 500 : 800;
  const loads = loadsOf([manyClients, 1], runMs);
  const ofPeer: Run[] = [];
  const ofConclave: Run[][] = [];
  const rounds = quick ? 1 : 2;
  for (let round = 0; round < rounds; round += 1) {
    ofPeer.push(await runLiferaft(must(loads.at(-1), 'the lone client')));
    await using cluster = await startOpaqueCluster({});
    ofConclave.push(
      await runLoads(
        loads,
        contender(() => cluster.propose(opaqueEntry)),
      ),
    );
  }
  return loads.flatMap(({ clients }, load) => {
    const work = `writes of 128 bytes, memory, ${countText(clients)}`;
    const figures = compareRates({ work, peer, ofPeer, ofConclave: ofLoad(ofConclave, load) });
    return load === 0 ? figures : figures.slice(1); // the figure above shows the peer's rate
  });
}

async function runLiferaft(load: Load): Promise<Run> {
  const thread = new Worker(new URL('./liferaft-thread.js', import.meta.url), { workerData: load });
  try {
    const signal = AbortSignal.timeout(startMs + MAX_WARM_UP_MS + load.runMs);
    const [run] = (await once(thread, 'message', { signal })) as [Run];
    return run;
  } finally {
    await thread.terminate();
  }
}
