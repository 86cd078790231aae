/**
 * Access to etcd: TLS with certificates on both sides, and users of etcd with rights only below the prefix.
 * @long It waits for refusals of a real etcd.
 */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { ClusterError, connectStore, type ConnectedStore, type ConnectOptions } from '../../src/index.ts';
import { makeCertificates, opensslProgram, type Certificates } from '../support/kafka/certificates.ts';
import { codeOf } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { eventually, withDeadline } from '../support/deadline.ts';
import { etcdProgram, startEtcdCluster, type EtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { allowInEtcd, enableUsersInEtcd, refusedInEtcd } from '../support/etcd/etcd-gateway.ts';
import { startRelay } from '../support/etcd/relay.ts';
import { optionsAt } from '../support/etcd/stores-in-etcd.ts';

const test = suite('access to etcd');
const etcdPath = etcdProgram('TLS and users of etcd');
const openssl = opensslProgram('TLS and users of etcd');

const topic = { partitions: 1, replicationFactor: 1, assignment: 'none' } as const;
const DEADLINE_MS = 1_500;
const patient = { timeoutMs: 20_000 };

let etcd: EtcdCluster;
let certificates: Certificates;
let otherCertificates: Certificates;
test.before(async () => {
  if (etcdPath === null || openssl === null) return;
  certificates = makeCertificates(openssl);
  otherCertificates = makeCertificates(openssl);
  etcd = await startEtcdCluster(etcdPath, { size: 1, tls: certificates });
});
test.after(async () => {
  if (etcdPath === null || openssl === null) return;
  await etcd[Symbol.asyncDispose]();
  certificates.remove();
  otherCertificates.remove();
});

const onEtcd = (name: string, body: () => Promise<void>): void => {
  if (etcdPath === null || openssl === null) test.skip(name);
  else test(name, body);
};

async function withStore(
  given: Partial<ConnectOptions>,
  body: (store: ConnectedStore) => Promise<void>,
): Promise<void> {
  const options = { proposalTimeoutMs: DEADLINE_MS, startTimeoutMs: 5_000, ...given };
  const store = await connectStore(optionsAt(etcd, 0, options));
  try {
    await withDeadline('a test of access', 40_000, body(store));
  } finally {
    await store.close();
  }
}

/** The error with which opening a store is refused. */
async function refusalOf(given: Partial<ConnectOptions>): Promise<ClusterError> {
  const options = optionsAt(etcd, 0, { startTimeoutMs: 5_000, ...given });
  const [opened] = await withDeadline('a refusal', 60_000, Promise.allSettled([connectStore(options)]));
  if (opened.status === 'rejected' && opened.reason instanceof ClusterError) return opened.reason;
  if (opened.status === 'fulfilled') await opened.value.close();
  throw new Error(`no ClusterError: ${JSON.stringify(opened)}`);
}

/** Options for a connection with TLS. */
function secured({ caFile, certFile, keyFile }: Certificates): Partial<ConnectOptions> {
  return { endpoints: etcd.secureEndpoints, caFile, certFile, keyFile };
}

onEtcd('TLS: a store needs a certificate of the authority, and the error names the reason', async () => {
  await withStore({ ...secured(certificates), prefix: '/secured' }, async (store) => {
    await store.createTopic('orders', topic);
    assert.match((await store.status()).endpoint, 'https://');
  });
  const unsigned = await refusalOf({ ...secured(certificates), caFile: otherCertificates.caFile });
  assert.is(unsigned.code, 'NoLeader');
  assert.match(unsigned.message, /^The TLS connection .*caFile.*certificate/);
  const foreign = await refusalOf({ ...secured(otherCertificates), caFile: certificates.caFile });
  assert.is(foreign.code, 'NoLeader');
  const anonymous = await refusalOf({ endpoints: etcd.secureEndpoints, caFile: certificates.caFile });
  for (const { message } of [foreign, anonymous]) assert.match(message, /^The TLS connection/);
  const absent = await refusalOf({ ...secured(certificates), keyFile: `${certificates.keyFile}.absent` });
  assert.is(absent.code, 'InvalidArgument');
  assert.match(absent.message, /^Cannot read \S+\.absent: /);
});

onEtcd('TLS: a file that cannot be used is named', async () => {
  const { certFile, keyFile } = certificates;
  const mistakes = [
    [{ keyFile: otherCertificates.keyFile }, /^The key file \S+ does not belong to the certificate/],
    [{ certFile: keyFile, keyFile: certFile }, /^The certificate file \S+ has no certificate/],
    [{ keyFile: certFile }, /^The key file \S+ has no private key/],
    [{ caFile: keyFile }, /^The CA file \S+ has no certificate/],
  ] as const;
  for (const [files, message] of mistakes) {
    const error = await refusalOf({ ...secured(certificates), ...files });
    assert.is(error.code, 'InvalidArgument');
    assert.match(error.message, message);
  }
});

onEtcd('TLS: each connection uses the present files, unless they do not fit together', () =>
  withDataDir(async (folder) => {
    const files = { certFile: join(folder, 'client.pem'), keyFile: join(folder, 'client.key') };
    const install = (from: Certificates, ...names: readonly (keyof typeof files)[]): void => {
      for (const name of names) copyFileSync(from[name], files[name]);
    };
    using relay = await startRelay(etcd.secureEndpoints[0] ?? '');
    install(certificates, 'certFile', 'keyFile');
    await withStore(
      { ...secured(certificates), ...files, endpoints: [relay.endpoint], prefix: '/renewed' },
      async (store) => {
        install(otherCertificates, 'keyFile');
        relay.reset();
        await store.createTopic('halfway', topic, patient);
        install(otherCertificates, 'certFile');
        relay.reset();
        assert.is(await codeOf(store.listTopics()), 'NoLeader');
        install(certificates, 'certFile', 'keyFile');
        await store.createTopic('renewed', topic, patient);
      },
    );
  }),
);

const user = { name: 'conclave', password: 'secret', prefix: '/mine/' };
const mine = { prefix: user.prefix, username: user.name, password: user.password };

onEtcd('users: rights below the prefix are enough, and a user without them is refused at once', async () => {
  const [endpoint = ''] = etcd.endpoints;
  await withStore({ ...mine, prefix: '/mine/early' }, async (early) => {
    await enableUsersInEtcd(endpoint, user);
    await early.createTopic('orders', topic, patient);
  });
  // The limit for the start is longer than the one for a refusal, which must not wait for it.
  const atOnce = { startTimeoutMs: 30_000 };
  for (const wrong of [{ password: 'wrong' }, { username: 'nobody' }, { prefix: '/theirs' }]) {
    const error = await refusalOf({ ...mine, ...wrong, ...atOnce });
    assert.is(error.code, 'InvalidArgument', JSON.stringify(wrong));
    assert.match(error.message, /authentication failed|permission denied/);
  }
  assert.is((await refusalOf({ prefix: user.prefix, ...atOnce })).code, 'InvalidArgument');

  await withStore(mine, async (store) => {
    await store.createTopic('orders', topic);
    const { healthy, problem, refused } = await store.status();
    assert.equal([healthy, problem], [true, null]);
    // Since 2026 etcd allows only root to compact.
    const requests = refused.map(({ request }) => request);
    assert.equal(requests, await refusedInEtcd(endpoint, user));
    // A restart makes etcd forget its authentication tokens.
    const member = must(etcd.members[0], 'a member');
    await member.kill();
    await member.start();
    await store.createTopic('payments', topic, patient);
    assert.is((await store.listTopics()).length, 2);

    await allowInEtcd(endpoint, user.name, user.prefix, false);
    // Calls in flight at this moment are not checked: a write that was already sent may end with an unknown outcome.
    await eventually(async () => (await store.status()).problem?.code === 'InvalidArgument', 'the store to notice');
    assert.is(await codeOf(store.createTopic('refused', topic)), 'InvalidArgument');
    assert.is(await codeOf(store.listTopics()), 'InvalidArgument');
    await allowInEtcd(endpoint, user.name, user.prefix, true);
    await store.createTopic('refused', topic, patient);
    assert.is((await store.listTopics(patient)).length, 3);
    assert.is((await store.status()).problem, null);
  });
});

onEtcd('TLS: a certificate for another name is an error of TLS, and no outage', async () => {
  const endpoints = etcd.secureEndpoints.map((url) => url.replace('127.0.0.1', '[::ffff:127.0.0.1]'));
  const { message, details } = await refusalOf({ ...secured(certificates), endpoints });
  assert.match(message, /^The TLS connection .*the certificate is for another name/);
  assert.is(details['reason'], 'tls');
});

test.run();
