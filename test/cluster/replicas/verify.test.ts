/**
 * `cluster.verify()` compares the states of running nodes.
 * @long Its clusters run under load.
 */
import { rejects } from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { leaderAndFollowers, registerBrokers, snapshotAll, whileWriting, withCluster } from '../../support/clusters.ts';
import ledger, { ledgerAt } from '../../support/machines/ledger-machine.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { eventually } from '../../support/deadline.ts';
import { rewriteSnapshot } from '../../support/storage/damaged-files.ts';
import till from '../../support/machines/till-machine.ts';

const test = suite('verify');
const OPTIONS = { stateMachine: ledgerAt(), proposalTimeoutMs: 60_000 };
/** The hashes of the writes would report the difference first. */
const UNHASHED = { ...OPTIONS, compareResults: false };
const EQUAL = { equal: true, compared: [1, 2, 3], skipped: [], difference: null };

test('it compares all nodes when they are new, idle and under load, and adds no log entry', () =>
  withCluster('equal', OPTIONS, async (cluster) => {
    const { index } = await cluster.verify();
    assert.equal(await cluster.verify(), { ...EQUAL, index });
    const client = cluster.client(ledger);
    await client.fill(1_200);
    await whileWriting(
      () => client.add(1),
      async () => {
        for (let round = 0; round < 5; round += 1) {
          const written = await client.add(2);
          for (const { index: at, ...report } of await Promise.all([cluster.verify(), cluster.verify()])) {
            assert.equal(report, EQUAL);
            assert.ok(at >= written.index);
          }
        }
      },
    );
  }));

test('under load it names the nodes and the path of a difference, and the cluster stays healthy', () =>
  withCluster('different', UNHASHED, async (cluster) => {
    const client = cluster.client(ledger);
    await client.fill(1_200);
    await client.drift(2, 1_100);
    const { equal, index, difference } = await whileWriting(
      () => client.add(1),
      () => cluster.verify(),
    );
    assert.equal([equal, difference], [false, { index, groups: [[1, 3], [2]], path: 'state.pages.get(1100)' }]);
    await cluster.waitForHealthy();
  }));

test('with compareResults: false it only reports', () =>
  withDataDir((folder) =>
    withCluster('reported', UNHASHED, async (cluster) => {
      await cluster.client(ledger).drift(2, 0);
      assert.is((await cluster.verify()).equal, false);
      assert.is((await cluster.waitForHealthy()).divergence, undefined);
      assert.is(await cluster.client(ledger, { node: 2 }).page(0), 'secret');
      await cluster.saveSnapshot(join(folder, 'backup'));
    }),
  ));

test('for the metadata it only reports', () =>
  withDataDir(async (dataDir) => {
    const options = { dataDir, proposalTimeoutMs: 60_000 };
    await withCluster('filling', options, async (cluster) => {
      await registerBrokers(cluster.store(), 1);
      await snapshotAll(cluster);
    });
    rewriteSnapshot(dataDir, 2, (content) => content.replaceAll(':9092', ':9093'));
    await withCluster('different', options, async (cluster) => {
      assert.is((await cluster.verify()).equal, false);
      assert.is((await cluster.waitForHealthy()).divergence, undefined);
      await cluster.saveSnapshot(join(dataDir, 'backup'));
    });
  }));

test('it names the nodes that it cannot compare', () =>
  withCluster('skipped', { ...OPTIONS, electionTimeoutMs: 5_000 }, async (cluster) => {
    const {
      leader,
      followers: [one = 0, other = 0],
    } = await leaderAndFollowers(cluster);
    const outcome = async () => {
      const { equal, skipped } = await cluster.verify();
      return [equal, ...skipped.map(({ node, reason }) => `${node} ${reason}`)];
    };
    await cluster.partition([[one], [leader, other]]);
    await cluster.client(ledger).add(1);
    assert.equal(await outcome(), [true, `${one} lagging`]);
    await cluster.node(one).kill();
    await cluster.node(other).pause();
    assert.equal(await outcome(), [null, `${one} stopped`, `${other} paused`]);
    await rejects(cluster.verify({ signal: AbortSignal.abort() }), { code: 'Aborted' });
    await cluster.stop();
    await rejects(cluster.verify(), { code: 'Stopped' });
  }));

test('a blocked node does not block it', () =>
  withDataDir((folder) => {
    const stateMachine = new URL('../../support/machines/till-machine.ts', import.meta.url);
    return withCluster('blocked', { stateMachine, nodes: 1, proposalTimeoutMs: 200 }, async (cluster) => {
      const marker = join(folder, 'hangs');
      cluster
        .client(till, { timeoutMs: 60_000 })
        .hang(marker)
        .catch(() => undefined);
      await eventually(() => existsSync(marker), 'the command');
      assert.equal((await cluster.verify()).skipped, [{ node: 1, reason: 'unresponsive' }]);
    });
  }));

test('the metadata is compared, also on a node that has restored a snapshot', () =>
  withCluster('metadata', { proposalTimeoutMs: 60_000 }, async (cluster) => {
    const store = cluster.store();
    await registerBrokers(store, 3);
    let count = 0;
    const create = () => store.createTopic(`topic-${(count += 1)}`, { partitions: 2, replicationFactor: 2 });
    await Promise.all(Array.from({ length: 50 }, create));
    await snapshotAll(cluster);
    await cluster.node(3).kill();
    await cluster.node(3).restart();
    const { index: _, ...report } = await whileWriting(create, () => cluster.verify());
    assert.equal(report, EQUAL);
  }));

test('a state machine with bytes is not comparable', () =>
  withCluster(
    'bytes',
    { nodes: 1, stateMachine: new URL('../../support/machines/counter-machine.ts', import.meta.url) },
    async (cluster) => {
      const skipped = [{ node: 1, reason: 'notComparable' }];
      assert.equal(await cluster.verify(), { equal: null, index: 0, compared: [], skipped, difference: null });
    },
  ));

test.run();
