/**
 * Writes the fixture of a prefix in etcd that a client of `connect()` has used: it has the key `log-id`, a remote
 * session and an acknowledgement. Usage: `node test/upgrade/write-log-id-keys.ts COMMIT`.
 */
import { writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { must } from '../../src/base/errors/assert.ts';
import { servedLogOf } from '../../src/cluster/internals.ts';
import { resolveAccess } from '../../src/etcd/connect-options.ts';
import { get, unconditional } from '../../src/etcd/log/kv.ts';
import { withEtcdKeys } from '../../src/etcd/migration/etcd-keys.ts';
import { connectStore } from '../../src/index.ts';
import { etcdProgram, startEtcdCluster } from '../support/etcd/etcd-cluster.ts';
import type { LogIdFixture } from './fixture.ts';

await using etcd = await startEtcdCluster(must(etcdProgram('the fixture'), 'etcd'), { size: 1 });
const place = { endpoints: etcd.endpoints, prefix: '/served' };
const store = await connectStore({ engine: 'etcd', ...place, brokerSessionTimeoutMs: 600_000 });
const log = servedLogOf(store);
const logId = await log.readId();
const session = await log.router.openRemoteSession({ deadline: Infinity, signal: new AbortController().signal });
const register = (id: number) =>
  store.registerBroker({ id, addr: `broker-${id}:9092` }, { requestId: `${session}:${id}` });
await register(2);
log.router.acknowledgeRemote(new Map([[session, 3]]));
const kept = await register(3);
await store.close();

const { found } = await withEtcdKeys(resolveAccess(place), (keys) => keys.txn(unconditional(get('', { to: '~' }))));
const keys = Object.fromEntries(found.flat().map(({ key, value }) => [key, Buffer.from(value).toString('base64')]));
const fixture: LogIdFixture = { keys, logId, session, kept };
writeFileSync(
  new URL(`log-id-${must(process.argv[2], 'a commit')}.json.gz`, import.meta.url),
  gzipSync(JSON.stringify(fixture)),
);
