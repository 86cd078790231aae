/**
 * What `conclave launch` promises every launcher: on a cluster of its own, and on one that `run` or `drill` gives.
 * @long Each launcher is a process.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine } from '../../src/cli/command-line.ts';
import { flagsOf, type LaunchOptions, type LaunchRequest } from '../../src/cli/launch/launch-command.ts';
import { startGiven, type GivenCluster, type Launched } from '../../src/cli/launch/cluster-pool.ts';
import type { RunRequest } from '../../src/cli/run/run-command.ts';
import { mainFile } from '../support/cli/command.ts';
import { eventually } from '../support/deadline.ts';
import { ask } from '../support/service/service.ts';
import { isInFull } from '../support/in-full.ts';

const test = suite('the contract of the launchers');

const parse = (...words: string[]): unknown => parseCommandLine(words, { stdout: () => undefined, columns: 80 });

async function withGiven(flags: string, whyAlone: string | null, body: (given: GivenCluster) => Promise<void>) {
  const request = parse('run', '--nodes=1', '--brokers=1', ...flags.split(' '), '--', 'tests') as RunRequest;
  const screen = { write: () => true };
  const terminal = { stdout: screen, stderr: screen, environment: {}, interrupt: new AbortController().signal };
  const given = await startGiven(request, terminal, whyAlone);
  await body(given).finally(() => given.stop());
}

/** Rejects with what the command said instead of its addresses. */
async function launch(variables: NodeJS.ProcessEnv, options: LaunchOptions = {}) {
  const words = [mainFile, 'launch', ...flagsOf(options)];
  const child = spawn(process.execPath, words, { env: { ...process.env, ...variables } });
  const closed = once(child, 'close');
  let said = '';
  child.stderr.on('data', (chunk) => (said += String(chunk)));
  const leave = async (): Promise<unknown> => {
    child.stdin.end();
    return (await closed)[0];
  };
  for await (const line of createInterface(child.stdout)) return { ...(JSON.parse(line) as Launched), child, leave };
  await closed;
  throw new Error(said);
}

const refusalOf = (...given: Parameters<typeof launch>): Promise<string> =>
  launch(...given).then(
    async ({ leave }) => `it was not refused, and ended with ${String(await leave())}`,
    (error: unknown) => (error as Error).message,
  );

async function topicsAt(service: { url: string }): Promise<string[]> {
  const topics = (await ask(service, 'GET /v1/topics')).body as { name: string; numPartitions: number }[];
  return topics.map(({ name, numPartitions }) => `${name}:${numPartitions}`);
}

test('the default is three strict and eager brokers and one node, of which a given cluster needs none', () => {
  const { cluster, wanted } = parse('launch', ...flagsOf({ arguments: ['--prefer=a=1'] })) as LaunchRequest;
  assert.equal([cluster.brokers, cluster.strict, cluster.nodes, cluster.kafka.set], [null, true, 1, [['a', '1']]]);
  assert.equal([cluster.eager, (parse('launch', '--no-eager') as LaunchRequest).cluster.eager], [true, undefined]);
  assert.is(JSON.stringify(wanted), '{"schemaRegistry":false,"topics":[],"settings":{}}');
  assert.throws(() => parse('launch', ...flagsOf({ topics: 'a' })), /"topics" must be a list of strings/);
  assert.throws(
    () => parse('launch', ...flagsOf({ quietMs: -1 })),
    /"quietMs" must be a non-negative integer number of milliseconds/,
  );
  assert.equal((parse('launch', ...flagsOf({ quietMs: 0 })) as LaunchRequest).wanted.testOptions, { quietMs: 0 });
  assert.throws(() => parse('launch', ...flagsOf({ broker: 1 })), /Unknown option "broker"/);
  assert.throws(() => parse('launch', ...flagsOf({ arguments: ['--data=x'] })), /empties .*\. Remove --data/);
});

test('CONCLAVE_URL alone is left alone; an own cluster outlives Ctrl-C, and ends when stdin closes', () =>
  withGiven('--topic=durable', null, async (durable) => {
    const own = await launch({ CONCLAVE_URL: durable.url }, { brokers: 1, topics: ['a:2'] });
    own.child.kill('SIGINT');
    await ask(own, 'POST /v1/reset');
    assert.equal([own.isGiven, await topicsAt(own), await topicsAt(durable)], [false, ['a:2'], ['durable:1']]);
    assert.match(await refusalOf({ CONCLAVE_TEST_CLUSTER: own.url }), 'Only conclave run and conclave drill lend');
    assert.is(await own.leave(), 0);
  }));

if (isInFull)
  test('the timers of a preloaded agent do not keep the command alive', async () => {
    const agent = encodeURIComponent('setInterval(() => undefined, 1000)');
    const { child } = await launch({ NODE_OPTIONS: `--import=data:text/javascript,${agent}` }, { brokers: 1 });
    child.stdin.end();
    await eventually(() => child.exitCode === 0, 'it has ended').finally(() => child.kill('SIGKILL'));
  });

