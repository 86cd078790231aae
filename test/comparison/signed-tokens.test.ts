/**
 * Signed tokens of OAUTHBEARER. In its full form, this file also checks that Apache Kafka gives the listed responses.
 * @long It starts clusters.
 */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { javaArguments, SHORT_RUN } from '../../bench/kafka/jars.ts';
import { findFreePorts } from '../../bench/peers/free-ports.ts';
import { ServerProcesses } from '../../bench/peers/server-processes.ts';
import { saslAuthenticate, saslHandshake } from '../../src/kafka/protocol/schemas/authentication.ts';
import { SigningKeys } from '../../src/kafka/broker/security/signing-keys.ts';
import { makeCertificates, opensslProgram } from '../support/kafka/certificates.ts';
import { startTestCluster, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { eventually } from '../support/deadline.ts';
import { isInFull } from '../support/in-full.ts';
import { Connection, ErrorCode, metadata } from '../support/kafka/kafka-client.ts';
import { findKafkaJars } from '../support/kafka/kafka-jars.ts';
import { bearer, converse, logIn, makeKey, signToken, type SigningKey } from '../support/kafka/logins.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const test = suite('signed tokens');

const PACKAGE = 'org.apache.kafka.common.security.oauthbearer';
const OF_LISTENER = 'listener.name.sasl_plaintext.oauthbearer';
const TAKEN = 'logged in for 10 min';
const CLOSED = 'closed the connection';
const REFUSED = '{"status":"invalid_token"}, then SASL_AUTHENTICATION_FAILED: {"status":"invalid_token"}';

const own = makeKey('one');
const foreign = makeKey('one');
const elliptic = makeKey('two', 'ES256');
const forSigning = makeKey('sign');
const forEncryption = makeKey('encrypt');
const pair = makeKey('pair');
const keysOf = (...keys: SigningKey[]): string => JSON.stringify({ keys: keys.map(({ jwk }) => jwk) });
const inSeconds = (seconds: number): number => Math.floor(Date.now() / 1_000) + seconds;
const withHeader = (header: SigningKey['header']): SigningKey => ({ ...own, header });

function token(changes: object = {}, key = own): string {
  const claims = { client: 'billing', aud: 'shop', iss: 'our-issuer', iat: inSeconds(-5), exp: inSeconds(600) };
  return signToken(key, { ...claims, ...changes });
}

/** Adds JSON text to the claims of a good token. */
function withText(claim: string): string {
  return signToken(
    own,
    Buffer.from(token().split('.')[1] ?? '', 'base64url')
      .toString()
      .replace(/\}$/, `,${claim}}`),
  );
}

const settingsFor = (keysUrl: string): Record<string, string> => ({
  'sasl.enabled.mechanisms': 'OAUTHBEARER',
  [`${OF_LISTENER}.sasl.jaas.config`]: `${PACKAGE}.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="a";`,
  [`${OF_LISTENER}.sasl.server.callback.handler.class`]: `${PACKAGE}.OAuthBearerValidatorCallbackHandler`,
  'sasl.oauthbearer.jwks.endpoint.url': keysUrl,
  'sasl.oauthbearer.expected.audience': 'shop,warehouse',
  'sasl.oauthbearer.expected.issuer': 'our-issuer',
  'sasl.oauthbearer.sub.claim.name': 'client',
  'sasl.oauthbearer.clock.skew.seconds': '120',
});

const optionsFor = (config: Record<string, string>) => ({
  nodes: 1,
  brokers: { count: 1, strict: true, config: { listeners: 'SASL_PLAINTEXT://127.0.0.1:0', ...config } },
});

