/**
 * Several listeners for each broker, each with its own advertised address and security protocol.
 * @long It starts a cluster for each test.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, type ConnectionOptions } from 'node:tls';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster, type Cluster } from '../../../../src/index.ts';
import { makeCertificates, opensslProgram } from '../../../support/kafka/certificates.ts';
import { withCluster } from '../../../support/clusters.ts';
import { clientOf, CONTAINER, openPort, roundTrip, type ClientOptions } from '../../../support/kafka/listeners.ts';
import { isInFull } from '../../../support/in-full.ts';

const test = suite('listeners');
const onWarning = (): void => undefined;

function addressesOf(cluster: Cluster, listener: string): string[] {
  const all = cluster.brokerIds.flatMap((id) => cluster.broker(id).listeners);
  return all.flatMap(({ name, address }) => (name === listener ? [address] : [])).sort();
}

/** 'allowed', or why a client cannot create a topic. */
async function attempt(address: string, options: ClientOptions): Promise<string> {
  const admin = clientOf(address, options).admin({ retry: { retries: 0 } });
  const created = admin
    .connect()
    .then(() => admin.createTopics({ topics: [{ topic: 'attempt' }], validateOnly: true, waitForLeaders: false }));
  const outcome = await created.then(
    () => 'allowed',
    (error: unknown) => String((error as { errors?: unknown[] }).errors?.[0] ?? error),
  );
  await admin.disconnect();
  return outcome;
}

test('a client gets only the addresses of its listener, also from brokers that restart or are added', () => {
  const config = {
    listeners: `INSIDE://${CONTAINER}:0,OUTSIDE://localhost:0`,
    'listener.security.protocol.map': 'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT',
    'inter.broker.listener.name': 'INSIDE',
  };
  return withCluster('two listeners', { nodes: 1, brokers: { count: 2, config, onWarning } }, async (cluster) => {
    const before = cluster.broker(1).listeners;
    await cluster.broker(1).kill();
    await cluster.broker(1).restart();
    assert.equal(cluster.broker(1).listeners, before);
    await cluster.addBroker();
    assert.equal(cluster.bootstrapServers.sort(), addressesOf(cluster, 'OUTSIDE'));
    for (const name of ['INSIDE', 'OUTSIDE']) {
      const addresses = addressesOf(cluster, name);
      assert.is(addresses.length, 3);
      assert.equal(await roundTrip(addresses[0] ?? '', name), addresses);
    }
  });
});

test('a broker on all interfaces advertises the address that the client has connected to, and warns', async () => {
  const warnings: string[] = [];
  const brokers = { count: 1, host: '0.0.0.0', onWarning: (line: string) => warnings.push(line) };
  await withCluster('wildcard', { nodes: 1, brokers }, async (cluster) => {
    const [address = ''] = cluster.bootstrapServers;
    assert.match(address, /^127\.0\.0\.1:\d+$/);
    const other = address.replace('127.0.0.1', CONTAINER);
    assert.equal(await roundTrip(other, 'orders'), [other]);
  });
  assert.equal(warnings, ['other machines can reach the listener PLAINTEXT on 0.0.0.0 without a password']);
});

if (isInFull)
  test('helpers and replication work although nobody can resolve the advertised name', () => {
    const config = {
      listeners: 'PLAINTEXT://127.0.0.1:0',
      'advertised.listeners': 'PLAINTEXT://kafka.invalid:9092',
    };
    return withCluster('no name', { nodes: 1, brokers: { count: 2, config, onWarning } }, async (cluster) => {
      assert.equal(cluster.bootstrapServers, ['kafka.invalid:9092', 'kafka.invalid:9093']);
      await cluster.topic('orders').send({ value: 'first' });
      await cluster.broker((await cluster.store().getPartition('orders', 0))?.leader ?? 0).kill();
      assert.equal(
        (await cluster.topic('orders').messages()).map(({ value }) => String(value)),
        ['first'],
      );
    });
  });

if (isInFull)
  test('a port that is in use fails the start with the reason', async () => {
    const taken = await openPort();
    const config = {
      listeners: `PLAINTEXT://127.0.0.1:0,OTHER://127.0.0.1:${taken.port}`,
      'listener.security.protocol.map': 'OTHER:PLAINTEXT',
    };
    const outcome = await startCluster({ nodes: 1, brokers: { config } }).then((cluster) => cluster.stop(), String);
    taken.close();
    assert.match(String(outcome), `Cannot listen on 127.0.0.1:${taken.port} for broker 1: the port is in use.`);
  });