if (isInFull)
  test('--from-stdin refuses other flags, and a line that lacks a member', async () => {
    assert.throws(() => parse('launch', '--from-stdin', '--brokers=1'), /cannot be combined with other flags/);
    const child = spawn(process.execPath, [mainFile, 'launch', '--from-stdin']);
    child.stdin.write('{"options":{},"secret":"a"}\n');
    assert.match(await text(child.stderr), 'requires one line of JSON with the fields options, port and secret');
  });

test('the trace of a test has only its requests, and no secret', async () => {
  const own = await launch({ SHOP_PASSWORD: 'open-sesame' }, { brokers: 1, traces: 'unused' });
  const createAs = async (clientId: string): Promise<void> => {
    const admin = new Kafka({ clientId, brokers: [own.bootstrapServers], logLevel: logLevel.NOTHING }).admin();
    await admin.createTopics({ topics: [{ topic: 'orders' }] }).finally(() => admin.disconnect());
  };
  try {
    for (const clientId of ['earlier', 'later open-sesame']) {
      await ask(own, 'POST /v1/tests', { body: { keepsTrace: true } });
      await createAs(clientId);
    }
    const { body } = await ask(own, `GET /v1/tests/trace?name=${encodeURIComponent('../a b::c')}`);
    const { file, html } = body as { file: string; html: string };
    assert.match(file, /^trace-a-b-c-[\da-f]{8}\.html$/);
    const trace = String(gunzipSync(Buffer.from(/gzip">([^<]+)/.exec(html)?.[1] ?? '', 'base64')));
    assert.match(trace, 'later [hidden]');
    assert.not.match(trace, /earlier|open-sesame/);
    await ask(own, 'POST /v1/tests');
    assert.match((await ask(own, 'GET /v1/tests/trace')).text, 'The test has no trace');
  } finally {
    await own.leave();
  }
});

test('the baseline of a given cluster is its state before the command, with the topics of the present launcher', () =>
  withGiven('--topic=before:2', null, async (given) => {
    await ask(given, 'POST /v1/reset');
    assert.equal(await topicsAt(given), [], 'without a launcher, a reset deletes all topics');
    await given.cluster.topic('early').send('left over');
    const first = await launch(given.variables, { topics: ['own:3', 'before'], schemaRegistry: true });
    await ask(first, 'POST /v1/reset');
    assert.equal([first.url, await topicsAt(first)], [given.url, ['_schemas:1', 'before:2', 'own:3']]);
    assert.is(first.variables['SCHEMA_REGISTRY_URL'], given.cluster.schemaRegistryUrl);
    await given.cluster.topic('late').send('left over');
    await ask(first, 'POST /v1/baseline');
    first.child.kill('SIGKILL');
    await first.leave();
    const second = await launch(given.variables);
    assert.equal([second.url, await topicsAt(second)], [given.url, ['_schemas:1', 'before:2']]);
    await second.leave();
  }));

test('options that a given cluster does not meet are refused with the flags that would', () =>
  withGiven('--topic=a:2 --set=num.partitions=4', null, async ({ variables }) => {
    const settings = { 'num.partitions': 4, 'auto.create.topics.enable': true, 'log.dir': 'x', 'message.max.bytes': 9 };
    const refusals = [
      await refusalOf(variables, { brokers: 2, strict: false, settings }),
      await refusalOf(variables, { topics: ['a:3'] }),
      await refusalOf(variables, { arguments: ['--nodes=3'] }),
    ];
    assert.match(refusals[0] ?? '', /Start it with --brokers 2, with --no-strict, with --set message.max.bytes=9\.\n$/);
    assert.match(refusals[1] ?? '', 'without its own topic "a"');
    assert.match(refusals[2] ?? '', 'Pass --nodes to that command');
  }));

if (isInFull)
  test('a given cluster decides how many partitions a topic has by default, and tells the launcher', () =>
    withGiven('--set=num.partitions=4', null, async ({ variables }) => {
      const given = await launch(variables, { topics: ['a'], arguments: ['--prefer=num.partitions=2'] });
      assert.equal([given.partitions, await topicsAt(given)], [4, ['a:4']]);
      await given.leave();
    }));

if (isInFull)
  test("a drop-in's number of partitions holds on a given cluster until its loan ends", () =>
    withGiven('--set=num.partitions=4', null, async ({ variables, cluster }) => {
      for (const [words, count] of [
        [['--partitions=2'], 2],
        [[], 4],
      ] as const) {
        const given = await launch(variables, { topics: ['a'], arguments: words });
        await cluster.topic('b').send('tea');
        assert.equal([given.partitions, await topicsAt(given)], [count, [`a:${count}`, `b:${count}`]]);
        await given.leave();
      }
    }));

if (isInFull)
  test('a cluster in the place of an image has its default for timestamps', () => {
    const allowsAnyTime = (image: string): boolean =>
      JSON.stringify((parse('launch', `--like=${image}`) as LaunchRequest).cluster.kafka).includes('timestamp.after');
    const older = [
      'apache/kafka:3.9.2',
      'confluentinc/cp-kafka:7.6.1',
      'kafka:7.9.0-ccs',
      'mirror:5000/cp-kafka:5.4.3',
    ];
    const newer = ['apache/kafka:4.0.0', 'confluentinc/cp-kafka:8.0.0', 'apache/kafka:latest', 'mirror:2/kafka'];
    assert.equal([...older, ...newer].filter(allowsAnyTime), older);
  });

test('under run, a second worker gets a second cluster with the same options, which ends with the first', async () => {
  let second: Awaited<ReturnType<typeof launch>> | undefined;
  await withGiven('--topic=a --env=OWN={port}', null, async (given) => {
    const first = await launch(given.variables);
    await given.cluster.topic('a').send('mine');
    second = await launch(given.variables);
    assert.equal([given.all().length, await topicsAt(second)], [2, ['a:1']]);
    assert.is(`127.0.0.1:${String(second.variables['OWN'])}`, given.all()[1]?.bootstrapServers.join());
    assert.is((await given.cluster.topic('a').messages()).length, 1);
    await first.leave();
  });
  await eventually(() => second?.child.exitCode === 0, 'the launcher ends with its cluster');
});

if (isInFull)
  test('where there can be no second cluster, a second worker is refused and empties nothing', () =>
    withGiven('--topic=a', 'a drill watches only one', async (given) => {
      const first = await launch(given.variables);
      await given.cluster.topic('a').send('mine');
      assert.match(await refusalOf(given.variables), /a drill watches only one\. Run one test process at a time/);
      assert.is((await given.cluster.topic('a').messages()).length, 1);
      await first.leave();
    }));

if (isInFull)
  test('a process borrows the only cluster again once its tests have ended, and the first loan gets its topics back', () =>
    withGiven('--topic=a', 'a drill watches only one', async (given) => {
      const mark = (name: string, hasEnded: boolean): Promise<unknown> =>
        ask(given, 'POST /v1/tests/marks', { body: { name, hasEnded } });
      const first = await launch(given.variables, { topics: ['first:1'] });
      await mark('one', false);
      assert.match(await refusalOf(given.variables), 'Another test is using the cluster');
      await mark('one', true);
      const stranger = await ask(given, 'POST /v1/loans', { body: {}, headers: { 'Conclave-Borrower': 'another' } });
      assert.match(stranger.text, 'Another test is using the cluster');
      const second = await launch(given.variables, { topics: ['second:1'] });
      assert.equal(await topicsAt(second), ['a:1', 'second:1']);
      await second.leave();
      await eventually(async () => (await topicsAt(first)).join() === 'a:1,first:1', 'the topics of the first loan');
      await first.leave();
    }));

if (isInFull)
  test('the quiet time and the kept topics hold on an own cluster, and on a given one until its loan ends', () =>
    withGiven('--topic=prices', 'a drill watches only one', async (given) => {
      const options = { topics: ['prices'], keptTopics: ['pri*'], quietMs: 700 };
      const keeps = async (service: { url: string }): Promise<boolean> => {
        await ask(service, 'POST /v1/topics/prices/messages', { body: { messages: [{ value: 'tea' }] } });
        const start = performance.now();
        await ask(service, 'POST /v1/tests', { body: { betweenTests: 'clear' } });
        await ask(service, 'POST /v1/idle/wait');
        const { text: read } = await ask(service, 'GET /v1/topics/prices/messages');
        const isKept = /tea|dGVh/.test(read);
        assert.ok(!isKept || performance.now() - start >= options.quietMs);
        return isKept;
      };
      const own = await launch({}, { ...options, brokers: 1 });
      assert.ok(await keeps(own).finally(own.leave));
      assert.match(await refusalOf(given.variables, { keptTopics: ['a b'] }), 'keptTopics must be an array');
      const first = await launch(given.variables, options);
      assert.ok(await keeps(first));
      for (const hasEnded of [false, true]) await ask(given, 'POST /v1/tests/marks', { body: { name: 'a', hasEnded } });
      const second = await launch(given.variables);
      assert.not.ok(await keeps(second), 'a later loan has its own options');
      await second.leave();
      await eventually(() => keeps(first), 'the first loan has its options back');
      await first.leave();
      await eventually(async () => !(await keeps(given)), 'the options end with the loan');
    }));

test('a given cluster with a data folder is never emptied', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-given-'));
  await withGiven(`--data=${folder} --durability=os`, null, async (given) => {
    await given.cluster.topic('a').send('durable');
    assert.match(await refusalOf(given.variables), 'cannot use a cluster with --data');
    assert.is((await given.cluster.topic('a').messages()).length, 1);
  }).finally(() => rmSync(folder, { recursive: true }));
});

test.run();
