/**
 * Clusters on files: every acknowledged write survives a stop, and a kill of all nodes at once.
 * @long It starts clusters again and again.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError, type ClusterMetadata, type ClusterOptions } from '../../../src/index.ts';
import { codeOf, equalState, registerBrokers, startTestCluster, withCluster } from '../../support/clusters.ts';
import { nodeFolders, openFilesIn, withDataDir } from '../../support/storage/data-dirs.ts';
import { eventually } from '../../support/deadline.ts';
import { isInFull } from '../../support/in-full.ts';

const counter = new URL('../../support/machines/counter-machine.ts', import.meta.url);
const nameless = new URL('data:text/javascript,export default () => ({})');

const test = suite('data folder of a cluster');

for (const durability of ['fsync', 'os'] as const) {
  test(`${durability}: after a stop and a start, it continues with the same state and the same nodes`, () =>
    withDataDir(async (dataDir) => {
      let hash = '';
      await withCluster('first run', { dataDir, durability, nodes: 3 }, async (cluster) => {
        await registerBrokers(cluster.store(), 5);
        hash = await equalState(cluster);
      });
      assert.is(existsSync(join(dataDir, 'lock')), false, 'the lock is let go');
      await withCluster('second run', { dataDir }, async (cluster) => {
        assert.equal(cluster.nodeIds, [1, 2, 3]);
        assert.is(await equalState(cluster), hash);
        await registerBrokers(cluster.store(), 1, 6);
        await cluster.waitForHealthy();
      });
      await withCluster('third run', { dataDir, nodes: 3, snapshotEntries: 7, trailingEntries: 1 }, async (cluster) => {
        assert.is((await cluster.store().listBrokers()).length, 6);
      });
    }));
}

test('a started cluster has replayed its log, so the state of its leader is complete at once, each time', () =>
  withDataDir(async (dataDir) => {
    await withCluster('first run', { dataDir, durability: 'os', nodes: 3 }, async (cluster) => {
      await registerBrokers(cluster.store(), 5);
    });
    for (let start = 1; start <= 25; start += 1) {
      await withCluster(`start ${start}`, { dataDir, durability: 'os' }, async (cluster) => {
        const { state } = await (await cluster.waitForLeader()).dump();
        assert.is(Object.keys((state as ClusterMetadata).brokers).length, 5, `start ${start}`);
      });
    }
  }));

for (const nodes of isInFull ? [1, 3, 5] : [1]) {
  test(`${nodes} nodes killed at once and restarted hold all acknowledged writes`, () =>
    withDataDir((dataDir) =>
      withCluster(`${nodes} nodes`, { dataDir, nodes }, async (cluster) => {
        await registerBrokers(cluster.store(), 4);
        const all = cluster.nodeIds.map((id) => cluster.node(id));
        await Promise.all(all.map((node) => node.kill()));
        await Promise.all(all.map((node) => node.restart()));
        assert.is((await cluster.store().listBrokers()).length, 4);
        const { nodes: states } = await cluster.waitForHealthy();
        assert.ok(states.every(({ voter }) => voter));
      }),
    ));
}

test('a node that is killed and restarted is the same member, so two of three may be killed in turn', () =>
  withDataDir((dataDir) =>
    withCluster('killed', { dataDir }, async (cluster) => {
      const store = cluster.store();
      await registerBrokers(store, 2);
      await cluster.node(1).kill();
      await cluster.node(2).kill();
      const none: unknown = await store.listBrokers({ timeoutMs: 200 }).catch((error: unknown) => error);
      assert.instance(none, ClusterError);
      assert.ok((none as ClusterError).retryable, 'not now, but not for good');
      assert.is((await cluster.node(2).status()).stopReason, 'killed');
      await cluster.node(2).restart();
      assert.is((await store.listBrokers()).length, 2);
      await cluster.node(1).restart();
      await cluster.waitForHealthy();
      await equalState(cluster);
    }),
  ));

test('a restart begins with the newest snapshot and the log after it', () =>
  withDataDir(async (dataDir) => {
    const options: ClusterOptions = { dataDir, nodes: 1, trailingEntries: 0 };
    let index = 0;
    let hash = '';
    await withCluster('snapshot', options, async (cluster) => {
      await registerBrokers(cluster.store(), 5);
      ({ index } = await cluster.node(1).takeSnapshot());
      assert.ok(index >= 5, `snapshot at ${index}`);
      await eventually(
        async () => (await cluster.node(1).status()).snapshotIndex === index,
        'the node knows the snapshot',
      );
      await registerBrokers(cluster.store(), 2, 6);
      hash = await equalState(cluster);
    });
    assert.is(readdirSync(join(dataDir, 'node-1')).filter((name) => name.startsWith('snapshot-')).length, 1);
    await withCluster('restored', options, async (cluster) => {
      assert.is((await cluster.node(1).status()).snapshotIndex, index);
      assert.is(await equalState(cluster), hash);
    });
  }));

test('a folder in use is DataDirInUse, even for a second cluster of this process', () =>
  withDataDir((dataDir) =>
    withCluster('owner', { dataDir, nodes: 1 }, async (cluster) => {
      assert.is(await codeOf(startTestCluster({ dataDir })), 'DataDirInUse');
      await registerBrokers(cluster.store(), 1);
    }),
  ));

test('options that contradict the stored ones are InvalidArgument, and change nothing', () =>
  withDataDir(async (dataDir) => {
    await withCluster('metadata', { dataDir, nodes: 1 }, (cluster) => registerBrokers(cluster.store(), 1));
    for (const wrong of [{ nodes: 3 }, { stateMachine: counter }, { stateMachine: nameless }] as const) {
      assert.is(await codeOf(startTestCluster({ dataDir, ...wrong })), 'InvalidArgument', JSON.stringify(wrong));
    }
    assert.is(await codeOf(startTestCluster({ dataDir, durability: 'memory' })), 'InvalidArgument');
    assert.equal(nodeFolders(dataDir), ['node-1']);
    await withCluster('metadata again', { dataDir, nodes: 1 }, async (cluster) => {
      assert.is((await cluster.store().listBrokers()).length, 1);
    });
  }));

test('a state machine of your own is identified by its name, and continues where it ended', () =>
  withDataDir(async (dataDir) => {
    const options = { dataDir, stateMachine: counter };
    await withCluster('counter', options, async (cluster) => {
      assert.is((await cluster.propose(new Uint8Array([5]))).result, 5);
    });
    await withCluster('counter again', options, async (cluster) => {
      assert.is((await cluster.propose(new Uint8Array([2]))).result, 7);
    });
    assert.is(await codeOf(startTestCluster({ dataDir })), 'InvalidArgument');
  }));

test('a write repeated with its request id after a whole restart has one effect and the first answer', () =>
  withDataDir(async (dataDir) => {
    const options = { dataDir, stateMachine: counter };
    const once = { requestId: 'once' };
    let first: unknown = null;
    await withCluster('first', options, async (cluster) => {
      first = await cluster.propose(new Uint8Array([5]), once);
    });
    await withCluster('second', options, async (cluster) => {
      assert.equal(await cluster.propose(new Uint8Array([5]), once), first);
      assert.is(await cluster.query(new Uint8Array()), 5);
    });
  }));

test('an aborted start frees the folder', () =>
  withDataDir(async (dataDir) => {
    const abort = new AbortController();
    const starting = codeOf(startTestCluster({ dataDir, signal: abort.signal }));
    abort.abort();
    assert.is(await starting, 'Aborted');
    await withCluster('after it', { dataDir }, (cluster) => registerBrokers(cluster.store(), 1));
  }));

test('each node has only its own files open, however often it was killed, and none after a stop', () =>
  withDataDir(async (dataDir) => {
    await withCluster('files', { dataDir }, async (cluster) => {
      await cluster.waitForHealthy();
      const open = openFilesIn(dataDir);
      assert.ok(open.length > 0 || process.platform !== 'linux');
      for (let cycle = 0; cycle < 5; cycle += 1) {
        await cluster.node(2).kill();
        await cluster.node(2).restart();
      }
      await eventually(() => String(openFilesIn(dataDir)) === String(open), `${open.join()} open again`);
    });
    await eventually(() => openFilesIn(dataDir).length === 0, 'no file open');
  }));

test('a job that passes a kept result on under a request id can be repeated after a snapshot', () =>
  withDataDir(async (dataDir) => {
    const runJob = (): Promise<unknown> =>
      withCluster('job', { nodes: 1, dataDir }, async (cluster) => {
        const store = cluster.store();
        await store.registerBroker({ id: 1, addr: 'broker-1:9092' }, { requestId: 'register' });
        const topic = await store.createTopic('orders', { partitions: 1, replicationFactor: 1 }, { requestId: 'add' });
        const config = { ...topic.config, retentionMs: 5_000 };
        const updated = await store.updateTopic('orders', { ...topic, config }, { requestId: 'configure' });
        await cluster.node(1).takeSnapshot();
        return updated;
      });
    const first = await runJob();
    assert.equal(await runJob(), first);
  }));

test.run();
