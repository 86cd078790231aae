/**
 * What do files cost? The same leader changes run in turns on three clusters: one in memory, one whose nodes sync every
 * batch before they acknowledge it, and one that leaves the syncing to the system. Also measured: the cost of one sync
 * on that disk, and the bytes that reach the disks for each byte of an operation.
 */
import { startCluster, type Cluster } from '../src/index.ts';
import { runClosedLoop, type LoopResult } from './load/closed-loop.ts';
import { checkSyncsReachDisk, diskBytesWritten, measureSyncUs, withDataDir } from './load/data-dir.ts';
import { median, type Figure } from './report/figure.ts';
import { contender, countText, inTurns, medianFigure, rateFigure, shareFigure, type Turns } from './load/in-turns.ts';
import { leaderChanges, registerBrokers, type LeaderChanges } from './load/leader-changes.ts';

type Mode = 'memory' | 'os' | 'fsync';
type ModeResults = Record<Mode, LoopResult[]>;

const state = { topics: 1, partitionsEach: 16 };
/** Goal: with fsync, this percentage of the rate in memory, for 1,024 clients. */
const goals = { throughputPercent: 40 };
const withThroughputGoal = 1024;
const probedSyncs = 300;

export async function measureDurability({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  checkSyncsReachDisk();
  return withDataDir((osDir) => withDataDir((fsyncDir) => measureIn(osDir, fsyncDir, quick)));
}

async function measureIn(osDir: string, fsyncDir: string, quick: boolean): Promise<Figure[]> {
  const turns: Turns = quick ? { rounds: 3, runMs: 300 } : { rounds: 5, runMs: 600 };
  const syncUs = measureSyncUs(fsyncDir, probedSyncs);
  await using fsyncCluster = await startCluster({ nodes: 3, dataDir: fsyncDir, durability: 'fsync' });
  const fsync = await changesOf(fsyncCluster);
  const amplification = quick ? [] : await diskBytes(fsync, turns.runMs * 3);
  await using memoryCluster = await startCluster({ nodes: 3 });
  await using osCluster = await startCluster({ nodes: 3, dataDir: osDir, durability: 'os' });
  const contenders = {
    memory: contender((await changesOf(memoryCluster)).call),
    os: contender((await changesOf(osCluster)).call),
    fsync: contender(fsync.call),
  };
  const figures: Figure[] = [...amplification];
  for (const clients of quick ? [withThroughputGoal] : [1, 256, 1024]) {
    const results = await inTurns(contenders, clients, turns);
    figures.push(...(clients === 1 ? oneClient(results, syncUs) : manyClients(clients, results)));
  }
  return figures;
}

async function changesOf(cluster: Cluster): Promise<LeaderChanges> {
  const store = cluster.store();
  await registerBrokers(store);
  return leaderChanges(store, 'durability', state);
}

function oneClient(results: ModeResults, syncUs: number): Figure[] {
  const memoryUs = median(results.memory.map(({ medianUs }) => medianUs));
  const fsync = {
    goal: { atMost: 3 * (syncUs + memoryUs) },
    note: 'goal: three times the sum of one sync of this disk and the latency in memory',
  };
  const note = `${probedSyncs} in a row`;
  return [
    { name: 'one write and sync of this disk: median', value: syncUs, unit: 'µs', isReference: true, note },
    ...(['memory', 'os', 'fsync'] as const).map((mode) => {
      return medianFigure(
        `update leader, ${mode}, ${countText(1)}: median`,
        results[mode],
        mode === 'fsync' ? fsync : {},
      );
    }),
  ];
}

function manyClients(clients: number, results: ModeResults): Figure[] {
  const work = (mode: Mode): string => `update leader, ${mode}, ${countText(clients)}`;
  const goal = clients === withThroughputGoal ? { goal: { atLeast: goals.throughputPercent } } : {};
  return [
    ...(['memory', 'os', 'fsync'] as const).map((mode) => rateFigure(work(mode), results[mode])),
    shareFigure(`${work('fsync')}: of memory mode`, results.fsync, results.memory, goal),
  ];
}

/** Runs before the other clusters write anything, since it counts the bytes of the whole process. */
async function diskBytes({ call, operationBytes }: LeaderChanges, runMs: number): Promise<Figure[]> {
  await runClosedLoop(256, runMs / 2, call);
  const before = { disk: diskBytesWritten(), operations: operationBytes() };
  await runClosedLoop(256, runMs, call);
  const after = { disk: diskBytesWritten(), operations: operationBytes() };
  if (before.disk === null || after.disk === null) return [];
  const value = (after.disk - before.disk) / (after.operations - before.operations);
  const note = 'fsync, 256 clients, three nodes together, as the system counts written blocks';
  return [{ name: 'disk bytes for each operation byte', value, unit: 'x', note }];
}
