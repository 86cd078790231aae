/**
 * The traces that `conclave run` and `conclave drill` write with `--report`.
 * @long Each test starts a cluster in a process of its own.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { DrillReport } from '../../src/index.ts';
import { runCommand } from '../support/cli/command.ts';
import { isInFull } from '../support/in-full.ts';
import { traceIn } from './traces.ts';

const test = suite('traces of run and drill');

let folder: string;
test.before.each(() => void (folder = mkdtempSync(join(tmpdir(), 'conclave-trace-'))));
test.after.each(() => rmSync(folder, { recursive: true }));

/** `code` can call `send(clientId, servers)`, which writes one message. */
const shop = (code: string): string[] => [
  '--',
  process.execPath,
  '-e',
  `const { Kafka } = require(${JSON.stringify(createRequire(import.meta.url).resolve('kafkajs'))});
  async function send(clientId, servers = process.env.KAFKA_BOOTSTRAP_SERVERS) {
    const producer = new Kafka({ clientId, brokers: servers.split(','), logLevel: 0 }).producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'first' }] });
    await producer.disconnect();
  }
  (async () => { ${code} })();`,
];

if (isInFull)
  test('run keeps the requests from before a reset and after it if a signal ends the command, and none if it passes', async () => {
    const run = ['run', '--brokers', '1', '--token', 'open-s3same', '--report', folder];
    const reset = `const headers = { Authorization: 'Bearer open-s3same', 'Content-Type': 'application/json' };
    if (!(await fetch(process.env.CONCLAVE_URL + '/v1/reset', { method: 'POST', headers, body: '{}' })).ok) process.exit(9);`;
    writeFileSync(join(folder, 'junit.xml'), "the tests' own");
    const failed = await runCommand([
      ...run,
      ...shop(`await send('early'); ${reset} await send('open-s3same'); process.kill(process.pid);`),
    ]);
    assert.equal([failed.exitCode, failed.stdout], [143, ''], failed.stderr);
    assert.match(failed.stderr, `requests is in ${join(folder, 'trace.html')}`);
    const trace = traceIn(readFileSync(join(folder, 'trace.html'), 'utf8'));
    const writes = trace.events.filter(({ kind }) => kind === 'write');
    assert.equal(
      writes.map(({ lane, text }) => `${trace.lanes[lane]?.client ?? ''} ${text}`),
      ['early orders:0 at 0', '[hidden] orders:0 at 0'],
    );
    assert.equal([trace.outcome, trace.fault, trace.difference, trace.output], ['ended by SIGTERM', null, null, null]);
    assert.not.match(JSON.stringify(trace), 's3same');

    const passed = await runCommand([...run, '--', 'true']);
    assert.equal([passed.exitCode, readdirSync(folder)], [0, ['junit.xml']]);
  });

test('a trace has keys, the sends and waits of the test, resets, and the starts of the service', async () => {
  const service =
    shop(`const consumer = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS], logLevel: 0 }).consumer({ groupId: 'billing' });
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ eachMessage: async () => {} });`);
  writeFileSync(join(folder, 'service.cjs'), service.at(-1) ?? '');
  const calls = `const call = (path, body, ms = 60000) =>
      fetch(process.env.CONCLAVE_URL + '/v1' + path, { method: 'POST', body: JSON.stringify(body), headers: { 'Content-Type': 'application/json', 'Conclave-Timeout-Ms': ms } });
    await call('/topics/orders/messages', { messages: [{ key: 'anna', value: 'the value' }] });
    await call('/groups/billing/wait', {});
    await call('/topics/bills/read', { atLeast: 1 }, 300);
    await call('/reset', {});
    process.exit(1);`;
  const flags = [
    '--brokers',
    '1',
    '--topic',
    'orders:1',
    '--service',
    `"${process.execPath}" "${join(folder, 'service.cjs')}"`,
  ];
  const { stderr } = await runCommand(['run', ...flags, '--report', folder, ...shop(calls)]);
  const { lanes, events } = traceIn(readFileSync(join(folder, 'trace.html'), 'utf8'));
  const own = events.filter(({ lane }) => lanes[lane]?.client === 'The test');
  assert.equal(
    own.map(({ kind, api }) => `${kind} ${api}`),
    [
      'test Service starts',
      'test send()',
      'test waitForGroup()',
      'error messages()',
      'test reset()',
      'test Service restarts',
    ],
    stderr,
  );
  assert.is(own[1]?.text, 'orders · 1 message (key anna)');
  assert.is(events.find(({ kind }) => kind === 'delivery')?.text, 'orders:0 at 0 (key anna)');
  assert.not.match(JSON.stringify(events), 'the value');
});

if (isInFull)
  test('run records the clusters of parallel workers from their first request', async () => {
    const work = `const asking = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{}' };
    const loans = [];
    for (const worker of ['one', 'two']) {
      loans.push((await fetch(process.env.CONCLAVE_URL + '/v1/loans', asking)).body.getReader());
      await send(worker, JSON.parse(Buffer.from((await loans.at(-1).read()).value)).bootstrapServers);
    }
    process.exit(7);`;
    const { exitCode, stderr } = await runCommand(['run', '--brokers', '1', '--report', folder, ...shop(work)]);
    assert.is(exitCode, 7, stderr);
    const { events, lanes } = traceIn(readFileSync(join(folder, 'trace.html'), 'utf8'));
    assert.equal(
      lanes.map(({ client, place }) => `${client}, ${place}`),
      ['one, cluster 1', 'two, cluster 2', 'The test, cluster 1', 'The test, cluster 2'],
    );
    assert.is(events.find(({ lane }) => lane === 1)?.api, 'ApiVersions');
  });

test('drill keeps a trace of each failure, and its result names the file', async () => {
  const flags = ['-o', 'json', '--brokers', '1', '--topic', 'orders', '--only', 'write-denied:shop:orders'];
  const { stdout } = await runCommand(['drill', ...flags, '--report', folder, ...shop("await send('shop')")]);
  const [result] = (JSON.parse(stdout) as DrillReport).results;
  assert.is(dirname(result?.traceFile ?? ''), folder);
  const { difference, events, replay } = traceIn(readFileSync(result?.traceFile ?? '', 'utf8'));
  assert.is(difference?.text, '0 messages were written to topic orders, against 1 in the quiet run.');
  assert.match(events.find(({ isHit }) => isHit)?.text ?? '', 'TOPIC_AUTHORIZATION_FAILED');
  assert.is(replay, result?.replay);
});

test.run();
