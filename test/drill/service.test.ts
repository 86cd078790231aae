/**
 * `--service` of `conclave run` and `conclave drill`: its listener, its errors, its restarts, and what remains of it.
 * @long Each test starts a cluster in a process of its own.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { DrillReport } from '../../src/index.ts';
import { mainFile, runCommand, startCommand } from '../support/cli/command.ts';
import { eventually } from '../support/deadline.ts';
import { isInFull } from '../support/in-full.ts';

const test = suite('a service that Conclave starts');

const folder = mkdtempSync(join(tmpdir(), 'conclave-service-'));
const script = join(folder, 'relay.cjs');
/**
 * As `service`, it copies `in` to `out`, and dies at an error. As `test`, it sends a message and waits for its commit.
 */
writeFileSync(
  script,
  `const { Kafka } = require(${JSON.stringify(createRequire(import.meta.url).resolve('kafkajs'))});
  const { KAFKA_BOOTSTRAP_SERVERS, CONCLAVE_INSTANCE, SASL, TEST_ID } = process.env;
  const [role, second] = process.argv.slice(2);
  const sasl = SASL && { mechanism: 'plain', username: 'ann', password: 'her-secret' };
  const clientId = (role === 'test' && TEST_ID) || 'shared';
  const kafka = new Kafka({ clientId, brokers: KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: 0, sasl });
  const [producer, consumer, admin] = [kafka.producer(), kafka.consumer({ groupId: 'relay', heartbeatInterval: 200, maxWaitTimeInMs: 100 }), kafka.admin()];
  const send = (topic) => producer.send({ topic, messages: [{ value: 'one' }] });
  const roles = {
    async service() {
      if (CONCLAVE_INSTANCE === '2') await eval(second);
      console.log('at', KAFKA_BOOTSTRAP_SERVERS);
      await consumer.subscribe({ topic: 'in', fromBeginning: true });
      await consumer.run({ eachMessage: () => send('out').catch(() => process.exit(7)) });
    },
    async test() {
      await send('in');
      while ((await admin.fetchOffsets({ groupId: 'relay', topics: ['in'] }))[0].partitions[0].offset !== '1')
        await new Promise((resolve) => setTimeout(resolve, 100));
      process.exit();
    },
  };
  producer.connect().then(roles[role]);`,
);
test.after(() => rmSync(folder, { recursive: true }));

const CLUSTER = ['--brokers', '1', '--topic', 'in:1', '--topic', 'out:1', '--timeout', '2m'];
const TEST = ['--', process.execPath, script, 'test'];
/** A test of these steps, in which `conclave` is the command, and `work` sends a message and waits for its commit. */
const steps = (text: string): string[] => [
  '--',
  'sh',
  '-ec',
  `main=$1 script=$2; conclave() { "$0" "$main" "$@" >&2; }; work() { "$0" "$script" test; }; ${text}`,
  process.execPath,
  mainFile,
  script,
];
/** It prints its address, and begins with a reset that has something to undo. */
const AFTER_RESET = steps(
  'echo $KAFKA_BOOTSTRAP_SERVERS; conclave baseline; conclave topic create stray; conclave reset; work',
);
/** `second`: code with which a second instance begins. */
const service = (second = ''): string[] => ['--service', `"${process.execPath}" "${script}" service '${second}'`];

/** The states of the instances, such as `T` for one that is frozen. */
async function instances(): Promise<string[]> {
  const { stdout } = await promisify(execFile)('ps', ['-Aww', '-o', 'stat=,args=']);
  return stdout.split('\n').flatMap((line) => (line.includes(`${script} service`) ? [line.trim().charAt(0)] : []));
}

test('run gives it a listener with the same login, starts it afresh after a reset, and ends it', async () => {
  const users = join(folder, 'users');
  writeFileSync(users, 'ann:her-secret\n', { mode: 0o600 });
  const { exitCode, stdout, stderr } = await runCommand(
    ['run', ...CLUSTER, '--sasl-users', users, ...service(), ...AFTER_RESET],
    { SASL: '1' },
  );
  assert.is(exitCode, 0, stderr);
  const [, address] = /^\[service\] at (\S+)\n[^]*^\[service 2\] at \1$/m.exec(stderr) ?? [];
  assert.match(`${address ?? stderr} ${stdout}`, /^127\.0\.0\.1:(\d+) 127\.0\.0\.1:(?!\1\n)\d+\n$/);
  assert.equal(await instances(), []);
});

if (isInFull)
  test('a reset restarts it only if there is something to undo', async () => {
    const body = `JSON.stringify({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' })`;
    const fault = `fetch(process.env.CONCLAVE_URL + '/v1/disturbances', { method: 'POST', headers: { 'content-type': 'application/json' }, body: ${body} })`;
    const story = [
      ['conclave baseline; conclave reset', 0],
      ['work; conclave reset', 1],
      ['conclave reset', 0],
      [`"$0" -e "${fault}"; conclave reset`, 1],
      ['conclave topic create kept; conclave baseline; conclave topic delete kept; conclave reset', 1],
    ] as const;
    const text = story.map(([step]) => `echo STEP >&2; ${step}`).join('; ');
    const { exitCode, stderr } = await runCommand(['run', ...CLUSTER, ...service(), ...steps(text)]);
    assert.is(exitCode, 0, stderr);
    assert.equal(
      stderr.split('STEP').map((part) => part.match(/^\[service[^\]]*\] at/gm)?.length ?? 0),
      [1, ...story.map(([, starts]) => starts)],
    );
  });

