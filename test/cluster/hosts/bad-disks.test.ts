/**
 * One node's disk stalls or fails while its folder is made, filled or deleted, and a wipe meets the last copy.
 * @long Several clusters with data folders and threads of their own.
 */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { registerBrokers, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import failing from '../../support/machines/failing-machine.ts';
import { nodeFolders, withDataDir } from '../../support/storage/data-dirs.ts';
import { withSlowDisks } from '../../support/storage/slow-disks.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('bad disks');
const OPTIONS = { reuseThreads: false, proposalTimeoutMs: 60_000, electionTimeoutMs: 1_000 };
const stateMachine = new URL('../../support/machines/failing-machine.ts', import.meta.url);
const listedNodes = (dataDir: string): unknown =>
  (JSON.parse(fs.readFileSync(join(dataDir, 'cluster.json'), 'utf8')) as { nodes: unknown }).nodes;

test('restart() and addNode() keep their timeout on a stalled disk, and the others serve', () =>
  withSlowDisks(({ dataDir, whileStalled, whileCreationStalled }) =>
    withCluster('stalled folders', { ...OPTIONS, dataDir, stateMachine }, async (cluster) => {
      const client = cluster.client(failing);
      await cluster.transferLeadership(1);
      await cluster.node(3).kill();
      await client.add();
      await cluster.node(1).takeSnapshot();
      const { again } = await whileStalled(3, async () => {
        await rejects(cluster.node(3).restart({ timeoutMs: 500 }), { code: 'Timeout', message: /waits for its disk/ });
        await client.add();
        await cluster.node(2).stop();
        await cluster.node(2).restart();
        return { again: cluster.node(3).restart({ timeoutMs: 60_000 }) };
      });
      await again;

      await whileCreationStalled(4, async () => {
        await rejects(cluster.addNode({ timeoutMs: 500 }), { code: 'Timeout', message: /disk .* folder of node 4/ });
        assert.is((await cluster.addNode()).id, 5);
      });
      await eventually(() => !nodeFolders(dataDir).includes('node-4'), 'the folder to go');
      assert.equal(listedNodes(dataDir), [1, 2, 3, 5]);
    }),
  ));

test('an addNode() that fails at the folder, or at any write of cluster.json, leaves nothing behind', () =>
  withSlowDisks(({ dataDir, whileFailing }) =>
    withCluster('failed addition', { ...OPTIONS, dataDir, stateMachine, nodes: 1 }, async (cluster) => {
      const leavesNothing = async (adding: Promise<unknown>): Promise<void> => {
        await rejects(adding, { code: 'StorageFailed' });
        const { links } = await cluster.status();
        assert.equal([cluster.nodeIds, listedNodes(dataDir), nodeFolders(dataDir), links], [[1], [1], ['node-1'], []]);
      };
      await cluster.client(failing).add();
      await cluster.node(1).takeSnapshot();
      await whileFailing('node-2', () => leavesNothing(cluster.addNode()));
      const { writeSync } = fs;
      fs.writeSync = () => {
        throw Object.assign(new Error('no space'), { code: 'ENOSPC' });
      };
      const adding = cluster.addNode();
      fs.writeSync = writeSync;
      await leavesNothing(adding);
      await cluster.addNode();
      assert.is((await cluster.waitForHealthy()).nodes.length, 2);
    }),
  ));

test('a kill ends a restart whose folder is not ready yet', () =>
  withDataDir((dataDir) =>
    withCluster('early kill', { dataDir, nodes: 1 }, async (cluster) => {
      const node = cluster.node(1);
      await node.kill();
      await Promise.all([rejects(node.restart(), { code: 'Stopped' }), node.kill()]);
      assert.is((await node.status()).role, 'stopped');
      await node.restart();
    }),
  ));

test('a kill or a stop ends the restart of a broker whose files are being deleted', () =>
  withDataDir((dataDir) =>
    withCluster('early end', { dataDir, nodes: 1, brokers: 1 }, async (cluster) => {
      const broker = cluster.broker(1);
      await broker.kill();
      for (const end of ['kill', 'stop'] as const)
        await Promise.all([rejects(broker.restart({ wipe: true }), { code: 'Stopped' }), broker[end]()]);
      await broker.restart();
    }),
  ));

test('a removed node leaves cluster.json at once, never restarts, and a later start deletes its folder', () =>
  withSlowDisks(async ({ dataDir, whileStalled }) => {
    const options = { ...OPTIONS, dataDir, nodes: 3 };
    await withCluster('replaced node', options, async (cluster) => {
      const removed = cluster.node(3);
      await cluster.transferLeadership(1);
      await cluster.waitForHealthy();
      await whileStalled(3, async () => {
        await registerBrokers(cluster.store(), 1);
        await cluster.removeNode(3, { timeoutMs: 4_000 });
        assert.equal(listedNodes(dataDir), [1, 2]);
        await cluster.addNode();
        await rejects(removed.restart(), { code: 'NodeNotFound' });
        void cluster.stop();
      });
    });
    assert.ok(nodeFolders(dataDir).includes('node-3'));
    await withCluster('next start', options, async (cluster) => {
      assert.equal(cluster.nodeIds, [1, 2, 4]);
      await eventually(() => !nodeFolders(dataDir).includes('node-3'), 'the folder to go');
    });
  }));

test('a wipe sets the last copy aside, which can be put back', () =>
  withDataDir(async (dataDir) => {
    const warnings = await warningsOf(() =>
      withCluster('only copy', { dataDir, nodes: 1 }, async (cluster) => {
        await registerBrokers(cluster.store(), 2);
        for (let wipes = 0; wipes < 2; wipes += 1) {
          await cluster.node(1).kill();
          await cluster.node(1).restart({ wipe: true });
        }
      }),
    );
    assert.match(warnings[0] ?? '', /last copy .*node-1\.wiped\. To undo/);
    assert.equal(nodeFolders(dataDir), ['node-1', 'node-1.wiped', 'node-1.wiped.1']);
    fs.rmSync(join(dataDir, 'node-1'), { recursive: true });
    fs.renameSync(join(dataDir, 'node-1.wiped'), join(dataDir, 'node-1'));
    await withCluster('undone', { dataDir }, async (cluster) => {
      assert.is((await cluster.store().listBrokers()).length, 2);
    });
  }));

test('a wipe deletes the files only while a majority of other nodes has its own', () =>
  withDataDir((dataDir) =>
    withCluster('copies', { dataDir }, async (cluster) => {
      await cluster.node(2).kill();
      await cluster.node(3).kill();
      await cluster.node(3).restart({ wipe: true });
      await cluster.node(2).restart();
      await cluster.waitForHealthy();
      assert.equal(nodeFolders(dataDir), ['node-1', 'node-2', 'node-3']);

      for (const id of cluster.nodeIds) await cluster.node(id).kill();
      fs.rmSync(join(dataDir, 'node-2'), { recursive: true });
      await warningsOf(() => cluster.node(1).restart({ wipe: true }));
      assert.equal(nodeFolders(dataDir), ['node-1', 'node-1.wiped', 'node-3']);
    }),
  ));

test('a broker whose sync fails stops, and keeps no message that a retry could repeat', () =>
  withSlowDisks(({ dataDir, whileFailing }) =>
    withCluster('failed sync', { ...OPTIONS, dataDir, nodes: 1, brokers: 1 }, async (cluster) => {
      const config = { extra: { 'flush.messages': '1' } };
      await cluster.store().createTopic('payments', { partitions: 1, replicationFactor: 1, config });
      const topic = cluster.topic('payments');
      await topic.send([{ value: 'synced' }]);
      await whileFailing('broker-1', () =>
        rejects(topic.send([{ value: 'unsynced' }], { timeoutMs: 2_000 }), /its disk failed/),
      );
      assert.is((await cluster.broker(1).metrics()).state, 'failed');
      assert.match((await cluster.status()).brokerProblems?.join() ?? '', /ended with StorageFailed: Could not sync/);
      await cluster.broker(1).restart();
      assert.is((await topic.messages()).length, 1);
    }),
  ));

test('timeouts and refusals name a stalled or a failed disk', () =>
  withSlowDisks(({ dataDir, whileStalled, whileFailing }) => {
    const options = { ...OPTIONS, dataDir, stateMachine, nodes: 1, maxPendingCalls: 1 };
    return withCluster('named disks', options, async (cluster) => {
      await cluster.client(failing).add();
      const client = cluster.client(failing, { timeoutMs: 1_500 });
      await whileStalled(1, async () => {
        await rejects(client.add(), /disk call has not returned on node 1/);
        await rejects(client.add(), { code: 'Overloaded', message: /disk call has not returned on node 1/ });
      });
      await eventually(() => client.add().catch(() => false), 'a write');
      const message = /Node 1 stopped because its disk failed: the disk reports an error/;
      await whileFailing('node-1', () => rejects(client.add(), message));
      await rejects(client.count(), message);
      await rejects(cluster.waitForLeader({ timeoutMs: 10 }), message);
    });
  }));

test('overlapping stops do not warn', () =>
  withDataDir(async (dataDir) => {
    const warnings = await warningsOf(() =>
      withCluster('stops', { ...OPTIONS, dataDir, stateMachine }, async (cluster) => {
        await cluster.transferLeadership(1);
        await cluster.client(failing).add();
        await cluster.waitForHealthy();
        const node = cluster.node(3);
        const ended = new AbortController();
        const stops = [node.stop().finally(() => ended.abort())];
        while (!ended.signal.aborted) {
          stops.push(node.stop());
          await new Promise((resolve) => setImmediate(resolve));
        }
        await Promise.all([...stops, cluster.node(2).stop(), cluster.stop()]);
      }),
    );
    assert.equal(warnings, []);
  }));

test.run();
