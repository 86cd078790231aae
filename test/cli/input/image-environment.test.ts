/** The variables of a container mean what they mean in its image. */
import { rejects } from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getProperties } from 'properties-file';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readUpConfig } from '../../../src/cli/up/up-config.ts';
import { BrokerPlans } from '../../../src/cluster/kafka/options/broker-plans.ts';
import { SettingReader } from '../../../src/cluster/kafka/options/setting-reader.ts';

const test = suite('variables of images');
const folder = mkdtempSync(join(tmpdir(), 'conclave-variables-'));
test.after(() => rmSync(folder, { recursive: true }));

function file(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

async function settingsOf(environment: NodeJS.ProcessEnv, warnings: string[] = []): Promise<Record<string, string>> {
  const { settings } = await readUpConfig({ configFromEnv: true }, environment, false, (line) => warnings.push(line));
  return { ...settings[0] };
}

const LISTENERS = {
  KAFKA_CFG_LISTENERS: 'INTERNAL://127.0.0.1:0,CLIENT://127.0.0.1:0',
  KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'INTERNAL:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT',
  KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'PLAIN,SCRAM-SHA-256',
};

/** Those of INTERNAL and those of CLIENT, as NAME:PASSWORD. */
async function usersOf(environment: NodeJS.ProcessEnv, warnings: string[] = []): Promise<string[]> {
  const settings = new SettingReader(await settingsOf({ ...LISTENERS, ...environment }, warnings));
  const { listeners } = new BrokerPlans([settings], { host: undefined, tls: undefined, sasl: undefined }).at(0);
  return listeners.map(({ sasl }) =>
    Array.from(sasl?.passwords ?? [], (pair) => pair.join(':'))
      .sort()
      .join(' '),
  );
}

test('a value is read like the same text in a properties file', async () => {
  for (const value of ['a\\"b\\"', 'a,\\\n   b', 'a,\\\r\n\tb\r', 'a\\ b', 'a\\\\b\\\\', '\\u00e9\\tb\\n', 'a\\']) {
    const expected = getProperties(`broker.rack=${value}`)['broker.rack']?.trim();
    assert.equal(await settingsOf({ KAFKA_BROKER_RACK: value }), { 'broker.rack': expected }, value);
  }
  const jaas = 'a.PlainLoginModule required \\\n user_a=\\"one\\"\n user_b="two";';
  assert.equal(await usersOf({ KAFKA_SASL_JAAS_CONFIG: jaas }), ['a:one b:two', 'a:one b:two']);
});

test('of two names for one setting, that of the image wins in either order', async () => {
  for (const [setting, winner, loser, more] of [
    ['num.partitions', 'KAFKA_NUM_PARTITIONS', 'KAFKA_CFG_NUM_PARTITIONS'],
    ['auto.create.topics.enable', 'KAFKA_AUTO_CREATE_TOPICS_ENABLE', 'KAFKA_CFG_AUTO_CREATE_TOPICS_ENABLE'],
    ['min.insync.replicas', 'KAFKA_CFG_MIN_INSYNC_REPLICAS', 'KAFKA_MIN_INSYNC_REPLICAS'],
    ['message.max.bytes', 'KAFKA_MAX_MESSAGE_BYTES', 'KAFKA_CFG_MESSAGE_MAX_BYTES'],
    ['message.max.bytes', 'KAFKA_MESSAGE_MAX_BYTES', 'KAFKA_MAX_MESSAGE_BYTES'],
    ['ssl.client.auth', 'KAFKA_CFG_SSL_CLIENT_AUTH', 'KAFKA_TLS_CLIENT_AUTH'],
    ['cluster.id', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID'],
    ['cluster.id', 'CLUSTER_ID', 'KAFKA_CLUSTER_ID'],
    ['cluster.id', 'KAFKA_KRAFT_CLUSTER_ID', 'CLUSTER_ID', { KAFKA_CFG_NODE_ID: '1' }],
  ] as const) {
    assert.is((await settingsOf({ [winner]: '1', [loser]: '2', ...more }))[setting], '1', winner);
    assert.is((await settingsOf({ [loser]: '2', [winner]: '1', ...more }))[setting], '1', winner);
  }
});

test('a file among the secrets wins only if an advertised name ends with SSL', async () => {
  const both = { KAFKA_SSL_KEYSTORE_FILENAME: 'a.p12', KAFKA_SSL_KEYSTORE_LOCATION: join(folder, 'b.p12') };
  const ssl = await settingsOf({ ...both, KAFKA_ADVERTISED_LISTENERS: 'SSL://localhost:0' });
  assert.is(ssl['ssl.keystore.location'], '/etc/kafka/secrets/a.p12');
  const named = await settingsOf({
    ...both,
    KAFKA_ADVERTISED_LISTENERS: 'SAFE://localhost:0',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'SAFE:SSL',
    KAFKA_SSL_KEY_CREDENTIALS: 'absent',
    KAFKA_SSL_KEY_PASSWORD: 'word',
  });
  assert.equal([named['ssl.keystore.location'], named['ssl.key.password']], [join(folder, 'b.p12'), 'word']);
});

test("Bitnami's users can log in where its image lets them", async () => {
  const shop = { KAFKA_CLIENT_USERS: 'shop', KAFKA_CLIENT_PASSWORDS: 's' };
  const all = {
    ...shop,
    KAFKA_INTER_BROKER_USER: 'admin',
    KAFKA_INTER_BROKER_PASSWORD: 'a',
    KAFKA_CONTROLLER_PASSWORD: 'c',
  };
  for (const [environment, internal, client = internal] of [
    [all, 'admin:a shop:s', 'shop:s'],
    [{ ...all, KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'CLIENT' }, 'shop:s', 'admin:a shop:s'],
    [{ ...all, KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'SCRAM-SHA-256' }, 'admin:a shop:s'],
    [
      { ...all, KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL: 'SCRAM-SHA-256' },
      'admin:a controller_user:c shop:s',
      'controller_user:c shop:s',
    ],
    [{ ...shop, KAFKA_BROKER_USER: 'a+b', KAFKA_BROKER_PASSWORD: 'o' }, 'a+b:o'],
    [{ KAFKA_CLIENT_PASSWORDS: 'p' }, 'user:p'],
    [{ ...shop, KAFKA_CLIENT_PASSWORDS_FILE: file('passwords', 'filed\r\n') }, 'shop:filed'],
    [{ ...shop, KAFKA_INTER_BROKER_PASSWORD_FILE: file('between', 'b\n') }, 'shop:s user:b', 'shop:s'],
  ] as const) {
    const warnings: string[] = [];
    assert.equal([await usersOf(environment, warnings), warnings], [[internal, client], []]);
  }
});

test('a missing file is refused, so that no default password takes its place', async () => {
  const environment = { KAFKA_CLIENT_PASSWORDS_FILE: join(folder, 'none') };
  await rejects(usersOf(environment), /no such file\. Provide that file, or remove KAFKA_CLIENT_PASSWORDS_FILE\./);
});

test('a user without a password gets a warning', async () => {
  const warnings: string[] = [];
  const environment = { KAFKA_CLIENT_PASSWORDS: 'p', KAFKA_INTER_BROKER_USER: 'admin' };
  assert.equal(await usersOf(environment, warnings), ['user:p', 'user:p']);
  assert.match(warnings.join('\n'), /^KAFKA_INTER_BROKER_USER cannot log in.*$/);
});

test('the last JAAS file of KAFKA_OPTS adds its users, or is refused with its line', async () => {
  const options = (path: string): string =>
    `-Djava.security.auth.login.config=none -Djava.security.auth.login.config=${path}`;
  const right = file('right', 'KafkaServer { a.PlainLoginModule required user_a="one"; };');
  const own = { KAFKA_SASL_JAAS_CONFIG: 'a.PlainLoginModule required username="a" password="one";' };
  assert.equal(await usersOf({ ...own, KAFKA_OPTS: options(right) }), ['a:one', 'a:one']);
  const wrong = file('wrong', 'KafkaServer { a.PlainLoginModule required user_a="one"\n user_b=“two”; };');
  assert.match(
    String(await usersOf({ KAFKA_OPTS: options(wrong) }).catch(String)),
    'wrong:2: The entry must be user_NAME',
  );
});

test('a user may come from several sources, but not twice from one login module', async () => {
  const own = { KAFKA_SASL_JAAS_CONFIG: 'a.PlainLoginModule required user_a="old" // no semicolon' };
  const variables = { ...own, KAFKA_CLIENT_USERS: 'a', KAFKA_CLIENT_PASSWORDS: 'new' };
  assert.equal(await usersOf(variables), ['a:new', 'a:new']);
  const twice = usersOf({ KAFKA_SASL_JAAS_CONFIG: 'a.PlainLoginModule required user_a="1" user_a="2";' });
  assert.match(String(await twice.catch(String)), /sasl\.jaas\.config cannot be read\. User "a" appears twice/);
});

test.run();
