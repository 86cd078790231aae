/** The options `regions` and `linkDelayMs`. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { listFaults } from '../../../src/cluster/kafka/faults/faults-in-force.ts';
import { LinkHost } from '../../../src/cluster/hosts/link-host.ts';
import { resolveKafkaOptions } from '../../../src/cluster/kafka/options/kafka-options.ts';
import { describeDoubtfulRegions } from '../../../src/cluster/options/regions.ts';
import type { Cluster, ClusterOptions } from '../../../src/index.ts';
import { registerBrokers, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('regions');

/** The links whose threads delay both directions by the regions' delay. */
async function farLinks(cluster: Cluster): Promise<string[]> {
  const { links } = await cluster.metrics({ metadata: false });
  const far = links.filter(({ directions }) => directions.every(({ regionDelayMs }) => regionDelayMs !== undefined));
  return far.map(({ ends }) => ends.join('-')).sort();
}

async function faultsOf(cluster: Cluster): Promise<string[]> {
  return listFaults(cluster, await cluster.status(), await cluster.metrics()).map(({ text }) => text);
}

test('wrong regions and delays are refused', () => {
  const refusals: [unknown, RegExp][] = [
    [{ regions: [[1], [2, 3]] }, /regions needs linkDelayMs/],
    [{ regions: [[1, 2], [2]], linkDelayMs: 1 }, /Node 2 is listed twice/],
    [{ regions: [[1, 1]], linkDelayMs: 1 }, /Node 1 is listed twice/],
    [{ regions: [1, 2], linkDelayMs: 1 }, /arrays of node ids/],
    [{ regions: [['1']], linkDelayMs: 1 }, /arrays of node ids/],
    [{ linkDelayMs: 5_001 }, /from 0 to 5000/],
  ];
  for (const [options, message] of refusals) assert.throws(() => resolveKafkaOptions(options as object), message);
});

test('the default timeouts grow to fit the delay, and given ones win', () => {
  const timeoutsOf = (options: ClusterOptions): number[] => {
    const { electionTimeoutMs, proposalTimeoutMs, brokerSessionTimeoutMs } = resolveKafkaOptions(options);
    return [electionTimeoutMs, proposalTimeoutMs, brokerSessionTimeoutMs];
  };
  assert.equal(timeoutsOf({ linkDelayMs: 5 }), [300, 5_000, 9_000]);
  assert.equal(timeoutsOf({ linkDelayMs: 500 }), [5_000, 20_000, 20_000]);
  assert.equal(timeoutsOf({ linkDelayMs: 5, electionTimeoutMs: 9_000 }), [9_000, 36_000, 9_000]);
  assert.equal(timeoutsOf({ linkDelayMs: 500, electionTimeoutMs: 50, proposalTimeoutMs: 7 }), [50, 7, 20_000]);
  assert.equal(timeoutsOf({ electionTimeoutMs: 9_000 }), [9_000, 5_000, 9_000]);
});

test('the delay is no fault, and outlives a heal, a reset and a restart', () =>
  withCluster('regions', { regions: [[1, 2]], linkDelayMs: 40, proposalTimeoutMs: 30_000 }, async (cluster) => {
    assert.equal(await faultsOf(cluster), []);
    await cluster.link(1, 3).setFaults({ delayMs: 5 }, { from: 3 });
    assert.equal(await faultsOf(cluster), ['the link from node 3 to node 1 is delayed by 5 ms']);
    assert.equal((await cluster.link(1, 3).status()).delays, [
      { from: 1, delayMs: 40 },
      { from: 3, delayMs: 5 },
    ]);
    await cluster.node(3).kill();
    await cluster.reset();
    assert.equal(await farLinks(cluster), ['1-3', '2-3']);
    await cluster.transferLeadership(3);
    await registerBrokers(cluster.store(), 1);
    const startedAt = performance.now();
    await cluster.store().updateBroker(1, { rack: 'far' });
    assert.ok(performance.now() - startedAt >= 79);
  }));

