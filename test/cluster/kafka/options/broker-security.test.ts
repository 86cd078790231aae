/**
 * Brokers with TLS and passwords: who may connect, and what a client and the log say about the others.
 * @long It starts a cluster for each test.
 */
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { connect as connectWithTls } from 'node:tls';
import { Kafka, logLevel, type KafkaConfig, type SASLOptions } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { ClusterError, startCluster, type Cluster, type LogSink } from '../../../../src/index.ts';
import { makeCertificates, opensslProgram } from '../../../support/kafka/certificates.ts';
import { withCluster } from '../../../support/clusters.ts';
import { eventually, withDeadline } from '../../../support/deadline.ts';
import { isInFull } from '../../../support/in-full.ts';

const test = suite('security of brokers');
const users = { alice: 'the secret of alice', 'bob=,ü': 'pässword' };

function clientOf({ bootstrapServers }: Cluster, settings: Partial<KafkaConfig>): Kafka {
  const retry = { retries: 1, initialRetryTime: 50 };
  return new Kafka({ brokers: [...bootstrapServers], retry, logLevel: logLevel.NOTHING, ...settings });
}

async function write(client: Kafka, value: string): Promise<void> {
  const producer = client.producer();
  try {
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value }] });
  } finally {
    await producer.disconnect();
  }
}

const refusalOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'it is not refused',
    (error: unknown) => String(error),
  );

function collectLines(): { readonly lines: string[]; readonly logger: LogSink } {
  const lines: string[] = [];
  return { lines, logger: { level: 'trace', write: (line: string) => void lines.push(line) } };
}

/** Resolves once the broker has closed the connection. */
function closedByBroker({ bootstrapServers }: Cluster, bytes: Uint8Array, hasTls = false): Promise<void> {
  const [host = '', port] = must(bootstrapServers[0], 'a broker').split(':');
  const address = { host, port: Number(port), rejectUnauthorized: false };
  const closed = new Promise<void>((resolve) => {
    const socket = hasTls ? connectWithTls(address) : connect(address);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      resolve();
    });
    if (bytes.length > 0) socket.write(bytes);
  });
  return withDeadline('the end of the connection', 30_000, closed);
}

test('clients log in with every mechanism over TLS, also after the leading broker was killed', async () => {
  const { lines, logger } = collectLines();
  await withCluster('secured', { brokers: { tls: true, sasl: { users } }, logger }, async (cluster) => {
    const ssl = { ca: cluster.caCertificate };
    for (const mechanism of ['plain', 'scram-sha-256', 'scram-sha-512'] as const) {
      for (const [username, password] of Object.entries(users)) {
        const sasl = { mechanism, username, password } as SASLOptions;
        await write(clientOf(cluster, { ssl, sasl }), mechanism);
      }
      const sasl = { mechanism, username: 'alice', password: 'another' } as SASLOptions;
      assert.match(
        await refusalOf(write(clientOf(cluster, { ssl, sasl }), '')),
        /Invalid username or password|invalid credentials with SASL mechanism/,
      );
    }
    assert.match(await refusalOf(write(clientOf(cluster, { ssl }), '')), 'Closed connection');
    const sasl = { mechanism: 'scram-sha-256', username: 'alice', password: users.alice } as const;
    const client = clientOf(cluster, { ssl, sasl, retry: { retries: 10 } });
    const { leader } = must(await cluster.store().getPartition('orders', 0), 'a partition');
    await cluster.broker(leader).kill();
    await write(client, 'later');
    await cluster.broker(leader).restart();
    await write(client, 'last');
    const admin = client.admin();
    await admin.connect();
    assert.is((await admin.fetchTopicOffsets('orders'))[0]?.offset, '8');
    await admin.disconnect();
    const state = JSON.stringify([await cluster.status(), await cluster.store().metadata(), await cluster.metrics()]);
    for (const secret of [...Object.values(users), 'PRIVATE KEY']) {
      assert.not.ok([...lines, state].some((text) => text.includes(secret)));
    }
  });
  const reasons = lines.filter((line) => line.includes('connection closed'));
  assert.ok(reasons.some((line) => line.includes('the password of user')));
  assert.ok(reasons.some((line) => line.includes('Metadata before the client has authenticated')));
});

