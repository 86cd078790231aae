/** Every file and pipe is read once, and later readers get the same content. */
import { rejects } from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readLocation } from '../../../src/cli/etcd-options.ts';
import { readImportFile } from '../../../src/cli/input/import-file.ts';
import { readTextFile } from '../../../src/cli/input/text-file.ts';
import { readUpConfig } from '../../../src/cli/up/up-config.ts';
import { BrokerPlans } from '../../../src/cluster/kafka/options/broker-plans.ts';
import { SettingReader } from '../../../src/cluster/kafka/options/setting-reader.ts';
import { resolveAccess } from '../../../src/etcd/connect-options.ts';
import { readCredentials } from '../../../src/etcd/etcd-access.ts';
import { withDeadline } from '../../support/deadline.ts';
import { makeCertificates, opensslProgram } from '../../support/kafka/certificates.ts';

const test = suite('files that are read once');
const folder = mkdtempSync(join(tmpdir(), 'conclave-once-'));
test.after(() => rmSync(folder, { recursive: true }));

function file(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

function makePem(purpose: string): { cert: string; both: string } | null {
  const openssl = opensslProgram(purpose);
  if (openssl === null) return null;
  const certificates = makeCertificates(openssl);
  const cert = readFileSync(certificates.certFile, 'utf8');
  const both = cert + readFileSync(certificates.keyFile, 'utf8');
  certificates.remove();
  return { cert, both };
}

test('a pipe gives the same text under each of its names, at once and later', async () => {
  const pipe = join(folder, 'pipe');
  const link = join(folder, 'link');
  execFileSync('mkfifo', [pipe]);
  symlinkSync(pipe, link);
  const reading = Promise.all([pipe, link, pipe].map(readTextFile));
  await writeFile(pipe, 'a=1');
  assert.equal(await withDeadline('the pipe', 20_000, reading), ['a=1', 'a=1', 'a=1']);
  assert.is(await withDeadline('the pipe', 20_000, readTextFile(`${folder}/./pipe`)), 'a=1');
});

test('UTF-16 is refused without a byte-order mark too, although its bytes are valid UTF-8', () =>
  rejects(readTextFile(file('wide', Buffer.from('ann:secret', 'utf16le'))), /wide: .*save it as UTF-8/));

test('a file of topics that changes later keeps its first content', async () => {
  const path = file('topics', 'kind: KafkaTopic\rmetadata:\r  name: orders\r');
  const first = await readImportFile(path, 0);
  file('topics', '');
  assert.equal(await readImportFile(path, 0), first);
});

test('the keys of a file decide its format', async () => {
  const formatOf = async (name: string, text: string) => (await readImportFile(file(name, text), 0)).format;
  const moves = '{"partitions": []}';
  assert.is(await formatOf('kcat', ' \n{"brokers": [], "topics": []}'), 'kcat');
  assert.is(await formatOf('moves', moves), 'reassignment');
  assert.is(
    await formatOf('printed', `Current\n${moves}\nProposed partition reassignment configuration\n${moves}`),
    'reassignment',
  );
  assert.is(
    await formatOf('a.json', '{"kind": "KafkaTopic", "metadata": {"name": "a", "labels": {"brokers": "b"}}}'),
    'strimzi',
  );
  assert.match(await formatOf('cut.json', '{"brokers": [\n{}},').catch(String), 'Invalid JSON');
});

test('the library gets the certificates of etcd that the command has read', async () => {
  const pem = makePem('certificates that are read once');
  if (pem === null) return;
  const both = file('both.pem', pem.both);
  const passwordFile = file('password', 'é\rmore');
  const place = { endpoints: ['https://127.0.0.1:1'], prefix: '/a', caFile: both, certFile: both, keyFile: both };
  const location = await readLocation({ location: { ...place, username: 'alice' }, passwordFile });
  rmSync(both);
  assert.equal(await readCredentials(resolveAccess(location)), { ca: pem.both, cert: pem.both, key: pem.both });
  assert.is(location.password, 'é');
});

test('the library gets the keystore that the command has read', async () => {
  const pem = makePem('a keystore that is read once');
  if (pem === null) return;
  const store = file('store.pem', `\ufeff${pem.both}`);
  const set = Object.entries({ listeners: 'SSL://127.0.0.1:0', 'ssl.keystore.location': store });
  const { settings } = await readUpConfig({ set }, {}, false, () => undefined);
  rmSync(store);
  const plans = new BrokerPlans([new SettingReader(settings[0])], { host: undefined, tls: undefined, sasl: undefined });
  assert.is(plans.at(0).listeners[0]?.tls?.cert, pem.cert);
});

test.run();