test('a node that is added later is its own region, even if it is listed', async () => {
  const options = { nodes: 1, regions: [[1, 2]], linkDelayMs: 2, proposalTimeoutMs: 30_000 };
  const warnings = await warningsOf(() =>
    withCluster('added node', options, async (cluster) => {
      await cluster.addNode();
      assert.equal(await farLinks(cluster), ['1-2']);
    }),
  );
  assert.match(warnings.join(), 'The regions list 2, but the cluster has only the nodes 1.');
});

test('a new node joins the region of a present or a removed node, and the status numbers the regions', () =>
  withCluster('regionOf', { regions: [[2, 3]], linkDelayMs: 2, proposalTimeoutMs: 30_000 }, async (cluster) => {
    const regionsOf = async () => (await cluster.status()).nodes.map(({ id, region }) => `${id} in ${region}`);
    assert.equal(await regionsOf(), ['1 in 2', '2 in 1', '3 in 1']);
    await rejects(cluster.addNode({ regionOf: 4 }), { code: 'NodeNotFound', message: /Node 4 has never existed/ });
    await rejects(cluster.addNode({ regionOf: '1' as never }), /regionOf must be an integer/);
    await cluster.removeNode(3);
    await cluster.addNode({ regionOf: 3 });
    await cluster.addNode({ regionOf: 1 });
    assert.equal(await regionsOf(), ['1 in 2', '2 in 1', '4 in 1', '5 in 2']);
    assert.equal(await farLinks(cluster), ['1-2', '1-4', '2-5', '4-5']);
  }));

test('without a delay, regionOf is refused, and the status has no regions', () =>
  withCluster('no regions', { nodes: 1 }, async (cluster) => {
    await rejects(cluster.addNode({ regionOf: 1 }), /Start the cluster with linkDelayMs/);
    assert.equal(cluster.nodeIds, [1]);
    assert.not.ok('region' in (await cluster.node(1).status()));
  }));

test('a link that has crashed gets its delay again', async () => {
  const threads: { delayMs: number; crash: () => void }[] = [];
  const spawn = () => {
    const thread = { delayMs: 0, crash: () => undefined as unknown };
    threads.push(thread);
    const ended = new Promise((resolve) => (thread.crash = () => resolve({ kind: 'crashed' })));
    return { ended, setRegionDelay: (delayMs: number) => Promise.resolve((thread.delayMs = delayMs)) };
  };
  const link = new LinkHost({ ends: [1, 2], system: { spawn }, onRestart: () => undefined } as never);
  await link.setRegionDelay(70);
  threads[0]?.crash();
  await eventually(() => threads.length === 2, 'the restart');
  assert.is(threads[1]?.delayMs, 70);
});

test('one region for all nodes gets a warning, and so does an election timeout below the round trip', () => {
  const doubtsOf = (options: ClusterOptions) => describeDoubtfulRegions(resolveKafkaOptions(options), [1, 2, 3]).join();
  assert.match(doubtsOf({ regions: [[1, 2, 3]], linkDelayMs: 70 }), 'no link is delayed');
  assert.match(doubtsOf({ linkDelayMs: 200, electionTimeoutMs: 300 }), 'takes 400 ms');
  assert.is(doubtsOf({}) + doubtsOf({ regions: [[1, 2]], linkDelayMs: 5_000 }), '');
});

test('the health names the election timeout if delays prevent an election', () =>
  withCluster('slow regions', { linkDelayMs: 1_000, electionTimeoutMs: 300 }, async (cluster) => {
    await (await cluster.waitForLeader()).kill();
    const { problems } = await cluster.status();
    assert.is(problems[0], 'no leader: a round trip takes up to 2000 ms, while the election timeout is 300 ms');
  }));

test('a call that is too short for an election names both timeouts', () =>
  withCluster('short call', { electionTimeoutMs: 60_000 }, async (cluster) => {
    const view = await cluster.store().view();
    await rejects(view.waitForIndex(1e9, { timeoutMs: 1 }), ({ message }: Error) => !message.includes('election'));
    await (await cluster.waitForLeader()).pause();
    await rejects(
      cluster.store().listBrokers({ timeoutMs: 20 }),
      /timeout of \w+\(\) was 20 ms.*too short for an election.*election timeout of 60000 ms/,
    );
  }));

test.run();