const casesOf = (): Record<string, [token: string, response: string]> => ({
  good: [token(), TAKEN],
  'elliptic curve': [token({}, elliptic), TAKEN],
  'padding PSS': [token({}, withHeader({ alg: 'PS256', kid: 'one' })), TAKEN],
  'no name of a key': [token({}, withHeader({ alg: 'RS256' })), TAKEN],
  'unknown key': [token({}, withHeader({ alg: 'RS256', kid: 'three' })), REFUSED],
  'foreign signature': [token({}, foreign), REFUSED],
  'alg none': [token({}, withHeader({ alg: 'none', kid: 'one' })), REFUSED],
  'public key as secret': [token({}, withHeader({ alg: 'HS256', kid: 'one' })), REFUSED],
  'no signature': [token().replace(/[^.]+$/, ''), REFUSED],
  'two parts': [token().replace(/\.[^.]+$/, ''), REFUSED],
  'key for signing too': [token({}, forSigning), TAKEN],
  'key for encryption': [token({}, forEncryption), REFUSED],
  'published key pair': [token({}, pair), TAKEN],
  'subject twice': [withText('"client":"admin"'), REFUSED],
  'nested claim twice': [withText('"more":{"a":1,"a":2}'), REFUSED],
  'colons in a claim': [withText('"more":"a\\":b"'), TAKEN],
  'expiry in milliseconds': [token({ exp: inSeconds(600) * 1_000 }), CLOSED],
  'expiry in 300 years': [token({ exp: inSeconds(300 * 365 * 86_400) }), CLOSED],
  'expiry in 290 years': [token({ exp: inSeconds(290 * 365 * 86_400) }), 'logged in for 152424000 min'],
  garbage: ['a.b.c', REFUSED],
  'second audience': [token({ aud: ['bank', 'warehouse'] }), TAKEN],
  'other audience': [token({ aud: 'bank' }), REFUSED],
  'no audience': [token({ aud: undefined }), REFUSED],
  'other issuer': [token({ iss: 'stranger' }), REFUSED],
  'no issuer': [token({ iss: undefined }), REFUSED],
  expired: [token({ iat: inSeconds(-900), exp: inSeconds(-180) }), REFUSED],
  'expired within the skew': [token({ iat: inSeconds(-900), exp: inSeconds(-5) }), 'logged in for 0 min'],
  'no expiry': [token({ exp: undefined }), REFUSED],
  'expiry as text': [token({ exp: String(inSeconds(600)) }), REFUSED],
  'no time of issue': [token({ iat: undefined }), REFUSED],
  'issued in the future': [token({ iat: inSeconds(300) }), TAKEN],
  'not valid yet': [token({ nbf: inSeconds(300) }), REFUSED],
  'valid within the skew': [token({ nbf: inSeconds(60) }), TAKEN],
  'subject in another claim': [token({ client: undefined, sub: 'billing' }), REFUSED],
  'blank subject': [token({ client: ' ' }), REFUSED],
  scopes: [token({ scope: ['read', 'write'] }), TAKEN],
  'scopes as text': [token({ scope: 'read write' }), TAKEN],
  'repeated scope': [token({ scope: ['read', 'read'] }), REFUSED],
});

async function tryCases(address: string | undefined): Promise<void> {
  const differences = [];
  for (const [name, [given, expected]] of Object.entries(casesOf())) {
    const response = await logIn(address, 'OAUTHBEARER', bearer(given)).catch(String);
    if (response.replace(`ConnectionLost: ${String(address)} `, '') !== expected)
      differences.push(`${name}: ${response}`);
  }
  assert.equal(differences, []);
}

function writeKeys(folder: string): string {
  const unusual = [
    { ...forSigning, jwk: { ...forSigning.jwk, key_ops: ['sign', 'verify'] } },
    { ...forEncryption, jwk: { ...forEncryption.jwk, key_ops: ['encrypt'] } },
    { ...pair, jwk: { ...pair.jwk, ...pair.privateKey.export({ format: 'jwk' }) } },
  ];
  writeFileSync(join(folder, 'keys.json'), keysOf(own, elliptic, ...unusual));
  return pathToFileURL(join(folder, 'keys.json')).href;
}

test('a broker takes only tokens with the right signature and claims, and logs none of them', () =>
  withDataDir(async (folder) => {
    const lines: string[] = [];
    const logger = { level: 'trace', write: (line: string) => void lines.push(line) } as const;
    await withCluster('file', { ...optionsFor(settingsFor(writeKeys(folder))), logger }, async (cluster) => {
      const [address] = cluster.bootstrapServers;
      await tryCases(address);
      assert.match(await logIn(address, 'OAUTHBEARER', bearer(token({ more: 'a'.repeat(70_000) }))), 'more than 65536');
      assert.match(await logIn(address, 'OAUTHBEARER', bearer(token(), 'a=other')), /^SASL_AUTHENTICATION_FAILED/);
    });
    assert.match(lines.join(), /its claim \\"aud\\" is missing or does not fit/);
    assert.not.match(lines.join(), 'eyJ');
  }));