if (isInFull)
  test('a client with a wrong password waits for its refusal', () =>
    withCluster('guesses', { nodes: 1, brokers: { count: 1, sasl: { users } } }, async (cluster) => {
      const sasl = { mechanism: 'plain', username: 'alice', password: 'a guess' } as const;
      const admin = clientOf(cluster, { sasl, retry: { retries: 0 } }).admin();
      const before = performance.now();
      assert.match(
        await refusalOf(admin.connect()),
        /Invalid username or password|invalid credentials with SASL mechanism/,
      );
      assert.ok(performance.now() - before >= 100);
      await admin.disconnect();
    }));

test('a client without TLS on a port with TLS, and the reverse, are disconnected with a line in the log', async () => {
  const { lines, logger } = collectLines();
  const hasLine = (text: string): Promise<unknown> => eventually(() => lines.some((line) => line.includes(text)), text);
  const versions = Buffer.from('0000000a0012000000000007ffff', 'hex');
  await withCluster('tls', { nodes: 1, brokers: { count: 1, tls: true }, logger }, async (cluster) => {
    await closedByBroker(cluster, versions);
    await hasLine('the client does not use TLS');
    assert.match(await refusalOf(write(clientOf(cluster, { ssl: true }), '')), 'certificate');
  });
  await withCluster('plain', { nodes: 1, brokers: 1, logger }, async (cluster) => {
    assert.is(cluster.caCertificate, undefined);
    await closedByBroker(cluster, new Uint8Array(0), true);
    await hasLine('the client uses TLS');
  });
});

if (isInFull)
  test('a client that stops during the handshake or the authentication is disconnected after a time', () =>
    withCluster('silent', { nodes: 1, brokers: { count: 1, tls: true, sasl: { users } } }, async (cluster) => {
      const nothing = new Uint8Array(0);
      const withTls = true;
      await Promise.all([closedByBroker(cluster, nothing), closedByBroker(cluster, nothing, withTls)]);
    }));

if (isInFull)
  test('with requestCert, only clients with a certificate of the authority can connect', async () => {
    const openssl = opensslProgram('certificates of clients');
    if (openssl === null) return;
    const own = makeCertificates(openssl);
    const other = makeCertificates(openssl);
    try {
      const [ca, cert, key] = [own.caFile, own.certFile, own.keyFile].map((file) => readFileSync(file)) as [
        Buffer,
        Buffer,
        Buffer,
      ];
      const tls = { ca, cert, key, requestCert: true };
      await withCluster('mutual', { nodes: 1, brokers: { count: 1, tls } }, async (cluster) => {
        await write(clientOf(cluster, { ssl: { ca, cert, key } }), 'one');
        assert.not.match(await refusalOf(write(clientOf(cluster, { ssl: { ca } }), '')), 'it is not refused');
        const foreign = { ca, cert: readFileSync(other.certFile), key: readFileSync(other.keyFile) };
        assert.not.match(await refusalOf(write(clientOf(cluster, { ssl: foreign }), '')), 'it is not refused');
      });
    } finally {
      own.remove();
      other.remove();
    }
  });

