/**
 * The packages that carry Node, each installed outside the checkout and run with no Node on PATH.
 * @proof Each holds 100 MB of Node.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { unzipSync } from 'fflate';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { findProgram } from '../../bench/peers/availability.ts';
import { must } from '../../src/base/errors/assert.ts';
import { packed, runProgram, type Output } from '../support/project/installed-package.ts';

const PRODUCER = `
import kafkajs from '${import.meta.resolve('kafkajs')}';
const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',');
const producer = new kafkajs.Kafka({ brokers, retry: { retries: 20 } }).producer();
await producer.connect();
await producer.send({ topic: 'orders', messages: [{ value: 'one' }] });
await producer.disconnect();
`;

const test = suite('packages that carry Node');
const folder = mkdtempSync(join(tmpdir(), 'conclave with node '));
/** The only folder on PATH. */
const bin = join(folder, 'bin');

const withoutNode = (...words: string[]): Promise<Output> => runProgram(folder, 'env', [`PATH=${bin}`, ...words]);

test.before(() => {
  mkdirSync(bin);
  for (const name of ['readlink', 'ps', 'sh']) symlinkSync(must(findProgram(name), name), join(bin, name));
});
test.after(() => rmSync(folder, { recursive: true, force: true }));

test('the archive checks, simulates, drills and detaches through a symbolic link, and has the Go module', async () => {
  const archive = await packed('archive');
  await runProgram(folder, 'unzip', ['-q', archive]);
  const top = basename(archive, '.zip');
  symlinkSync(join('..', top, 'bin/conclave'), join(bin, 'conclave'));
  await withoutNode('conclave', 'up', '--check');
  await withoutNode('conclave', 'simulate', '--seeds', '2');
  const client = [process.execPath, '--input-type=module', '-e', PRODUCER];
  const drilled = await withoutNode(
    'conclave',
    'drill',
    '--only',
    'outage',
    '--outage',
    '200ms',
    '--topic',
    'orders',
    '--',
    ...client,
  );
  assert.match(drilled.stdout, 'outage');
  const { stdout } = await withoutNode('conclave', 'up', '--detach', '--port', '0', '--listen', '0', '-o', 'json');
  await withoutNode('conclave', 'down', '--url', (JSON.parse(stdout) as { url: string }).url);
  assert.match(readFileSync(join(folder, top, 'bin/node.LICENSE'), 'utf8'), /^Node\.js is licensed/);
  assert.ok(readdirSync(join(folder, top, 'src/launchers/go')).includes('go.mod'));
});

test('pip accepts the wheel, and its command passes the failover check', async () => {
  await runProgram(folder, 'python3', ['-m', 'venv', 'venv']);
  await runProgram(folder, 'venv/bin/pip', ['install', '--no-index', await packed('platform-wheel')]);
  await withoutNode('venv/bin/conclave', 'up', '--check');
});

test('the runtime in the jar passes the failover check', async () => {
  const { 'conclave/runtime.zip': runtime } = unzipSync(readFileSync(await packed('platform-jar')));
  writeFileSync(join(folder, 'runtime.zip'), must(runtime, 'the jar has the runtime'));
  await runProgram(folder, 'unzip', ['-q', 'runtime.zip', '-d', 'jar']);
  await withoutNode('jar/bin/node', 'jar/dist/src/cli/main.js', 'up', '--check');
});

test.run();
