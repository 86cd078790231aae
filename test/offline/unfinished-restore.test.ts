/** A restore that was killed refuses a start, and can be repeated. */
import { rejects } from 'node:assert/strict';
import { readdirSync, renameSync, rmSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStore, migrateToEtcd, restoreSnapshot, startCluster } from '../../src/index.ts';
import { registerBrokers, withCluster } from '../support/clusters.ts';
import { keysInEtcd, putInEtcd } from '../support/etcd/etcd-gateway.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('an unfinished restore');
const onCluster = onEtcd(test, 'an unfinished restore', { size: 1 });
const PATIENT = { proposalTimeoutMs: 60_000 };
const REFUSAL = { code: 'InvalidArgument', message: /unfinished restore.* [Rr]epeat/ };

const writeSource = (folder: string) =>
  withCluster('source', { nodes: 1, dataDir: `${folder}/source`, ...PATIENT }, async (cluster) => {
    await registerBrokers(cluster.store(), 2);
    await cluster.saveSnapshot(`${folder}/backup`);
  });

test('in a folder', () =>
  withDataDir(async (folder) => {
    const dataDir = `${folder}/restored`;
    await writeSource(folder);
    await restoreSnapshot(`${folder}/backup`, dataDir, { nodes: 1 });
    rmSync(`${dataDir}/cluster.json`);
    renameSync(`${dataDir}/node-1`, `${dataDir}/node-1.new`);
    await rejects(startCluster({ dataDir, nodes: 1 }), REFUSAL);
    assert.equal(readdirSync(dataDir), ['node-1.new']);
    await restoreSnapshot(`${folder}/backup`, dataDir, { nodes: 1 });
    await withCluster('restored', { dataDir, ...PATIENT }, async (cluster) =>
      assert.is((await cluster.store().listBrokers()).length, 2),
    );
  }));

onCluster('on etcd, where a prefix that has a log goes on', (etcd) =>
  withDataDir(async (folder) => {
    const [endpoint = ''] = etcd.endpoints;
    const options = optionsAt(etcd, 0, { prefix: '/restored', ...PATIENT });
    await writeSource(folder);
    await putInEtcd(endpoint, '/restored/import', '{}');
    await rejects(connectStore(options), REFUSAL);
    assert.equal(await keysInEtcd(endpoint, '/restored/'), ['/restored/import']);
    await migrateToEtcd(`${folder}/source`, { endpoints: etcd.endpoints, prefix: '/restored' });
    await putInEtcd(endpoint, '/restored/import', '{}');
    await using store = await connectStore(options);
    assert.is((await store.listBrokers()).length, 2);
  }),
);

test.run();
