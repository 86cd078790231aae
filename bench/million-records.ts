/**
 * Can a definition hold a million records? Three nodes with a data folder and default options are filled. Clients then
 * update scattered records while every node takes a snapshot, and the cluster is stopped and started again.
 */
import { startCluster, type Cluster } from '../src/index.ts';
import { withDataDir } from './load/data-dir.ts';
import jobs, { jobsMachine } from './load/jobs-machine.ts';
import { quantity, type Figure } from './report/figure.ts';

const RECORDS_A_COMMAND = 1_000;
const CLIENTS = 64;
/** Enough for an automatic snapshot to become due as well. */
const MIN_UPDATES = 30_000;
const PRIME = 7_919;

export async function measureMillionRecords(): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const records of [100_000, 1_000_000])
    figures.push(...(await withDataDir((dataDir) => measureSize(records, dataDir))));
  return figures;
}

async function measureSize(records: number, dataDir: string): Promise<Figure[]> {
  const name = `${records.toLocaleString('en-US')} records`;
  const figures: Figure[] = [];
  {
    await using cluster = await startCluster({ stateMachine: jobsMachine, dataDir });
    const client = cluster.client(jobs);
    for (let added = 0; added < records; added += RECORDS_A_COMMAND) await client.add(RECORDS_A_COMMAND);
    const { updates, failed, longestMs } = await updateDuringSnapshots(cluster, records);
    const resident = `the process has ${quantity(process.memoryUsage.rss() / 1e6, 'MB')}`;
    figures.push(
      { name: `${name}: longest call`, value: longestMs, unit: 'ms', note: `of ${updates} updates` },
      { name: `${name}: calls that failed`, value: failed, unit: 'calls', goal: { atMost: 0 }, note: '' },
      { name: `${name}: heap of one replica`, value: (await client.heapBytes()) / 1e6, unit: 'MB', note: resident },
    );
  }
  const startedAt = performance.now();
  await using cluster = await startCluster({ stateMachine: jobsMachine, dataDir });
  const counts = await Promise.all(cluster.nodeIds.map((node) => cluster.client(jobs, { node }).count()));
  if (counts.some((count) => count !== records)) throw new Error(`The nodes have ${counts.join(', ')} records.`);
  const value = performance.now() - startedAt;
  return [...figures, { name: `${name}: start`, value, unit: 'ms', note: 'until every node has served a query' }];
}

async function updateDuringSnapshots(cluster: Cluster, records: number) {
  const client = cluster.client(jobs);
  const result = { updates: 0, failed: 0, longestMs: 0 };
  let areTaken = false;
  async function update(): Promise<void> {
    while (!areTaken || result.updates < MIN_UPDATES) {
      const calledAt = performance.now();
      result.updates += 1;
      await client.retry((result.updates * PRIME) % records).catch(() => (result.failed += 1));
      result.longestMs = Math.max(result.longestMs, performance.now() - calledAt);
    }
  }
  const snapshots = Promise.all(cluster.nodeIds.map((id) => cluster.node(id).takeSnapshot({ timeoutMs: 300_000 })));
  await Promise.all([snapshots.finally(() => (areTaken = true)), ...Array.from({ length: CLIENTS }, update)]);
  return result;
}