test('each listener has its own protocol, certificate and users', async () => {
  const openssl = opensslProgram('listeners with TLS');
  if (openssl === null) return;
  const certificates = makeCertificates(openssl);
  const { caFile, certFile, keyFile } = certificates;
  const [ca = '', cert = '', key = ''] = [caFile, certFile, keyFile].map((path) => readFileSync(path, 'utf8'));
  execFileSync(openssl, [
    'pkcs12',
    '-export',
    '-in',
    certFile,
    '-inkey',
    keyFile,
    '-passout',
    'pass:pin',
    '-out',
    `${keyFile}.p12`,
  ]);
  writeFileSync(`${keyFile}.pem`, key + cert);
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
  const config = {
    listeners: ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'].map((name) => `${name}://127.0.0.1:0`).join(),
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${login} user_alice="one" user_carol="three";`,
    'listener.name.sasl.ssl.plain.sasl.jaas.config': `${login} user_bob="two";`,
    'ssl.keystore.location': `${keyFile}.p12`,
    'ssl.keystore.password': 'pin',
    'listener.name.ssl.ssl.keystore.location': `${keyFile}.pem`,
    'ssl.client.auth': 'required',
    'ssl.truststore.location': caFile,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:alice;User:bob;User:CN=127.0.0.1',
  };
  const as = (username: string, password: string): ClientOptions => ({
    sasl: { mechanism: 'plain', username, password },
  });
  await withCluster('protocols', { nodes: 1, brokers: { config } }, async (cluster) => {
    const at = (name: string): string => addressesOf(cluster, name).join();
    const clients = {
      SSL: { ssl: { ca, cert, key } },
      SASL_PLAINTEXT: as('alice', 'one'),
      SASL_SSL: { ssl: { ca }, ...as('bob', 'two') },
    };
    for (const [name, options] of Object.entries(clients))
      assert.equal(await roundTrip(at(name), name, options), [at(name)]);
    assert.match(await attempt(at('PLAINTEXT'), {}), /authoriz/i);
    assert.match(await attempt(at('SASL_PLAINTEXT'), as('carol', 'three')), /authoriz/i);
    assert.match(await attempt(at('SASL_PLAINTEXT'), as('bob', 'two')), /authentication failed/i);
    assert.match(await attempt(at('SSL'), { ssl: { ca } }), /connection/i);
  }).finally(() => certificates.remove());
});

if (isInFull)
  test('a listener may request a certificate without requiring it, and may refuse a version of TLS', async () => {
    const openssl = opensslProgram('listeners with TLS');
    if (openssl === null) return;
    const certificates = makeCertificates(openssl);
    const { caFile, certFile, keyFile } = certificates;
    const [ca = '', cert = '', key = ''] = [caFile, certFile, keyFile].map((path) => readFileSync(path, 'utf8'));
    writeFileSync(`${keyFile}.pem`, key + cert);
    const config = {
      listeners: 'SSL://127.0.0.1:0',
      'ssl.keystore.location': `${keyFile}.pem`,
      'ssl.client.auth': 'requested',
      'ssl.truststore.location': caFile,
      'ssl.enabled.protocols': 'TLSv1.3',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:CN=127.0.0.1',
    };
    await withCluster('requested', { nodes: 1, brokers: { config } }, async (cluster) => {
      const [address = ''] = cluster.bootstrapServers;
      assert.is(await attempt(address, { ssl: { ca, cert, key } }), 'allowed');
      assert.match(await attempt(address, { ssl: { ca } }), /authoriz/i);
      assert.match(await attempt(address, { ssl: { ca, cert, key, maxVersion: 'TLSv1.2' } }), /protocol version/);
    }).finally(() => certificates.remove());
  });

test('each listener has its own rules for the names of certificates, and admits nobody whom none names', async () => {
  const openssl = opensslProgram('listeners with TLS');
  if (openssl === null) return;
  const certificates = makeCertificates(openssl, '/O=Example/CN=Billing');
  const { caFile, certFile, keyFile } = certificates;
  const [ca = '', cert = '', key = ''] = [caFile, certFile, keyFile].map((path) => readFileSync(path, 'utf8'));
  const config = {
    listeners: 'LOWER://127.0.0.1:0,UPPER://127.0.0.1:0,NONE://127.0.0.1:0',
    'listener.security.protocol.map': 'LOWER:SSL,UPPER:SSL,NONE:SSL',
    'ssl.principal.mapping.rules': 'RULE:^CN=([^,]+),.*$/$1/L,DEFAULT',
    'listener.name.upper.ssl.principal.mapping.rules': 'RULE:^CN=([^,]+),.*$/$1/U',
    'listener.name.none.ssl.principal.mapping.rules': 'RULE:^OU=(.*)$/$1/',
  };
  const brokers = { config, tls: { ca, cert, key, requestCert: true }, authorization: { superUsers: ['billing'] } };
  await withCluster('names', { nodes: 1, brokers }, async (cluster) => {
    const at = (name: string): Promise<string> =>
      attempt(addressesOf(cluster, name).join(), { ssl: { ca, cert, key } });
    assert.is(await at('LOWER'), 'allowed');
    assert.match(await at('UPPER'), /authoriz/i);
    assert.match(await at('NONE'), /connection/i);
  }).finally(() => certificates.remove());
  assert.match(await refusalOf({ 'ssl.principal.mapping.rules': 'RULE:a/b' }), /mapping\.rules must be a list/);
});

function refusalOf(config: Record<string, string>): Promise<string> {
  const starting = startCluster({ nodes: 1, brokers: { count: 1, tls: true, config } });
  return starting.then((cluster) => cluster.stop().then(() => 'started'), String);
}

if (isInFull)
  test('a listener offers only its cipher suites, and only the versions of TLS that they belong to', async () => {
    const older = ['ECDSA', 'RSA'].map((key) => `TLS_ECDHE_${key}_WITH_AES_256_GCM_SHA384`);
    const config = {
      listeners: 'OLD://127.0.0.1:0,NEW://127.0.0.1:0',
      'listener.security.protocol.map': 'OLD:SSL,NEW:SSL',
      'ssl.cipher.suites': `SSL_RSA_WITH_3DES_EDE_CBC_SHA, ${older.join()}`,
      'listener.name.new.ssl.cipher.suites': 'TLS_CHACHA20_POLY1305_SHA256',
    };
    await withCluster('ciphers', { nodes: 1, brokers: { config, tls: true } }, async (cluster) => {
      const agreed = async (listener: string, options: ConnectionOptions = {}): Promise<string> => {
        const { hostname: host, port } = new URL(`tcp://${addressesOf(cluster, listener).join()}`);
        const socket = connect({ host, port: Number(port), ca: cluster.caCertificate, ...options });
        const name = await once(socket, 'secureConnect').then(() => socket.getCipher().standardName, String);
        socket.destroy();
        return name;
      };
      assert.ok(older.includes(await agreed('OLD')));
      assert.is(await agreed('NEW'), 'TLS_CHACHA20_POLY1305_SHA256');
      assert.match(await agreed('NEW', { maxVersion: 'TLSv1.2' }), /protocol version/);
      assert.match(await agreed('NEW', { ciphers: 'TLS_AES_128_GCM_SHA256' }), /handshake failure/);
    });
    assert.is(await refusalOf({ 'ssl.cipher.suites': 'TLS_DHE_RSA_WITH_AES_128_GCM_SHA256' }), 'started');
    assert.match(
      await refusalOf({ 'ssl.cipher.suites': 'AES128-SHA' }),
      /has AES128-SHA, which is not a Java cipher suite name/,
    );
    assert.match(await refusalOf({ 'ssl.cipher.suites': 'TLS_RSA_WITH_NULL_SHA256' }), /has no supported cipher suite/);
  });

if (isInFull)
  test('a wrong password is refused after connection.failed.authentication.delay.ms', () => {
    const config = { 'connection.failed.authentication.delay.ms': 600 };
    const brokers = { count: 1, config, sasl: { users: { alice: 'one' } } };
    return withCluster('delay', { nodes: 1, brokers }, async ({ bootstrapServers: [address = ''] }) => {
      const startedAt = performance.now();
      const outcome = await attempt(address, { sasl: { mechanism: 'plain', username: 'alice', password: 'two' } });
      assert.match(outcome, /authentication failed/i);
      assert.ok(performance.now() - startedAt > 550);
    });
  });

test.run();
