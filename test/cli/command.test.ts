/**
 * The compiled command as a process: its output, exit codes and Ctrl-C.
 * @long It starts a dozen clusters, each in a process of its own.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runCommand, startCommand } from '../support/cli/command.ts';
import { isInFull } from '../support/in-full.ts';
import { MANY_TOPICS } from '../support/kafka/many-topics.ts';
import { assertFailure, ONE_BROKER, summaryOf, writeTopics } from './command-runs.ts';

const test = suite('command');

let folder = '';
test.before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'conclave-cli-'));
});
test.after(() => rm(folder, { recursive: true, force: true }));

test('an unknown flag, no command: one line on stderr, exit 2', async () => {
  assertFailure(
    await runCommand(['up', '--nodez', '3']),
    2,
    /^conclave: Unknown option '--nodez' \(Did you mean --nodes\?\)$/m,
  );
  assertFailure(await runCommand([]), 2, /^conclave: A command is missing/);
});

test('a file that cannot be read or parsed: one line that names it, exit 2', async () => {
  assertFailure(
    await runCommand(['up', '--topics', 'no-such.yaml']),
    2,
    /^conclave: Cannot read no-such.yaml: no such file\.$/m,
  );
  assertFailure(await runCommand(['up', '--topics', 'jobs']), 2, /no such file.*write --topic jobs\.$/m);
  const broken = await writeTopics(folder, 'broken', 'kind: KafkaTopic', 'metadata: {name: a');
  assertFailure(await runCommand(['up', '--topics', broken]), 2, /^conclave: .*broken.yaml:\d+: Invalid YAML: /);
});

test('a refused topic: one line with its name, code and reason, exit 1', async () => {
  const file = await writeTopics(
    folder,
    'refused',
    'kind: KafkaTopic',
    'metadata: {name: greedy}',
    'spec: {replicas: 7}',
  );
  assertFailure(
    await runCommand(['up', '--listen=127.0.0.1:0', '--nodes', '1', '--brokers', '1', '--topics', file]),
    1,
    /^conclave: Topic "greedy" was refused: NotEnoughBrokers: .+$/m,
  );
});

if (isInFull)
  test('several refused topics: one line, with the number of the others', async () => {
    const topics = ['a', 'b', 'c'].flatMap((name) => [
      '---',
      'kind: KafkaTopic',
      `metadata: {name: ${name}}`,
      'spec: {replicas: 3}',
    ]);
    const result = await runCommand([
      'up',
      '--listen=127.0.0.1:0',
      '--nodes',
      '1',
      '--brokers',
      '2',
      '--topics',
      await writeTopics(folder, 'several', ...topics),
    ]);
    assertFailure(result, 1, /^conclave: Topic "a" was refused: NotEnoughBrokers: .+ \(and 2 other topics\)$/m);
  });

test('a time-out: one line, exit 124', async () => {
  assertFailure(
    await runCommand(['up', '--check', '--timeout', '5ms']),
    124,
    /^conclave: Timed out after 5ms: Starting 3 nodes\. Raise --timeout to allow more time\.$/m,
  );
});

test('--log-level: lines of JSON on stderr, and the data alone on stdout', async () => {
  const result = await runCommand(['up', '--check', '-o', 'json', '--log-level', 'info', ...ONE_BROKER]);
  assert.is(result.exitCode, 0, result.stderr);
  assert.is(result.stdout.split('\n').length, 2, 'one line');
  const lines = result.stderr.trimEnd().split('\n');
  const logged = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
  assert.ok(logged.every(({ level, actor }) => Number(level) >= 30 && typeof actor === 'string'));
  assert.ok(logged.some(({ actor, node, term }) => actor === 'raft-node' && Number(node) > 0 && Number(term) > 0));
});

test('--check -o json on the sample: one JSON object and nothing else, equal on all nodes, exit 0', async () => {
  const summary = summaryOf(await runCommand(['up', '--check', '-o', 'json']));
  const { nodes, brokers, topics, partitions, equal } = summary;
  assert.equal(
    { nodes, brokers, topics, partitions, equal },
    { nodes: 3, brokers: 6, topics: 12, partitions: 228, equal: true },
  );
  assert.ok(summary.failoverMs > 0);
  assert.ok(summary.appliedIndex > 18, 'brokers, topics and the write after the failover');
  assert.match(summary.stateHash, /^[0-9a-f]{16,}$/);
  assert.is.not(summary.leaderBefore, summary.leaderAfter);
});

if (isInFull)
  test('--check as text: tables, then the summary; FORCE_COLOR adds colours to a pipe', async () => {
    const { exitCode, stdout, stderr } = await runCommand(['up', '--check', '--nodes', '5', '--brokers', '3'], {
      FORCE_COLOR: '1',
    });
    assert.is(exitCode, 0, stderr);
    assert.match(stdout, /^orders\.placed +24 +3 +2 +14d/m);
    assert.match(stdout, /^equal +yes, on all 5 nodes$/m);
    assert.match(stdout, /\u001b\[/);
  });

if (isInFull)
  test('--check on the topics of a large file: 118 topics, 1643 partitions, equal', async () => {
    const summary = summaryOf(await runCommand(['up', '--check', '--topics', MANY_TOPICS, '-o', 'json']));
    assert.is(summary.topics, 118);
    assert.is(summary.partitions, 1643);
    assert.is(summary.equal, true);
  });

for (const [signal, code] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const) {
  test(`up stays up until ${signal}, which stops it cleanly with exit ${code}`, async () => {
    // Newer versions of Node print a warning if both variables are set, whatever they run.
    const command = startCommand(['up', '--nodes', '1', '--listen', '127.0.0.1:0', ...ONE_BROKER], {
      FORCE_COLOR: '1',
      NO_COLOR: '1',
      NODE_NO_WARNINGS: '1',
    });
    await command.waitForOutput(
      'the live status',
      (stdout, stderr) => stdout.includes('TOPIC') && stderr.includes('leads'),
    );
    assert.is(command.child.exitCode, null);
    command.child.kill(signal);
    const { exitCode, stdout, stderr } = await command.ended;
    assert.is(exitCode, code);
    assert.not.match(stdout, /\u001b/, 'NO_COLOR wins over FORCE_COLOR');
    assert.match(
      stderr,
      /^Serving http:.+\n[\d:.]+ {2}leader {6}node \d leads term \d+\n([\d:.]+ {2}health {6}healthy\n)?$/,
    );
  });
}

test('up -o json prints status, brokers and topics once, and stays up', async () => {
  const command = startCommand(['up', '--listen=127.0.0.1:0', '-o', 'json', '--nodes', '1', '--brokers', '3']);
  await command.waitForOutput('a line', (stdout) => stdout.endsWith('\n'));
  command.child.kill('SIGINT');
  const { exitCode, stdout } = await command.ended;
  assert.is(exitCode, 130);
  const state = JSON.parse(stdout) as {
    url: string;
    status: { nodes: unknown[] };
    brokers: { rack: string }[];
    topics: unknown[];
  };
  assert.match(state.url, /^http:\/\/127\.0\.0\.1:\d+$/);
  assert.is(state.status.nodes.length, 1);
  assert.is(state.brokers.map((broker) => broker.rack).join(' '), 'rack-1 rack-2 rack-3');
  assert.is(state.topics.length, 12);
});

test('Ctrl-C during the start or the check also ends it with 130', async () => {
  const command = startCommand(['up', '--check', ...ONE_BROKER]);
  await command.waitForOutput('the first table', (stdout) => stdout.includes('NODE'));
  command.child.kill('SIGINT');
  const { exitCode, stderr } = await command.ended;
  assert.is(exitCode, 130);
  assert.is(stderr, '');
});

test.run();
