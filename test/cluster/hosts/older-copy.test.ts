/**
 * The folder of one node is replaced by an older backup, and no write acknowledged since then is lost.
 * @long It starts a cluster for each test.
 */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError, recover, repair, type Cluster } from '../../../src/index.ts';
import {
  codeOf,
  equalState,
  leaderAndFollowers,
  registerBrokers,
  startTestCluster,
  withCluster,
} from '../../support/clusters.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { must } from '../../../src/base/errors/assert.ts';

const test = suite('older copy of a node');

function copyNode(dataDir: string, id: number): string {
  const copy = join(dataDir, 'backup');
  cpSync(join(dataDir, `node-${id}`), copy, { recursive: true });
  return copy;
}

function putBack(dataDir: string, id: number, copy: string): void {
  rmSync(join(dataDir, `node-${id}`), { recursive: true });
  cpSync(copy, join(dataDir, `node-${id}`), { recursive: true });
}

async function backup(cluster: Cluster, dataDir: string, id: number): Promise<string> {
  await cluster.node(id).stop();
  const copy = copyNode(dataDir, id);
  await cluster.node(id).restart();
  await cluster.waitForHealthy();
  return copy;
}

test('an older copy does not outvote acknowledged entries, and the error explains how to restore the node', () =>
  withDataDir((dataDir) =>
    withCluster('older copy', { dataDir }, async (cluster) => {
      const store = cluster.store();
      await registerBrokers(store, 1);
      const { leader, followers } = await leaderAndFollowers(cluster);
      const [restored = 0, behind = 0] = followers;
      const copy = await backup(cluster, dataDir, restored);
      await cluster.node(behind).kill();
      await registerBrokers(store, 50, 2);
      await cluster.node(restored).kill();
      putBack(dataDir, restored, copy);
      await cluster.node(leader).kill();
      // These two are a majority, but neither has the entries that the leader and the restored node had acknowledged.
      await cluster.node(behind).restart();
      const refused = await cluster
        .node(restored)
        .restart()
        .catch((error: unknown) => error);
      assert.instance(refused, ClusterError);
      assert.is((refused as ClusterError).code, 'CorruptLog');
      assert.match((refused as ClusterError).message, /older copy.*Restart node \d with the wipe option/);
      await cluster.node(leader).restart();
      await cluster.node(restored).restart({ wipe: true });
      await cluster.waitForHealthy();
      await equalState(cluster);
      assert.is((await store.listBrokers()).length, 51);
      // The same copy once more. By now its member has been replaced.
      await cluster.node(restored).kill();
      putBack(dataDir, restored, copy);
      assert.is(await codeOf(cluster.node(restored).restart()), 'CorruptLog');
    }),
  ));

test('the next process refuses it too, and repair fills it from the others', () =>
  withDataDir(async (dataDir) => {
    let copy = '';
    await withCluster('backup', { dataDir }, async (cluster) => {
      await registerBrokers(cluster.store(), 1);
      copy = await backup(cluster, dataDir, 2);
      await registerBrokers(cluster.store(), 20, 2);
      await equalState(cluster);
    });
    putBack(dataDir, 2, copy);
    await withCluster('with two of three', { dataDir }, async (cluster) => {
      const { nodes, problems } = await cluster.status();
      assert.is(must(nodes[1], 'node 2').stopReason, 'CorruptLog');
      assert.match(problems.join(), 'older copy');
      assert.is((await cluster.store().listBrokers()).length, 21);
    });
    const { nodes, lost } = await repair(dataDir);
    assert.equal([must(nodes[1], 'node 2').state, lost], ['repaired', []]);
    await withCluster('repaired', { dataDir }, async (cluster) => {
      await cluster.waitForHealthy();
      await equalState(cluster);
    });
  }));

test('the error of an only node does not suggest a wipe, since no other node has its data', () =>
  withDataDir((dataDir) =>
    withCluster('only node', { dataDir, nodes: 1 }, async (cluster) => {
      await registerBrokers(cluster.store(), 1);
      const copy = copyNode(dataDir, 1);
      await registerBrokers(cluster.store(), 5, 2);
      await cluster.node(1).kill();
      putBack(dataDir, 1, copy);
      const refused = await cluster.node(1).restart().then(String, String);
      assert.match(refused, /older copy.*conclave repair/);
      assert.not.match(refused, 'wipe');
    }),
  ));

test('the older copy of a single node is refused until the loss is accepted', () =>
  withDataDir(async (dataDir) => {
    let copy = '';
    await withCluster('single', { dataDir, nodes: 1 }, async (cluster) => {
      await registerBrokers(cluster.store(), 1);
      copy = copyNode(dataDir, 1); // while the node runs
      await registerBrokers(cluster.store(), 5, 2);
    });
    putBack(dataDir, 1, copy);
    assert.is(await codeOf(startTestCluster({ dataDir })), 'CorruptLog');
    assert.is((await repair(dataDir)).lost.length, 1);
    await recover(dataDir, { fromNode: 1, acceptDataLoss: true });
    await withCluster('recovered', { dataDir }, async (cluster) => {
      assert.is((await cluster.store().listBrokers()).length, 1);
      await registerBrokers(cluster.store(), 5, 2);
    });
  }));

test.run();
