/**
 * What the log assumes of etcd's revisions, asked of a real etcd.
 * @long It starts etcd.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { resolveConnectOptions } from '../../../src/etcd/connect-options.ts';
import { EtcdClient } from '../../../src/etcd/etcd-client.ts';
import { get, put, unconditional } from '../../../src/etcd/log/kv.ts';
import { onEtcd, optionsAt } from '../../support/etcd/stores-in-etcd.ts';

const test = suite("etcd's revisions");
const onCluster = onEtcd(test, "etcd's revisions", { size: 1 });

onCluster('etcd reads at a revision, and compares whether a key has existed since one', async (etcd) => {
  const client = await EtcdClient.open(resolveConnectOptions(optionsAt(etcd, 0, {})).access);
  const write = async (value: number) => (await client.txn(unconditional(put('key', Uint8Array.of(value))))).revision;
  const exists = async (existsSince: number) =>
    (await client.txn({ compare: [{ key: 'key', existsSince }], then: [], else: [] })).succeeded;
  const readAt = async (revision: number) => (await client.txn(unconditional(get('key', { revision })))).found[0]?.[0];
  try {
    const created = await write(1);
    await write(2);
    assert.equal([await exists(created - 1), await exists(created)], [false, true]);
    await client.txn(unconditional({ kind: 'delete', key: 'key' }));
    assert.is(await exists(created), false);
    const recreated = await write(3);
    assert.is(await exists(created), false);
    assert.is((await readAt(created))?.value[0], 1);
    await client.compact(recreated);
    for (const revision of [created, recreated + 1_000]) await rejects(readAt(revision), { kind: 'compacted' });
  } finally {
    client.close();
  }
});

test.run();
