/**
 * Kafka's clients as their users run them, with TLS and a password or a token, which they take from a file with
 * settings.
 * @proof It starts a dozen programs, and fetches those that are missing.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.js';
import type { Cluster } from '../../src/index.js';
import { withCluster } from './clusters.js';
import { CONFIGURED_CLIENTS } from './clients.js';
import { endAll, startLines } from './line-process.js';
import { tryClient } from './try-client.js';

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
    const folder = mkdtempSync(join(tmpdir(), 'conclave-client-settings-'));
    const caFile = join(folder, 'ca.pem');
    const settingsFile = join(folder, 'client.properties');
    const brokers = { tls: true, sasl: { users: { alice: 'secret' } } };
    const tryWithSettings = async (cluster: Cluster): Promise<void> => {
      writeFileSync(caFile, must(cluster.caCertificate, 'a certificate'));
      const settings = must(SETTINGS[name], 'settings')(caFile);
      writeFileSync(settingsFile, ['security.protocol=SASL_SSL', ...settings, ''].join('\n'));
      const client = await find(cluster.bootstrapServers.join(','), settingsFile).catch(String);
      if (typeof client === 'string') console.log(`skipped: ${name}: ${client}`);
      else await tryClient(cluster, client, 'secured');
    };
    try {
      await withCluster(name, { nodes: 1, brokers, proposalTimeoutMs: 30_000 }, tryWithSettings);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test(`${name} with a token`, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'conclave-client-settings-'));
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
    try {
      await withCluster(name, { nodes: 1, brokers: { count: 1, strict: true, ...security } }, write);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
}

test.run();
