/**
 * The recipes, each run against the built package by the program that users would run it with.
 * @long Test runners start one after the other.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkRaftScenarios, checkScenarios } from '../launchers/node/expected-output.ts';
import { isInFull } from '../support/in-full.ts';
import { runProgram, type Output } from '../support/project/installed-package.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const root = fileURLToPath(repositoryRoot);
const node = (...words: string[]): Promise<Output> => runProgram(root, process.execPath, words);

const recipes = suite('recipes');

recipes('uvu', async () => {
  const { stdout } = await node('node_modules/uvu/bin.js', 'test/recipes', 'uvu\\.test\\.js$');
  assert.match(stdout, /Passed: +3\b/);
});

recipes('a lock service in uvu', async () => {
  const { stdout } = await node('test/recipes/locks.test.js');
  assert.match(stdout, /Passed: +5\b/);
});

recipes("node's own test runner", async () => {
  const { stdout } = await node('--test', '--test-reporter=tap', 'test/recipes/node-test.test.js');
  assert.match(stdout, /^# pass 2$/m);
});

if (isInFull)
  recipes('Vitest, and its fake timers', async () => {
    const words = ['run', '--pool=threads', '--reporter=tap-flat', '--dir', 'test/recipes'];
    const { stdout } = await node('node_modules/vitest/vitest.mjs', ...words, 'vitest.test.js', 'fake-timers.test.js');
    assert.is(stdout.match(/^ok /gm)?.length, 5);
  });

recipes('the first test of the start page', async () => {
  const { stdout } = await node('--test', '--test-reporter=tap', 'test/recipes/orders.test.js');
  assert.match(stdout, /^# pass 1$/m);
});

if (isInFull)
  recipes('kafkajs against brokers of which one is killed', async () => {
    const { stdout } = await node('--test', '--test-reporter=tap', 'test/recipes/kafkajs.test.js');
    assert.match(stdout, /^# pass 1$/m);
  });

if (isInFull)
  recipes('a chain of services that stays connected between tests', async () => {
    const { stdout } = await node('--test', '--test-reporter=tap', 'test/recipes/between-tests.test.js');
    assert.match(stdout, /^# pass 6$/m);
  });

if (isInFull)
  recipes('kafkajs in Vitest, on one cluster for all tests', async () => {
    const words = ['run', '--reporter=tap-flat', '--dir', 'test/recipes', 'vitest-kafkajs.test.js'];
    const { stdout } = await node('node_modules/vitest/vitest.mjs', ...words);
    assert.is(stdout.match(/^ok /gm)?.length, 3);
  });

/** Jest brings some 270 packages, so only this test installs it. */
if (isInFull)
  recipes('Jest, with the scenarios of its launcher', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'conclave-jest-'));
    try {
      writeFileSync(join(folder, 'package.json'), '{ "private": true }');
      const quiet = ['--prefer-offline', '--no-audit', '--no-fund', '--ignore-scripts'];
      await runProgram(folder, 'npm', ['install', ...quiet, 'jest@30.5.2']);
      const jest = join(folder, 'node_modules/jest/bin/jest.js');
      const words = ['--rootDir', 'test/recipes', '--testMatch', '**/jest.test.js', '--transform', '{}'];
      const { stderr } = await node('--experimental-vm-modules', jest, ...words);
      assert.match(stderr, /^Tests: +2 passed, 2 total$/m);
      const scenarios = ['--rootDir', 'test/launchers/node', '--testMatch', '**/node/in-jest.cjs', '--transform', '{}'];
      await checkScenarios([jest, ...scenarios], /^Tests: +2 failed, 3 passed, 5 total$/m);
      const raft = ['--rootDir', 'test/launchers/node/raft', '--testMatch', '**/in-jest.cjs', '--transform', '{}'];
      await checkRaftScenarios([jest, ...raft, '--testTimeout=120000'], /^Tests: +3 failed, 4 passed, 7 total$/m);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

recipes('test files that share one served cluster', async () => {
  const flags = ['--test', '--test-reporter=tap', '--test-global-setup=./test/recipes/shared-cluster/setup.js'];
  const { stdout } = await node(...flags, 'test/recipes/shared-cluster/*.test.js');
  assert.match(stdout, /^# pass 2$/m);
});

recipes('chaos for a state machine of your own', async () => {
  const { stdout } = await node('--test', '--test-reporter=tap', 'test/recipes/chaos.test.js');
  assert.match(stdout, /^# pass 2$/m);
});

const folder = mkdtempSync(join(tmpdir(), 'conclave-recipes-'));
const kafka = suite('kafka-admin');
const admin = async (...words: string[]): Promise<string> =>
  (await node('test/recipes/kafka-admin.js', join(folder, 'data'), ...words)).stdout;

kafka.after(() => rmSync(folder, { recursive: true }));

kafka('topics are created, described, and their settings altered', async () => {
  const shape = ['--topic', 'orders', '--partitions', '2', '--replication-factor', '2'];
  assert.is(await admin('kafka-topics', '--create', ...shape), 'Created topic orders.\n');
  const settings = ['--entity-name', 'orders', '--add-config', 'retention.ms=86400000'];
  assert.is(await admin('kafka-configs', '--alter', ...settings), 'Completed updating config for topic orders.\n');
  const [topic, ...partitions] = (await admin('kafka-topics', '--describe')).trimEnd().split('\n');
  assert.is(topic, 'Topic: orders\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: retention.ms=86400000');
  assert.is(partitions.length, 2);
  for (const line of partitions) {
    assert.match(line, /^\tTopic: orders\tPartition: \d\tLeader: (\d)\tReplicas: \1,\d\tIsr: \1,\d$/);
  }
});

if (isInFull)
  kafka('the move of a partition is started, and seen in progress', async () => {
    const file = join(folder, 'moves.json');
    const move = { topic: 'orders', partition: 0, replicas: [3, 2, 1] };
    writeFileSync(file, JSON.stringify({ version: 1, partitions: [move] }));
    const words = ['--reassignment-json-file', file];
    assert.match(
      await admin('kafka-reassign-partitions', '--execute', ...words),
      /\nSuccessfully started .* orders-0\n$/,
    );
    assert.match(await admin('kafka-reassign-partitions', '--verify', ...words), 'orders-0 is still in progress.');
  });

if (isInFull)
  kafka('offsets of a group are set and printed', async () => {
    const group = ['--group', 'billing'];
    await admin('kafka-consumer-groups', '--reset-offsets', ...group, '--topic', 'orders', '--to-offset', '42');
    const told = await admin('kafka-consumer-groups', '--describe', ...group);
    assert.is(told, 'GROUP\tTOPIC\tPARTITION\tCURRENT-OFFSET\nbilling\torders\t0\t42\nbilling\torders\t1\t42\n');
  });

if (isInFull)
  kafka('what is refused is one line and exit code 1', async () => {
    const failure: unknown = await admin('kafka-topics', '--delete', '--topic', 'nothing').catch(
      (error: unknown) => error,
    );
    assert.match(String(failure), /Command failed[^\n]*\nError: TopicNotFound: [^\n]+\n$/);
    assert.is((failure as { cause: { code: number } }).cause.code, 1);
  });

recipes.run();
kafka.run();
