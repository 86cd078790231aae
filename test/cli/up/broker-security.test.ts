/** `up` with certificates and users from files, and the messages about files that cannot be used. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, logLevel, type KafkaJSAggregateError } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { readSecurity, securityFiles } from '../../../src/cli/up/broker-security.ts';
import { keptFiles } from '../../../src/base/input/kept-files.ts';
import { makeCertificates, opensslProgram } from '../../support/kafka/certificates.ts';
import { startCommand } from '../../support/cli/command.ts';

const test = suite('security of the brokers of up');
const folder = mkdtempSync(join(tmpdir(), 'conclave-security-'));
const usersFile = join(folder, 'users');
const ignore = (): void => undefined;
test.after(() => rmSync(folder, { recursive: true }));

test('a file of users has a name and a password on each line', async () => {
  const read = async (text: string | Uint8Array): Promise<string> => {
    keptFiles.clear();
    writeFileSync(usersFile, text);
    return JSON.stringify(
      await readSecurity({ tls: null, saslUsers: usersFile, superUsers: null }, ignore).catch(String),
    );
  };
  const users = { alice: 'a:b = c', bob: 'x' };
  assert.equal(JSON.parse(await read('\ufeffalice:a:b = c\r\n\r\nbob:x\n')), { sasl: { users } });
  assert.match(await read('alice:one\nhidden\n'), `${usersFile}:2: The line must be NAME:PASSWORD,`);
  assert.match(await read('alice:one\nalice:hidden'), `${usersFile}:2: User \\"alice\\" appears twice."`);
  assert.match(await read(''), 'must name at least one user');
  assert.match(await read(Uint8Array.of(0xff, 0xff)), `Cannot read ${usersFile}: it is not UTF-8 text`);
  const missing = readSecurity({ tls: null, saslUsers: join(folder, 'none'), superUsers: null }, ignore);
  assert.match(await missing.then(() => '', String), /Cannot read .*none: no such file\./);
});

test('a certificate may be indented, and have any line ends', async () => {
  const path = join(folder, 'indented.pem');
  writeFileSync(path, '  -----BEGIN CERTIFICATE-----\r  AAAA\r  -----END CERTIFICATE-----');
  const pem = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  const files = { tls: { cert: path, key: path }, saslUsers: null, superUsers: null };
  assert.equal(await readSecurity(files, ignore), { tls: { cert: pem, key: pem } });
});

test('only OAUTHBEARER needs no file of users', async () => {
  const files = must(securityFiles({ saslMechanisms: ['OAUTHBEARER'], superUsers: ['alice'] }), 'options');
  const expected = { sasl: { mechanisms: ['OAUTHBEARER'] }, authorization: { superUsers: ['alice'] } };
  assert.equal(await readSecurity(files, ignore), expected);
  assert.throws(() => securityFiles({ saslMechanisms: ['PLAIN'] }), /requires --sasl-users/);
});

test('Kafka clients connect to up with TLS and a password, and only super users may do everything', async () => {
  const openssl = opensslProgram('up with TLS');
  if (openssl === null) return;
  const certificates = makeCertificates(openssl);
  const { caFile, certFile, keyFile } = certificates;
  writeFileSync(usersFile, 'alice:secret\nbob:secret\n');
  const files = ['--tls-cert', certFile, '--tls-key', keyFile, '--sasl-users', usersFile, '--super-users', 'alice'];
  const command = startCommand(['up', '--brokers', '3', '--listen', '127.0.0.1:0', ...files]);
  try {
    const find = (stdout: string): string | undefined => /^bootstrap\.servers=(127\.0\.0\.1:\d+),/m.exec(stdout)?.[1];
    let address: string | undefined;
    await command.waitForOutput('the address', (stdout) => (address = find(stdout)) !== undefined);
    const ssl = { ca: readFileSync(caFile) };
    const createTopicAs = async (username: string): Promise<string> => {
      const sasl = { mechanism: 'scram-sha-512', username, password: 'secret' } as const;
      const brokers = [must(address, 'an address')];
      const admin = new Kafka({ brokers, ssl, sasl, logLevel: logLevel.NOTHING }).admin();
      await admin.connect();
      const created = await admin
        .createTopics({ topics: [{ topic: username }] })
        .then(String, (error: unknown) => String((error as KafkaJSAggregateError).errors[0]));
      await admin.disconnect();
      return created;
    };
    assert.is(await createTopicAs('alice'), 'true');
    assert.match(await createTopicAs('bob'), /authoriz/i);
  } finally {
    command.child.kill('SIGINT');
    const { stdout, stderr } = await command.ended;
    assert.not.match(stdout + stderr, 'secret');
    certificates.remove();
  }
});

test.run();