async function tryOnKafka(): Promise<void> {
  await using processes = new ServerProcesses('kafka');
  const [controller, plain, address] = (await findFreePorts(3)).map((port) => `127.0.0.1:${port}`);
  const keysUrl = writeKeys(processes.folder);
  const settings = {
    ...settingsFor(keysUrl),
    'process.roles': 'broker,controller',
    'node.id': 1,
    'controller.quorum.voters': `1@${controller}`,
    'controller.listener.names': 'CONTROLLER',
    listeners: `CONTROLLER://${controller},PLAINTEXT://${plain},SASL_PLAINTEXT://${address}`,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'log.dirs': join(processes.folder, 'logs'),
  };
  const file = join(processes.folder, 'server.properties');
  const lines = Object.entries(settings).map((pair) => `${pair.join('=')}\n`);
  writeFileSync(file, lines.join(''));
  const flags = [...SHORT_RUN, `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${keysUrl}`];
  const launcher = fileURLToPath(new URL('test/comparison/Brokers.java', repositoryRoot));
  processes.start('java', javaArguments(await findKafkaJars(), flags, [launcher, 'Y29uY2xhdmUtdGVzdHMwMA', file]));
  const serves = (): Promise<boolean> => logIn(address, 'OAUTHBEARER', bearer(token())).then(Boolean, () => false);
  await processes.whenReady(() => eventually(serves, 'Apache Kafka serves', 120_000), 120_000);
  await tryCases(address);
}

if (isInFull) test('Apache Kafka gives the same responses', tryOnKafka);

test('keys come from a server, whose failure the client learns, and a new key is found', async () => {
  let served: [status: number, body: string] = [503, ''];
  const server = createServer((_, response) => response.writeHead(served[0]).end(served[1]));
  const [port] = await findFreePorts(1);
  const url = `http://127.0.0.1:${port}/keys`;
  await withCluster('server', optionsFor(settingsFor(`${url}?secret=hidden`)), async ({ bootstrapServers }) => {
    const attempt = (key = own): Promise<string> => logIn(bootstrapServers[0], 'OAUTHBEARER', bearer(token({}, key)));
    const problem = `cannot get its keys from ${url} (sasl.oauthbearer.jwks.endpoint.url): `;
    assert.match(await attempt(), `${problem}nothing listens on that port`);
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
    assert.match(await attempt(), `${problem}it responded with status 503`);
    served = [200, '<html>'];
    assert.match(await attempt(), `${problem}that is not a set of JSON Web Keys`);
    served = [200, ' '.repeat(2 ** 21)];
    assert.match(await attempt(), `${problem}the response is larger than`);
    served = [200, keysOf(own)];
    assert.equal([await attempt(), await attempt(elliptic)], [TAKEN, REFUSED]);
    served = [200, keysOf(own, elliptic)];
    await eventually(async () => (await attempt(elliptic)) === TAKEN, 'the new key');
  }).finally(() => server.close().closeAllConnections());
});

test('the reason is logged once, although the client never acknowledges the refusal', () =>
  withDataDir(async (folder) => {
    const lines: string[] = [];
    const logger = { level: 'warn', write: (line: string) => void lines.push(line) } as const;
    await withCluster('silent', { ...optionsFor(settingsFor(writeKeys(folder))), logger }, async (cluster) => {
      const connection = await Connection.open(cluster.bootstrapServers[0] ?? '');
      await connection.ask(saslHandshake, { mechanism: 'OAUTHBEARER' });
      await connection.ask(saslAuthenticate, { authBytes: Buffer.from(bearer(token({ aud: 'bank' }))) });
      await eventually(() => lines.join().includes('aud'), 'the reason in the log');
      await connection.ask(metadata, { topics: [] }).catch(String);
    });
    assert.is(lines.filter((line) => line.includes('connection closed')).length, 1);
  }));

test('known keys outlive a failed refresh, and a later refresh replaces them', async () => {
  let now = 10_000;
  let served = (): Promise<string> => Promise.resolve(keysOf(own));
  const sources = { readKeys: () => served(), unixMs: () => now, sleep: () => new Promise<void>(() => undefined) };
  const keys = new SigningKeys({ keysUrl: 'http://127.0.0.1:1/keys', refreshMs: 5_000 }, sources);
  const first = await keys.get();
  now += 6_000;
  served = () => Promise.reject(new Error('down'));
  assert.is(await keys.get(), first);
  now += 6_000;
  served = () => Promise.resolve(keysOf(elliptic));
  assert.is.not(await keys.get(), first);
});

