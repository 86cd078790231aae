/**
 * The metadata of a stopped cluster, read from its files. They equal the last state of the cluster, and the first one
 * after its next start.
 * @long It starts several clusters.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readMetadata, type ClusterMetadata, type ClusterOptions } from '../../src/index.ts';
import { must } from '../../src/base/errors/assert.ts';
import { codeOf, registerBrokers, startTestCluster, withCluster } from '../support/clusters.ts';
import { nodeFolders, withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('read metadata');
const counterMachine = new URL('../support/machines/counter-machine.ts', import.meta.url);

/**
 * Returns the cluster's metadata before it stops. All nodes take a snapshot before the topic with the number
 * `snapshotsAt`.
 */
async function filled(dataDir: string, options: ClusterOptions = {}, snapshotsAt = -1): Promise<ClusterMetadata> {
  const states: ClusterMetadata[] = [];
  await withCluster('filling', { dataDir, nodes: 3, durability: 'os', ...options }, async (cluster) => {
    const store = cluster.store();
    await registerBrokers(store, 3);
    for (let count = 0; count < 12; count += 1) {
      if (count === snapshotsAt) await Promise.all(cluster.nodeIds.map((id) => cluster.node(id).takeSnapshot()));
      await store.createTopic(`topic-${count}`, { partitions: 3, replicationFactor: 2 });
    }
    await store.deleteTopic('topic-3');
    states.push(await store.metadata());
  });
  return must(states[0], 'what was filled');
}

function filesOf(dataDir: string): string[] {
  return nodeFolders(dataDir).flatMap((node) => readdirSync(join(dataDir, node)).map((name) => `${node}/${name}`));
}

test('the state is read from the log alone, or from a snapshot and the log after it, without changes', async () => {
  for (const snapshotsAt of [-1, 8]) {
    await withDataDir(async (dataDir) => {
      const state = await filled(dataDir, { trailingEntries: 1 }, snapshotsAt);
      const before = filesOf(dataDir);
      assert.is(
        before.some((name) => name.includes('/snapshot-')),
        snapshotsAt === 8,
      );
      const read = await readMetadata(dataDir);
      assert.equal(read.state, state);
      assert.ok(read.index >= 16);
      assert.equal(filesOf(dataDir), before);
      assert.equal((await readMetadata(dataDir)).state, state, 'the lock is released');
    });
  }
});

test('refused: a folder without a cluster, one in use, one of another state machine', () =>
  withDataDir(async (dataDir) => {
    assert.is(await codeOf(readMetadata(dataDir)), 'InvalidArgument');
    await withCluster('in use', { dataDir, nodes: 1, stateMachine: counterMachine }, async () => {
      assert.is(await codeOf(readMetadata(dataDir)), 'DataDirInUse');
    });
    assert.is(await codeOf(readMetadata(dataDir)), 'InvalidArgument');
    await (await startTestCluster({ dataDir, stateMachine: counterMachine })).stop();
  }));

test.run();
