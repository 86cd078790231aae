/**
 * `conclave drill`: its exit codes, its replay, and what remains after Ctrl-C.
 * @long Each test starts a cluster in a process of its own.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FAULTS } from '../../src/drill/faults/list.ts';
import type { DrillReport } from '../../src/index.ts';
import { mainFile, printed, runCommand, startCommand } from '../support/cli/command.ts';
import { eventually } from '../support/deadline.ts';
import { isInFull } from '../support/in-full.ts';

const test = suite('conclave drill');

/** Writes one message without a retry. `onError` is the code that handles a failure. */
const shop = (onError: string): string[] => [
  process.execPath,
  '-e',
  `const { Kafka } = require(${JSON.stringify(createRequire(import.meta.url).resolve('kafkajs'))});
  const kafka = new Kafka({ clientId: 'shop', brokers: process.env.BROKERS.split(','), logLevel: 0 });
  const producer = kafka.producer({ allowAutoTopicCreation: false });
  const send = () => producer.send({ topic: 'orders', messages: [{ value: 'first' }] });
  producer.connect().then(send).catch((error) => { ${onError} }).then(() => process.exit());`,
];
const DRILL = ['drill', '--timeout', '2m', '--env', 'BROKERS', '--topic', 'orders', '--only', 'write-denied'];

test('a broken test gives 1 and a command that breaks it again, and a mended one gives 0', async () => {
  const broken = await runCommand([...DRILL, '-o', 'json', '--', ...shop("throw new Error('no order')")]);
  const [result] = (JSON.parse(broken.stdout) as DrillReport).results;
  assert.equal([broken.exitCode, result?.id, result?.outcome], [1, 'write-denied:shop:orders', 'failed']);
  assert.match(result?.output ?? '', 'Error: no order');
  assert.match(broken.stderr, /1\/1 failed +write-denied:shop:orders/);

  const script = `conclave() { "${process.execPath}" "${mainFile}" "$@"; }; ${result?.replay?.replace(/^npx /, '') ?? ''}; echo "exit $?"`;
  const { stdout } = await promisify(execFile)('sh', ['-c', script]);
  assert.match(stdout, /FAILED write-denied:shop:orders[^]*refused and had not been stored[^]*exit 1\n$/);

  const mended = await runCommand([...DRILL, '--', ...shop('return send()')]);
  assert.is(mended.exitCode, 0, mended.stderr);
  assert.match(mended.stdout, /1 passed[^]*proves nothing beyond/);
});

test('a drill in which no fault ran its course gives 3, unless it only updates the known failures', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-known-'));
  const { exitCode, stdout } = await runCommand([...DRILL, '--', ...shop('')]);
  assert.match(stdout, /1 ended before recovery[^]*No fault ran its course/);
  assert.is(exitCode, 3);
  const update = ['--known', join(folder, 'known.txt'), '--update-known'];
  assert.is((await runCommand([...DRILL, ...update, '--', ...shop('')])).exitCode, 0);
  rmSync(folder, { recursive: true });
});

if (isInFull)
  test('known failures pass once they are written, a report lasts without passwords, and mended ones are named', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'conclave-reports-'));
    const known = join(folder, 'known.txt');
    const reports = join(folder, 'reports');
    const read = (path: string): string => readFileSync(path, 'utf8');
    const words = [...DRILL, '--brokers', '1', '--token', 'the-token', '--known', known, '--report', reports];
    const broken = shop("console.log('first', process.env.CONCLAVE_TOKEN, '\\nmore'.repeat(30)); throw error");
    writeFileSync(known, '\ufeff# ours\r\nwrite-denied:shop:renamed\r\n');
    assert.is((await runCommand([...words, '--update-known', '--', ...broken])).exitCode, 0);
    assert.is(read(known), '# ours\nwrite-denied:shop:orders\n');
    const [result] = (JSON.parse(read(join(reports, 'report.json'))) as DrillReport).results;
    assert.match(read(result?.outputFile ?? ''), /^first \[hidden\]/);
    assert.match(read(join(reports, 'junit.xml')), 'tests="1" failures="1" errors="0"');
    for (const name of readdirSync(reports)) assert.not.match(read(join(reports, name)), 'the-token');

    const again = await runCommand([...words, '--', ...broken]);
    const mended = await runCommand([...words, '--', ...shop('return send()')]);
    assert.equal([again.exitCode, mended.exitCode], [0, 0]);
    assert.match(again.stdout, /failed +write-denied:shop:orders +\(a known failure\)/);
    assert.match(mended.stdout, 'Known failures that are gone\n  write-denied:shop:orders');
    assert.equal(
      readdirSync(reports).filter((name) => name.includes('write-denied')),
      ['run-003-write-denied-shop-orders.log'],
    );
    rmSync(folder, { recursive: true });
  });