test('the JAAS options name the stores for the key server, whose redirects are followed within its protocol', async () => {
  const openssl = opensslProgram('a key server with TLS');
  if (openssl === null) return;
  const certificates = makeCertificates(openssl);
  const { caFile, certFile, keyFile } = certificates;
  const [ca, cert, key] = [caFile, certFile, keyFile].map((path) => readFileSync(path, 'utf8'));
  const locations: Record<string, string> = { '/moved': '/keys', '/plain': 'http://127.0.0.1:1/keys' };
  const server = createTlsServer({ ca, cert, key, requestCert: true }, ({ url = '' }, response) => {
    const location = locations[url.replace(/\?.*/, '')];
    if (location === undefined) response.end(keysOf(own));
    else response.writeHead(302, { location }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  writeFileSync(keyFile, `${key}${cert}`);
  const stores = `ssl.truststore.location="${caFile}" ssl.truststore.type="PEM" ssl.keystore.location="${keyFile}"`;
  const attempt = async (path: string, options: string): Promise<string> => {
    const config = settingsFor(`https://127.0.0.1:${(server.address() as AddressInfo).port}${path}?key=s3cret`);
    config[`${OF_LISTENER}.sasl.jaas.config`] = `${PACKAGE}.OAuthBearerLoginModule required ${options};`;
    await using cluster = await startTestCluster(optionsFor(config));
    const settings = JSON.stringify(await cluster.broker(1).settings());
    assert.match(settings, `${path}?[hidden]`);
    assert.not.match(settings, 's3cret');
    return await logIn(cluster.bootstrapServers[0], 'OAUTHBEARER', bearer(token()));
  };
  try {
    assert.is(await attempt('/moved', stores), TAKEN);
    assert.match(await attempt('/plain', stores), 'it redirects to another protocol');
    assert.match(await attempt('/keys', ''), 'cannot get its keys');
  } finally {
    server.close().closeAllConnections();
    certificates.remove();
  }
});

test('a JAAS option without effect gets a warning', () =>
  withDataDir(async (folder) => {
    const warnings: string[] = [];
    const options = 'clientId="a" oauth.check.audience="true" ssl.truststore.location="ca.pem"';
    const login = { [`${OF_LISTENER}.sasl.jaas.config`]: `${PACKAGE}.OAuthBearerLoginModule required ${options};` };
    const { nodes, brokers } = optionsFor({ ...settingsFor(writeKeys(folder)), ...login });
    const onWarning = (warning: string): void => void warnings.push(warning);
    await (await startTestCluster({ nodes, brokers: { ...brokers, onWarning } })).stop();
    assert.match(warnings.join('\n'), /no effect here: oauth.check.audience, ssl.truststore.location$/m);
  }));

test('a session ends when the cluster is aged past its token, and only the same subject can renew it', () =>
  withDataDir((folder) =>
    withCluster('ageing', optionsFor(settingsFor(writeKeys(folder))), async (cluster) => {
      const open = async (): Promise<Connection> => {
        const connection = await Connection.open(cluster.bootstrapServers[0] ?? '');
        await converse(connection, 'OAUTHBEARER', bearer(token()));
        return connection;
      };
      const renewed = await open();
      const changed = await open();
      const silent = await open();
      await cluster.age(11 * 60_000);
      assert.is(await converse(renewed, 'OAUTHBEARER', bearer(token())), TAKEN);
      assert.is((await renewed.ask(metadata, { topics: [] })).brokers.length, 1);
      await changed.ask(saslHandshake, { mechanism: 'OAUTHBEARER' });
      const other = await changed.ask(saslAuthenticate, { authBytes: Buffer.from(bearer(token({ client: 'eve' }))) });
      assert.is(other.errorCode, ErrorCode.SASL_AUTHENTICATION_FAILED);
      assert.match(await silent.ask(metadata, { topics: [] }).then(() => 'served', String), 'closed the connection');
    }),
  ));

test('settings under which tokens would not be checked are refused', async () => {
  const all = settingsFor('http://127.0.0.1:1/keys');
  const without = (name: string) => Object.fromEntries(Object.entries(all).filter(([each]) => !each.endsWith(name)));
  const cases: [Record<string, string>, string][] = [
    [without('jwks.endpoint.url'), 'has no effect without sasl.oauthbearer.jwks.endpoint.url'],
    [without('expected.audience'), 'sasl.oauthbearer.allow.unverified.audience=true'],
    [{ ...all, 'sasl.oauthbearer.expected.audience': ',' }, 'sasl.oauthbearer.allow.unverified.audience=true'],
    [without('expected.issuer'), 'sasl.oauthbearer.allow.unverified.issuer=true'],
    [
      { ...all, [`${OF_LISTENER}.sasl.server.callback.handler.class`]: 'my.Handler' },
      'is supported only with the value',
    ],
    [settingsFor('keys.json'), 'must be a URL'],
    [settingsFor('file:///no/such/keys.json'), 'does not exist'],
  ];
  for (const [config, expected] of cases)
    assert.match(
      await startTestCluster(optionsFor(config)).then((cluster) => cluster.stop().then(String), String),
      expected,
    );
});

test.run();
