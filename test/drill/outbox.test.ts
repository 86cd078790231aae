/**
 * A service that only writes, and connects at its first HTTP request: its readiness and its crashes.
 * @long Each test starts a cluster in a process of its own.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { DrillReport } from '../../src/index.ts';
import { mainFile, runCommand } from '../support/cli/command.ts';
import { fakeService } from '../support/cli/fake-service.ts';
import { isInFull } from '../support/in-full.ts';
import { findFreePorts } from '../../bench/peers/free-ports.ts';

const test = suite('a service that only writes');

const folder = mkdtempSync(join(tmpdir(), 'conclave-outbox-'));
const script = join(folder, 'outbox.cjs');
/**
 * As `careful` or `hasty`, it sends the row that `/order` has put into its outbox, and deletes the row after or before
 * that. Its first three answers are 503. As `test`, it orders once, and waits until the outbox is empty.
 */
writeFileSync(
  script,
  `const { Kafka } = require(${JSON.stringify(createRequire(import.meta.url).resolve('kafkajs'))});
  const fs = require('node:fs');
  const { KAFKA_BOOTSTRAP_SERVERS, CONCLAVE_URL, PORT } = process.env;
  const [role, row] = [process.argv[2], __filename + PORT];
  async function relay() {
    const producer = new Kafka({ clientId: 'relay', brokers: [KAFKA_BOOTSTRAP_SERVERS], logLevel: 0 }).producer();
    await producer.connect();
    if (role === 'hasty') fs.rmSync(row);
    await producer.send({ topic: 'events', messages: [{ value: 'one' }] });
    fs.rmSync(row, { force: true });
  }
  function serve() {
    let [refusals, work] = [3, fs.existsSync(row) && relay()];
    require('node:http').createServer(async ({ url }, response) => {
      if (refusals-- > 0) return response.writeHead(503).end();
      if (url === '/order') work = relay(fs.writeFileSync(row, ''));
      await work;
      response.end();
    }).listen(PORT, '127.0.0.1');
  }
  async function check() {
    const isOk = (path) => fetch('http://127.0.0.1:' + PORT + path).then(({ ok }) => ok, () => null);
    if ((await isOk('/order')) === false) process.exit(5);
    while (!(await isOk('/health'))) await new Promise((resolve) => setTimeout(resolve, 50));
    const messages = await (await fetch(CONCLAVE_URL + '/v1/topics/events/messages')).json();
    process.exit(messages.length === 1 ? 0 : 1);
  }
  role === 'test' ? check() : serve();`,
);
test.after(() => rmSync(folder, { recursive: true }));

const CLUSTER = ['--brokers', '1', '--topic', 'events:1'];
const TEST = ['--', process.execPath, script, 'test'];
const service = (role: string): string[] => ['--service', `"${process.execPath}" "${script}" ${role}`];

async function drill(role: string, ...flags: string[]): Promise<DrillReport> {
  const PORT = String(await findFreePorts(1));
  const words = [...CLUSTER, ...service(role), '--ready', `localhost:${PORT}/health`, '-o', 'json', ...flags];
  const { stdout, stderr } = await runCommand(['drill', ...words, ...TEST], { PORT });
  assert.ok(stdout, stderr);
  return JSON.parse(stdout) as DrillReport;
}

test('the test begins once the URL answers, also after a reset, and whatever proxy is named', async () => {
  await using proxy = await fakeService({});
  const PORT = String(await findFreePorts(1));
  const twice = ['sh', '-c', 'unset HTTP_PROXY; "$0" "$2" test && "$0" "$1" reset && "$0" "$2" test'];
  const words = [...service('careful'), '--ready', `http://localhost:${PORT}/health`, '--', ...twice];
  const { exitCode, stderr } = await runCommand(
    ['run', '--brokers', '1', ...words, process.execPath, mainFile, script],
    { PORT, NODE_USE_ENV_PROXY: '1', HTTP_PROXY: proxy.url, NO_PROXY: '', no_proxy: '' },
  );
  assert.equal([exitCode, proxy.asked], [0, []], stderr);
});

if (isInFull)
  test('a check that cannot work says what to do', async () => {
    await using other = await fakeService({});
    const idle = ['--service', 'sleep 600'];
    const cases: [string[], number, RegExp][] = [
      [['run', ...idle, '--ready', new URL(other.url).host], 1, /Something responds at 127\S+ before the service has/],
      [
        ['drill', ...idle, '--timeout', '2s', '--ready', other.url],
        3,
        /not ready at .*: it responded with 404\. Check/,
      ],
      [['run', '--ready', '8080'], 2, /--ready needs a service/],
      [['drill', ...idle, '--jobs', '2', '--ready', '8080'], 2, /cannot share a port.*808\{job\}/],
    ];
    for (const [words, code, message] of cases) {
      const { exitCode, stdout, stderr } = await runCommand([...words, '--brokers', '1', '--', 'echo', 'ran']);
      assert.equal([exitCode, stdout], [code, ''], stderr);
      assert.match(stderr, message);
    }
  });

if (isInFull)
  test('a relay that deletes its row last recovers, and writes twice only after a write that took effect', async () => {
    const { results } = await drill('careful', '--only', 'service-*', '--skip', 'service-stopped-at-write');
    const ran = results.filter(({ runs }) => runs > 0);
    assert.equal(
      ran.map(({ id, outcome, permitted }) => [id, outcome, permitted]),
      [
        ['service-killed-before-write:relay:events', 'passed', null],
        ['service-killed-after-write:relay:events', 'failed', 'duplicates'],
      ],
    );
    assert.match(ran[1]?.replay ?? '', /--ready localhost:\d+\/health /);
  });

if (isInFull)
  test('a relay that deletes its row first loses it at a kill', async () => {
    const [killed] = (await drill('hasty', '--only', 'service-killed-before-write')).results;
    assert.equal([killed?.outcome, killed?.permitted], ['failed', null]);
  });

if (isInFull)
  test('a relay is restarted after SIGTERM', async () => {
    const [stopped] = (await drill('careful', '--only', 'service-stopped-at-write')).results;
    // It has no handler, so it ends while its write is held.
    assert.match(stopped?.evidence.join() ?? '', /twice/);
  });

test.run();