if (isInFull)
  test('a launcher restarts it for its first test only if it adds a topic', async () => {
    const launcher = JSON.stringify(createRequire(import.meta.url).resolve('conclave/node-test'));
    const file = join(folder, 'single.mjs');
    writeFileSync(
      file,
      `import { test } from 'node:test';
    import { testCluster } from ${launcher};
    const cluster = testCluster({ topics: [process.env.TOPIC] });
    test('it has its topic', () => cluster.topic(process.env.TOPIC).offsets());`,
    );
    for (const [TOPIC, starts] of Object.entries({ in: 1, added: 2 })) {
      const words = ['run', ...CLUSTER, '--schema-registry', ...service(), '--', process.execPath, file];
      const { exitCode, stdout, stderr } = await runCommand(words, { TOPIC });
      assert.equal([exitCode, stderr.match(/^\[service[^\]]*\] at/gm)?.length], [0, starts], stdout + stderr);
    }
  });

if (isInFull)
  test('a clear leaves it running, and a drill still sets its fault', async () => {
    const afterClear = AFTER_RESET.map((word) => word.replace(' reset;', ' clear;'));
    const run = await runCommand(['run', ...CLUSTER, ...service(), ...afterClear]);
    assert.is(run.exitCode, 0, run.stderr);
    assert.equal(run.stderr.match(/^\[service[^\]]*\] at/gm), ['[service] at']);
    const flags = ['-o', 'json', '--only', 'write-denied'];
    const { stdout } = await runCommand(['drill', ...CLUSTER, ...service(), ...flags, ...afterClear]);
    const [denied] = (JSON.parse(stdout) as DrillReport).results;
    assert.is(denied?.evidence.at(-1), 'The service exited with 7 by itself, and was restarted.');
  });

test('a drill disturbs only the service, restarts it after a crash, and says why it cannot run twice', async () => {
  const second = 'throw new Error("locked, password=her-secret")';
  const flags = ['-o', 'json', '--only', 'write-denied,service-doubled'];
  const { exitCode, stdout, stderr } = await runCommand([
    'drill',
    ...CLUSTER,
    ...service(second),
    ...flags,
    ...AFTER_RESET,
  ]);
  assert.is(exitCode, 0, stdout + stderr);
  const [denied, doubled, ...others] = (JSON.parse(stdout) as DrillReport).results;
  assert.equal(
    [denied?.id, denied?.outcome, doubled?.outcome, others],
    ['write-denied:shared:out', 'passed', 'not-reached', []],
  );
  assert.is(denied?.evidence.at(-1), 'The service exited with 7 by itself, and was restarted.');
  assert.match(denied?.replay ?? '', /--service '.*relay\.cjs" service/);
  assert.match(
    doubled?.description ?? '',
    /cannot run twice: a second instance exited with 1 \(Error: locked, password=\[hidden\]/,
  );
  assert.not.match(stdout, 'her-secret');
});

if (isInFull)
  test('a service that ends or never connects is an error with its output', async () => {
    const cases: [string[], number, RegExp][] = [
      [['run', '--service', 'echo oops; exit 4'], 1, /^\[service\] oops\n.*exited with 4 before it had connected/],
      [['drill', '--service', 'echo oops; exit 4'], 3, /\| \[service\] oops\n.*exited with 4 before it had connected/],
      [['drill', '--timeout', '1s', '--service', 'sleep 600'], 3, /did not connect to the brokers within .*--env/],
      [['drill', '--only', 'service-killed'], 2, /service-killed needs the command that starts the service/],
      [['run', '--service', ' '], 2, /--service needs a command/],
    ];
    for (const [words, code, message] of cases) {
      const { exitCode, stdout, stderr } = await runCommand([...words, '--brokers', '1', '--', 'echo', 'ran']);
      assert.equal([exitCode, stdout], [code, ''], stderr);
      assert.match(stderr, message);
    }
  });

if (isInFull)
  test('with listeners of the user, a test with a client of its own needs --client', async () => {
    const words = ['drill', ...CLUSTER, '--set', 'listeners=PLAINTEXT://127.0.0.1:0', ...service(), '--plan'];
    const unclear = await runCommand([...words, ...TEST], { TEST_ID: 'checker' });
    assert.is(unclear.exitCode, 3);
    assert.match(unclear.stderr, /only --client can tell .*"shared"\. New clients: "checker"/);
    const named = await runCommand([...words, '--client', 'shared', ...TEST], { TEST_ID: 'checker' });
    assert.match(named.stdout, 'service-killed-before-commit:shared:relay');
    assert.not.match(named.stdout, 'checker');
  });

for (const signal of ['SIGKILL', ...(isInFull ? (['SIGINT'] as const) : [])] as const) {
  test(`after ${signal} no instance is left, not even a frozen one`, async () => {
    const second = 'new Promise(() => setInterval(String, 99))';
    const running = startCommand(['drill', ...CLUSTER, ...service(second), '--only', 'service-frozen', ...TEST]);
    await eventually(async () => (await instances()).includes('T'), 'a frozen instance', 100_000);
    running.child.kill(signal);
    await running.ended;
    if (signal === 'SIGKILL') await eventually(async () => (await instances()).length === 0, 'their end', 60_000);
    assert.equal(await instances(), []);
  });
}

test.run();