test('every broker knows a client by the subject of its certificate', async () => {
  const openssl = opensslProgram('principals of certificates');
  if (openssl === null) return;
  const own = makeCertificates(openssl, '/C=DE/O=Shop, Inc./OU=a+OU=b/CN= alice/emailAddress=a@b');
  // This is how Java's X500Principal writes it.
  const name = '1.2.840.113549.1.9.1=#1603614062,CN=\\ alice,OU=a+OU=b,O=Shop\\, Inc.,C=DE';
  const ssl = { ca: readFileSync(own.caFile), cert: readFileSync(own.certFile), key: readFileSync(own.keyFile) };
  own.remove();
  for (const strict of [true, false]) {
    const brokers = { count: 1, strict, tls: { ...ssl, requestCert: true }, authorization: { superUsers: [name] } };
    await withCluster('principals', { nodes: 1, brokers }, async (cluster) => {
      const outcome = await refusalOf(write(clientOf(cluster, { ssl }), 'one'));
      assert.match(outcome, 'it is not refused');
    });
  }
});

test('with OAUTHBEARER, the subject of an unsigned token is the user; by default there is no such mechanism', async () => {
  const writeAs = (cluster: Cluster, sub: string): Promise<string> => {
    const parts = [{ alg: 'none' }, { sub, exp: Date.now() / 1_000 + 3_600 }];
    const value = `${parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`;
    const sasl = { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) } as const;
    return refusalOf(write(clientOf(cluster, { sasl }), 'one'));
  };
  const brokers = {
    count: 1,
    sasl: { mechanisms: ['OAUTHBEARER'] },
    authorization: { superUsers: ['alice'] },
  } as const;
  await withCluster('tokens', { nodes: 1, brokers }, async (cluster) => {
    assert.is(await writeAs(cluster, 'alice'), 'it is not refused');
    assert.match(await writeAs(cluster, 'bob'), 'authorization failed');
  });
  const withPassword = { ...brokers, sasl: { users, mechanisms: ['PLAIN', 'OAUTHBEARER'] } } as const;
  await withCluster('tokens beside passwords', { nodes: 1, brokers: withPassword }, async (cluster) => {
    // kafkajs ignores the challenge, and learns only that its next request comes too early.
    assert.match(await writeAs(cluster, 'alice'), 'current SASL state');
    assert.match(await writeAs(cluster, 'nobody'), 'authorization failed');
  });
  await withCluster('no tokens', { nodes: 1, brokers: { count: 1, sasl: { users } } }, async (cluster) => {
    assert.match(await writeAs(cluster, 'alice'), 'does not support the requested SASL mechanism');
  });
});

test('wrong options are refused with their name, and without a secret', async () => {
  const pem = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----';
  const cases: readonly [object, string][] = [
    [{ tls: 'yes' }, 'tls must be true or { cert, key }'],
    [{ tls: { cert: pem } }, 'tls.key must be a PEM string'],
    [{ tls: { cert: pem, key: pem } }, 'tls cannot be used'],
    [{ tls: { cert: pem, key: pem, passphrase: 'hidden' } }, 'Unknown tls option "passphrase"'],
    [{ tls: { cert: pem, key: pem, requestCert: true } }, 'tls.requestCert requires tls.ca'],
    [{ sasl: true }, 'sasl must be { users'],
    [{ sasl: { users: {} } }, 'sasl.users must have at least one user'],
    [{ sasl: { mechanisms: ['PLAIN'] } }, 'sasl.users must have at least one user'],
    [{ sasl: { users: ['hidden'] } }, 'sasl.users must have at least one user'],
    [{ sasl: { users: { alice: '' } } }, 'The password of "alice"'],
    [{ sasl: { users, mechanisms: ['GSSAPI'] } }, 'sasl.mechanisms must be an array'],
    [{ authorization: 'yes' }, 'authorization must be true or { superUsers'],
    [{ authorization: { superUser: 'admin' } }, 'Unknown authorization option "superUser"'],
    [{ authorization: {} }, 'authorization.superUsers must be an array'],
  ];
  for (const [brokers, expected] of cases) {
    const error = await startCluster({ brokers }).then(
      (cluster) => cluster.stop(),
      (reason: unknown) => reason,
    );
    assert.ok(error instanceof ClusterError && error.code === 'InvalidArgument', expected);
    assert.match(error.message, expected);
    assert.not.match(error.message, 'hidden');
  }
});

test.run();
