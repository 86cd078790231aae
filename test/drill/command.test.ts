/**
 * `conclave drill`: its exit codes, its replay, and what remains after Ctrl-C.
 * @long Each test starts a cluster in a process of its own.
 */
import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FAULTS } from '../../src/drill/faults/list.js';
import type { DrillReport } from '../../src/index.js';
import { mainFile, printed, runCommand, startCommand } from '../support/cli/command.js';
import { eventually } from '../support/deadline.js';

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
  assert.match(stdout, /FAILED write-denied:shop:orders[^]*refused and never sent again[^]*exit 1\n$/);

  const mended = await runCommand([...DRILL, '--', ...shop('return send()')]);
  assert.is(mended.exitCode, 0, mended.stderr);
  assert.match(mended.stdout, /1 passed[^]*proves nothing beyond/);
});

test('a drill that cannot be run has another exit code than 0 and 1', async () => {
  const cases: [string[], number, RegExp][] = [
    [['--only', 'outages', '--', 'true'], 2, /the nearest is outage/],
    [['--data', 'folder', '--', 'true'], 2, /remove --data/],
    [[], 2, /drill needs a command/],
    [['--brokers', '1', '--', 'sh', '-c', 'echo broken; exit 1'], 3, /\| broken\n.*failed without any fault/],
    [['--brokers', '1', '--', 'true'], 3, /no Kafka client connected.*--env.*--port/],
    [['--brokers', '1', '--', 'no-such-program'], 127, /command not found/],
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

test('the help lists every fault', async () => {
  const help = await printed('drill', '--help');
  for (const { name } of FAULTS) assert.match(help, `\n  ${name} `);
});

test.run();
