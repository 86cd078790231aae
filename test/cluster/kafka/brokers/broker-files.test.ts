/** The files of brokers in a real data folder: damage, long names, and the number that is open. */
import { readdirSync, rmSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../../support/clusters.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { countOpenHandles } from '../../../support/runtime/threads.ts';

const test = suite('files of brokers');
const NAME = 'n'.repeat(249);
const PARTITIONS = 60;

test('a wide topic with the longest name keeps few files open, and outlives the loss of one replica', () =>
  withDataDir(async (dataDir) => {
    const options = { nodes: 1, brokers: 2, dataDir, proposalTimeoutMs: 60_000 };
    await withCluster('write', options, async (cluster) => {
      const before = countOpenHandles() ?? 0;
      await cluster.store().createTopic(NAME, { partitions: PARTITIONS, replicationFactor: 2 });
      await cluster.topic(NAME).send(Array.from({ length: PARTITIONS }, (_, partition) => ({ value: 'v', partition })));
      assert.ok((countOpenHandles() ?? 0) - before < PARTITIONS);
    });
    for (const name of readdirSync(`${dataDir}/broker-1`)) {
      if (name.startsWith('nnn')) rmSync(`${dataDir}/broker-1/${name}`, { recursive: true });
    }
    await withCluster('read', options, async (cluster) => {
      assert.is((await cluster.topic(NAME).messages()).length, PARTITIONS);
    });
  }));

test('the status names the messages that a single broker has lost', () =>
  withDataDir(async (dataDir) => {
    const options = { nodes: 1, brokers: 1, dataDir, proposalTimeoutMs: 60_000 };
    await withCluster('write', options, async (cluster) => {
      await cluster.topic('orders').send(['a', 'b']);
      assert.is((await cluster.topic('orders').messages()).length, 2);
    });
    rmSync(`${dataDir}/broker-1`, { recursive: true });
    await withCluster('read', options, async (cluster) => {
      await cluster.topic('orders').send('c');
      assert.match(JSON.stringify(await cluster.status()), 'orders-0 has lost the messages of 2 committed offsets');
    });
  }));

test.run();
