/**
 * Kafka's clients as their users run them, with TLS and a password or a token, which they take from a file with
 * settings.
 * @proof It starts a dozen programs, and fetches those that are missing.
 */
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { Cluster } from '../../src/index.ts';
import { withCluster } from './clusters.ts';
import { CONFIGURED_CLIENTS } from './clients.ts';
import { endAll, startLines } from './line-process.ts';
import { SKIPS_NONCE_CHECK } from '../../src/base/input/drop-in-options.ts';
import { saslAuthenticate, saslHandshake } from '../../src/kafka/protocol/schemas/authentication.ts';
import { Connection } from '../support/kafka/kafka-client.ts';
import { tryClient } from './try-client.ts';

const test = suite('Kafka clients with TLS and passwords');
test.after.each(endAll);

const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule';
/** The settings of a client that trusts `caFile` and logs in with SCRAM. */
const SETTINGS: Readonly<Record<string, (caFile: string) => readonly string[]>> = {
  kcat: (caFile) => [
    `ssl.ca.location=${caFile}`,
    'sasl.mechanism=SCRAM-SHA-256',
    'sasl.username=alice',
    'sasl.password=secret',
  ],
  "Apache Kafka's console": (caFile) => [
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${caFile}`,
    'sasl.mechanism=SCRAM-SHA-512',
    `sasl.jaas.config=${SCRAM_MODULE} required username="alice" password="secret";`,
  ],
};
const TOKEN_MODULE = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule';
/** The settings of a client that makes its own unsigned token. */
const TOKEN_SETTINGS: Readonly<Record<string, string>> = {
  kcat: 'enable.sasl.oauthbearer.unsecure.jwt=true\nsasl.oauthbearer.config=principal=alice scope=a,b extension_a=b',
  "Apache Kafka's console": `sasl.jaas.config=${TOKEN_MODULE} required unsecuredLoginStringClaim_sub="alice";`,
};

for (const [name, find] of Object.entries(CONFIGURED_CLIENTS)) {
  test(name, async () => {
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-client-settings-'));
    const folder = temporary.path;
    const caFile = join(folder, 'ca.pem');
    const settingsFile = join(folder, 'client.properties');
    // Debian's kcat repeats its SCRAM nonce, which only Kafka 4 refuses.
    const brokers = {
      ...(name === 'kcat' && { kafkaVersion: '3.9' }),
      tls: true,
      sasl: { users: { alice: 'secret' } },
    };
    const tryWithSettings = async (cluster: Cluster): Promise<void> => {
      writeFileSync(caFile, must(cluster.caCertificate, 'a certificate'));
      const settings = must(SETTINGS[name], 'settings')(caFile);
      writeFileSync(settingsFile, ['security.protocol=SASL_SSL', ...settings, ''].join('\n'));
      const client = await find(cluster.bootstrapServers.join(','), settingsFile).catch(String);
      if (typeof client === 'string') console.log(`skipped: ${name}: ${client}`);
      else await tryClient(cluster, client, 'secured');
    };

    await withCluster(name, { nodes: 1, brokers, proposalTimeoutMs: 30_000 }, tryWithSettings);
  });

  test(`${name} with a token`, async () => {
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-client-settings-'));
    const folder = temporary.path;
    const settingsFile = join(folder, 'client.properties');
    const login = must(TOKEN_SETTINGS[name], 'settings');
    writeFileSync(settingsFile, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\n${login}\n`);
    const security = { sasl: { mechanisms: ['OAUTHBEARER'] }, authorization: { superUsers: ['alice'] } } as const;
    const write = async (cluster: Cluster): Promise<void> => {
      const client = await find(cluster.bootstrapServers.join(','), settingsFile).catch(String);
      if (typeof client === 'string') {
        console.log(`skipped: ${name}: ${client}`);
        return;
      }
      const producer = startLines(client.produce('tokens'));
      producer.write('one');
      await producer.end();
      assert.is((await cluster.topic('tokens').messages()).length, 1);
    };

    await withCluster(name, { nodes: 1, brokers: { count: 1, strict: true, ...security } }, write);
  });
}

test('the SCRAM nonce of librdkafka before 2.6.1 is refused only by strict brokers that stand for Kafka 4', async () => {
  const isAdmitted = (options: object): Promise<boolean> =>
    withCluster(
      'nonce',
      { nodes: 1, brokers: { count: 1, sasl: { users: { alice: 'secret' } }, ...options } },
      async (cluster) => {
        const connection = await Connection.open(cluster.bootstrapServers[0] ?? '');
        const send = (text: string) => connection.ask(saslAuthenticate, { authBytes: Buffer.from(text) });
        await connection.ask(saslHandshake, { mechanism: 'SCRAM-SHA-256' });
        const challenge = Buffer.from((await send('n,,n=alice,r=mine')).authBytes).toString();
        const [nonce = '', salt = '', iterations = ''] = challenge.split(',').map((field) => field.slice(2));
        const salted = pbkdf2Sync('secret', Buffer.from(salt, 'base64'), Number(iterations), 32, 'sha256');
        const final = `c=biws,r=mine${nonce}`;
        const clientKey = createHmac('sha256', salted).update('Client Key').digest();
        const storedKey = createHash('sha256').update(clientKey).digest();
        const signature = createHmac('sha256', storedKey).update(`n=alice,r=mine,${challenge},${final}`).digest();
        const proof = Buffer.from(clientKey.map((byte, at) => byte ^ (signature[at] ?? 0))).toString('base64');
        return (await send(`${final},p=${proof}`).finally(() => connection.close())).errorCode === 0;
      },
    );
  assert.not(await isAdmitted({}));
  for (const options of [{ kafkaVersion: '3.9' }, { strict: false }, { [SKIPS_NONCE_CHECK]: true }])
    assert.ok(await isAdmitted(options));
});

test.run();