if (isInFull)
  test('an acknowledged and lost message fails the drill, although the test passes', async () => {
    // It passes a second after a broker has died, or after four without a fault.
    const untilDeath = `for (const address of process.env.BROKERS.split(','))
    require('net').connect(address.split(':')[1]).on('error', () => {}).on('close', () => setTimeout(process.exit, 1000));
    setTimeout(process.exit, 4000);`;
    const careless = shop('').map((word) =>
      word.replace('messages:', 'acks: 1, messages:').replace('process.exit()', `{ ${untilDeath} }`),
    );
    const { exitCode, stdout } = await runCommand([...DRILL.slice(0, -1), 'leader-lost', '--', ...careless]);
    assert.match(stdout, /acknowledged and lost[^]*It passed, but a lost message[^]*Replay /);
    assert.is(exitCode, 1);
  });

if (isInFull)
  test('the reports outlast a command that deletes their folder in each run', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'conclave-reports-'));
    const reports = join(folder, 'target', 'drill');
    const cleaning = [
      'sh',
      '-c',
      'rm -r "$0"; echo cleaned; exec "$@"',
      join(folder, 'target'),
      ...shop('throw error'),
    ];
    const { exitCode, stderr } = await runCommand([
      ...DRILL,
      '--brokers',
      '1',
      '--only',
      'write-denied',
      '--report',
      reports,
      '--',
      ...cleaning,
    ]);
    assert.is(exitCode, 1, stderr);
    const [result] = (JSON.parse(readFileSync(join(reports, 'report.json'), 'utf8')) as DrillReport).results;
    assert.match(readFileSync(result?.outputFile ?? '', 'utf8'), /^cleaned/);
    assert.match(readFileSync(result?.traceFile ?? '', 'utf8'), '<html');
    assert.ok(readdirSync(reports).includes('run-001-quiet.log'));
    rmSync(folder, { recursive: true });
  });

if (isInFull)
  test('after SIGTERM the results so far are printed and kept', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'conclave-reports-'));
    const flags = ['--brokers', '1', '--only', 'outage', '--outage', '9m', '--report', folder, '-o', 'json'];
    const running = startCommand([
      ...DRILL,
      ...flags,
      '--',
      ...shop('return send().catch(() => new Promise(() => setInterval(String, 99)))'),
    ]);
    await running.waitForOutput('the first result', (_, stderr) => /passed +write-denied/.test(stderr));
    running.child.kill('SIGTERM');
    const report = JSON.parse((await running.ended).stdout) as DrillReport;
    assert.equal(
      [report.ok, report.isComplete, report.results.length, report.leftOut],
      [false, false, 1, ['outage:shop:orders']],
    );
    assert.equal(JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8')), report);
    assert.match(readFileSync(join(folder, 'junit.xml'), 'utf8'), '<error message="The drill was interrupted');
    rmSync(folder, { recursive: true });
  });

if (isInFull)
  test('a drill that cannot be run has another exit code than 0 and 1', async () => {
    const cases: [string[], number, RegExp][] = [
      [['--only', 'outages', '--', 'true'], 2, /Did you mean "outage"/],
      [['--data', 'folder', '--', 'true'], 2, /Remove --data/],
      [[], 2, /drill needs a command/],
      [['--shard', '3/2', '--', 'true'], 2, /like 2\/4/],
      [['--jobs', '2', '--port', '9092', '--', 'true'], 2, /cannot share a port/],
      [['--known', 'no-such-file', '--', 'true'], 2, /--update-known to write it/],
      [['--brokers', '1', '--', 'sh', '-c', 'echo broken; exit 1'], 3, /\| broken\n.*failed without any fault/],
      [['--brokers', '1', '--', 'true'], 3, /No Kafka client connected.*--env.*--port/],
      [['--brokers', '1', '--', 'no-such-program'], 127, /Command not found/],
    ];
    for (const [words, code, message] of cases) {
      const { exitCode, stdout, stderr } = await runCommand(['drill', ...words]);
      assert.equal([exitCode, stdout], [code, ''], stderr);
      assert.match(stderr, message);
    }
  });

test('Ctrl-C ends the test and the drill', async () => {
  const name = `drilled-${process.pid}`;
  const isRunning = async (): Promise<boolean> =>
    (await promisify(execFile)('ps', ['-A', '-o', 'args='])).stdout
      .split('\n')
      .some((line) => line.startsWith('sh -c') && line.includes(name));
  const running = startCommand(['drill', '--brokers', '1', '--', 'sh', '-c', `sleep 600; : ${name}`]);
  await eventually(isRunning, 'the test');
  running.child.kill('SIGINT');
  const { signal, stdout } = await running.ended;
  assert.equal([signal, stdout, await isRunning()], ['SIGINT', '', false]);
});

test('the help lists every fault, has its options in groups, and names the limit of --fail-on harm', async () => {
  const help = await printed('drill', '--help');
  for (const { name } of FAULTS) assert.match(help, `\n  ${name} `);
  for (const part of help.split('\n\n')) assert.ok((part.match(/^ {2}-/gm) ?? []).length <= 16, part);
  assert.match(help, /--fail-on harm passes[^]*cannot see a database/);
});

test.run();
