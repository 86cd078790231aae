/**
 * Clusters with mixed options and faults follow each other on reused threads. Each starts empty and works, and memory,
 * threads and file handles stay level.
 * @long It starts 2,000 clusters in full, and 40 otherwise.
 * @alone Threads that another file has left for reuse would change its counts.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster, ClusterOptions } from '../../../src/index.ts';
import { withCluster } from '../../support/clusters.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { eventually } from '../../support/deadline.ts';
import { isInFull } from '../../support/in-full.ts';
import { logIn } from '../../support/kafka/logins.ts';
import { heldBytes } from '../../support/runtime/memory.ts';
import { countOpenHandles, countWorkerThreads } from '../../support/runtime/threads.ts';

const CLUSTERS = isInFull ? 2_000 : 40;
const SAMPLES = 10;
/** From the first half of the run to the second. The resident size includes free memory that the allocator keeps. */
const MAX_GROWTH = { threads: 1.25, handles: 1.25, heldBytes: 1.1, residentBytes: 1.5 };
const test = suite('many clusters on reused threads');

/** The lengths of the two lists and the period of data folders have no common divisor, so all combinations occur. */
const SHAPES: ((number: number) => ClusterOptions)[] = [
  () => ({ nodes: 1 }),
  () => ({ nodes: 3 }),
  () => ({ nodes: 1, brokers: 2 }),
  (number) => ({ nodes: 2, seed: number, snapshotEntries: 2 }),
  () => ({ nodes: 1, brokers: { count: 1, tls: true } }),
  (number) => ({ nodes: 1, brokers: { count: 1, sasl: { users: { alice: `password-${number}` } } } }),
  () => ({ nodes: 1, brokers: 1, schemaRegistry: true }),
];
const FAULTS: ((cluster: Cluster) => unknown)[] = [
  (cluster) => cluster.node(1).kill(),
  (cluster) => cluster.nodeIds.length > 1 && cluster.link(1, 2).cut(),
  (cluster) => cluster.brokerIds.length > 0 && cluster.disturbRequests({ api: 'Produce', error: 'INVALID_RECORD' }),
  (cluster) => cluster.node(1).stop(),
  (cluster) => cluster.brokerIds.length > 1 && cluster.broker(2).pause(),
  (cluster) => cluster.nodeIds.length > 1 && cluster.link(1, 2).setFaults({ dropRate: 1 }),
  (cluster) => cluster.brokerIds.length > 1 && cluster.brokerLink(1, 2).cut(),
  (cluster) => cluster.brokerIds.length > 1 && cluster.broker(1).kill(),
  (cluster) => cluster.nodeIds.length > 2 && cluster.node(3).pause(),
  (cluster) => cluster.node(1).takeSnapshot(),
  (cluster) => void cluster.store().deleteTopic('orders').catch(String),
];

async function use(cluster: Cluster, { brokers }: ClusterOptions, number: number): Promise<void> {
  const store = cluster.store();
  assert.is((await store.listBrokers()).length, cluster.brokerIds.length);
  assert.is(await store.getTopic('orders'), undefined);
  if (brokers === undefined) await store.registerBroker({ id: 1, addr: 'broker-1:9092' });
  else {
    await cluster.topic('orders').send(String(number).padEnd(100_000));
    assert.equal(
      (await cluster.topic('orders').messages()).map(({ value }) => Number(value)),
      [number],
    );
  }
  if (typeof brokers === 'object' && brokers.sasl !== undefined) {
    const logInAs = (id: number) => logIn(cluster.bootstrapServers[0], 'PLAIN', `\0alice\0password-${id}`);
    assert.is.not(await logInAs(number - SHAPES.length), await logInAs(number));
  }
  await FAULTS[number % FAULTS.length]?.(cluster);
}

function runCluster(number: number): Promise<void> {
  const run = (files: ClusterOptions) => {
    const options = { ...SHAPES[number % SHAPES.length]?.(number), ...files, proposalTimeoutMs: 60_000 };
    return withCluster(`cluster ${number}`, options, (cluster) => use(cluster, options, number));
  };
  return number % 5 === 0 ? withDataDir((dataDir) => run({ dataDir })) : run({});
}

test('each cluster starts empty, and nothing piles up', async () => {
  const samples: Record<keyof typeof MAX_GROWTH, number>[] = [];
  for (let number = 1; number <= CLUSTERS; number += 1) {
    await runCluster(number);
    if (number % (CLUSTERS / SAMPLES) !== 0) continue;
    const memory = { heldBytes: await heldBytes(), residentBytes: process.memoryUsage.rss() };
    samples.push({ threads: countWorkerThreads(), handles: countOpenHandles() ?? 0, ...memory });
  }
  console.log(JSON.stringify(samples));
  // In a short run, the heaps are still growing to their usual size.
  for (const name of isInFull ? (['threads', 'handles', 'heldBytes', 'residentBytes'] as const) : []) {
    const values = samples.map((sample) => sample[name]);
    // One sample of the held bytes can be 2 MB above its neighbours, so their median counts, and else the maximum.
    const rank = name === 'heldBytes' ? Math.floor(SAMPLES / 4) : -1;
    const level = (half: number[]): number => Number(half.sort((one, other) => one - other).at(rank));
    assert.ok(level(values.slice(SAMPLES / 2)) < MAX_GROWTH[name] * level(values.slice(0, SAMPLES / 2)), name);
  }
  assert.ok(
    samples.every(({ threads }) => threads <= 13),
    'three nodes, two brokers, a registry and the work on a data folder need 13 threads',
  );
  await eventually(() => countWorkerThreads() === 0, 'the idle threads end');
});

test.run();
