/** One node is killed and restarted from its files again and again, and no cycle leaves anything behind. */
import type { Cluster } from '../../../src/index.ts';
import { equalState, withCluster } from '../../support/clusters.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { heldBytes } from '../../support/runtime/memory.ts';
import { countOpenHandles, countWorkerThreads } from '../../support/runtime/threads.ts';

const WARM_UP_CYCLES = 100;
/**
 * The engine drops and creates objects by itself, which moves a single reading by more than a leak would. So memory is
 * the highest of several readings, and the number of handles the lowest.
 */
const READINGS = 3;
const CYCLES_BETWEEN = 20;

async function killAndRestart(cluster: Cluster, cycles: number): Promise<void> {
  const store = cluster.store();
  for (let cycle = 0; cycle < cycles; cycle += 1) {
    const node = cluster.node(2);
    await node.kill();
    await store.updateBroker(1, { rack: `rack-${cycle}` });
    await node.restart();
  }
  await cluster.waitForHealthy({ timeoutMs: 60_000 });
  await store.close();
}

export interface Footprint {
  readonly threads: number;
  readonly handles: number | undefined;
  readonly bytes: number;
}

async function footprint(cluster: Cluster): Promise<Footprint> {
  await equalState(cluster);
  return { threads: countWorkerThreads(), handles: countOpenHandles(), bytes: await heldBytes() };
}

async function highestFootprint(cluster: Cluster): Promise<Footprint> {
  let highest = await footprint(cluster);
  for (let reading = 1; reading < READINGS; reading += 1) {
    await killAndRestart(cluster, CYCLES_BETWEEN);
    const now = await footprint(cluster);
    const handles = Math.min(highest.handles ?? 0, now.handles ?? 0);
    highest = { ...now, handles, bytes: Math.max(highest.bytes, now.bytes) };
  }
  return highest;
}

export interface CycleReport {
  readonly before: Footprint;
  readonly after: Footprint;
}

/** The resources of a cluster before and after this many cycles, none of which may leak any. */
export function restartCycles(cycles: number): Promise<CycleReport> {
  const options = { snapshotEntries: 100, trailingEntries: 20 };
  return withDataDir((dataDir) =>
    withCluster(
      `${cycles} times killed and restarted`,
      { ...options, dataDir, reuseThreads: false },
      async (cluster) => {
        await cluster.store().registerBroker({ id: 1, addr: '127.0.0.1:9092' });
        await killAndRestart(cluster, WARM_UP_CYCLES);
        const before = await highestFootprint(cluster);
        await killAndRestart(cluster, cycles);
        return { before, after: await highestFootprint(cluster) };
      },
      100_000 + 500 * cycles,
    ),
  );
}
