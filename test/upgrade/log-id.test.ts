/**
 * A prefix in etcd keeps the id of its log, and the sessions of `connect()`.
 * @long It starts an etcd.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { servedLogOf } from '../../src/cluster/internals.ts';
import { resolveAccess } from '../../src/etcd/connect-options.ts';
import { put, unconditional } from '../../src/etcd/log/kv.ts';
import { withEtcdKeys } from '../../src/etcd/migration/etcd-keys.ts';
import { connectStore } from '../../src/index.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import { readFixture, type LogIdFixture } from './fixture.ts';

const test = suite('a prefix that connect() has used');
const withEtcd = onEtcd(test, 'the id of a log in etcd', { size: 1 });

withEtcd('it has the same id, and only the result that was not acknowledged', async ({ endpoints }) => {
  const { keys, logId, session, kept } = readFixture('log-id-e2e70871') as LogIdFixture;
  const place = { endpoints, prefix: '/served' };
  const puts = Object.entries(keys).map(([key, value]) => put(key, Buffer.from(value, 'base64')));
  await withEtcdKeys(resolveAccess(place), (etcd) => etcd.txn(unconditional(...puts)));
  await using store = await connectStore({ engine: 'etcd', ...place, proposalTimeoutMs: 60_000 });
  assert.is(await servedLogOf(store).readId(), logId);
  const repeat = (id: number) =>
    store.registerBroker({ id, addr: `broker-${id}:9092` }, { requestId: `${session}:${id}` });
  assert.equal(await repeat(3), kept);
  await rejects(repeat(2), { code: 'OutcomeUnknown' });
});

test.run();
