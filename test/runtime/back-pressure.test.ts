/**
 * Nodes that are paused for a long time under load: memory is bounded, writes continue, and the nodes catch up. A
 * metadata-store alone can only be paused from inside, so this is not a test of the public API.
 * @proof It measures memory while nodes stand still under a million writes.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { median } from '../../bench/report/figure.ts';
import { must } from '../../src/base/errors/assert.ts';
import { startHost } from '../../src/cluster/start-cluster.ts';
import { ClusterError, type MetadataStore } from '../../src/index.ts';
import { equalState, leaderAndFollowers, registerBrokers } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';

const CLIENTS = 256;
/** Until then the queues for the paused nodes fill up to their limits, and the heaps grow to their size. */
const FILLING_WRITES = 400_000;
/** Single readings differ by 50 MB, as the heaps of the threads are collected. */
const MEASURED_WRITES = 100_000;
/** If these were kept for a paused node, memory would grow by more than the limit. */
const FURTHER_WRITES = 500_000;
const MAX_GROWTH_BYTES = 50 * 1024 * 1024;
const TIMEOUT_MS = 400_000;

/** Clients that change leaders until stopped. The only error that they may see is `Overloaded`. */
function moveLeadersUntilStopped(store: MetadataStore): { done: () => number; stop: () => Promise<void> } {
  let done = 0;
  let stopped = false;
  const work = Promise.all(
    Array.from({ length: CLIENTS }, async (_, client) => {
      for (let epoch = 2; !stopped; epoch += 1) {
        try {
          await store.updateLeader('load', client, 1 + (epoch % 3), epoch);
          done += 1;
        } catch (error) {
          if (!(error instanceof ClusterError) || error.code !== 'Overloaded') throw error;
        }
      }
    }),
  );
  return {
    done: () => done,
    async stop() {
      stopped = true;
      await work;
    },
  };
}

/** The median of the resident memory until this many more writes are done. */
async function residentMemory(done: () => number, writes: number): Promise<number> {
  const end = done() + writes;
  const readings: number[] = [];
  await eventually(
    () => {
      readings.push(process.memoryUsage.rss());
      return done() >= end;
    },
    `${writes} writes`,
    TIMEOUT_MS,
  );
  return median(readings);
}

const test = suite('back-pressure');

test('a paused follower and a paused metadata-store cost a bounded amount of memory, and catch up', async () => {
  const { host, cluster } = await startHost({ nodes: 5 });
  try {
    const store = cluster.store();
    await registerBrokers(store, 3);
    await store.createTopic('load', { partitions: CLIENTS, replicationFactor: 3 });
    const { followers } = await leaderAndFollowers(cluster);
    const [first = 0, second = 0] = followers;
    const load = moveLeadersUntilStopped(store);
    await cluster.node(first).pause();
    const instance = must(must(host.nodes.get(second), 'second follower').instance, 'its life');
    await instance.store.pause(TIMEOUT_MS);
    await residentMemory(load.done, FILLING_WRITES);
    const before = await residentMemory(load.done, MEASURED_WRITES);
    await residentMemory(load.done, FURTHER_WRITES);
    const after = await residentMemory(load.done, MEASURED_WRITES);
    await cluster.node(first).resume();
    instance.store.resume();
    await load.stop();
    await cluster.waitForHealthy({ timeoutMs: TIMEOUT_MS });
    await equalState(cluster);
    const growth = after - before;
    assert.ok(growth <= MAX_GROWTH_BYTES, `resident memory grew by ${growth} bytes`);
  } finally {
    await cluster.stop();
  }
});

test.run();
