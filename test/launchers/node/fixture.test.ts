/**
 * Node's launcher in its runners, and under a drill. The recipes install Jest, so its scenarios run there.
 * @long Each runner is a process.
 */
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { DrillReport } from '../../../src/index.ts';
import { mainFile, runCommand } from '../../support/cli/command.ts';
import { runProgram } from '../../support/project/installed-package.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { inRepository } from '../programs.ts';
import { checkScenarios } from './expected-output.ts';
import { isInFull } from '../../support/in-full.ts';

const test = suite("Node's launcher");
const FOLDER = 'test/launchers/node';

if (isInFull)
  test('Vitest', () =>
    checkScenarios(
      ['node_modules/vitest/vitest.mjs', 'run', `--config=${FOLDER}/vitest.config.js`],
      /Tests +2 failed \| 3 passed/,
    ));

test("Node's own runner", () =>
  checkScenarios(['--test', '--test-reporter=spec', `${FOLDER}/in-node-test.js`], /pass 5\n. fail 1\n. cancelled 1\n/));

if (isInFull)
  test('kept topics outlast the clears, and are refused beside a reset', async () => {
    const words = ['--test-reporter=spec', `${FOLDER}/kept-topics.js`];
    const output = await runProgram(fileURLToPath(repositoryRoot), process.execPath, words).then(() => '', String);
    assert.match(output, /pass 2\n/, output);
    assert.match(output, 'A reset also empties keptTopics');
  });

if (isInFull)
  test('a drill breaks a test, whose helpers read the cluster of the drill', async () => {
    const words = [mainFile, 'drill', '--nodes=1', '--brokers=1', '--only=ack-lost:shop:orders/0', '--'];
    const command = [...words, process.execPath, '--test', `${FOLDER}/drilled.js`];
    const output = await runProgram(fileURLToPath(repositoryRoot), process.execPath, command).then(() => '', String);
    assert.match(output, /FAILED ack-lost:shop:orders\/0\n(.*\n)*.*written twice to orders/, output);
  });

test('with --each-test each test is struck and named, and a replay strikes the same one', async () => {
  const drill = async (...flags: string[]): Promise<DrillReport> => {
    const words = [
      'drill',
      '--brokers=1',
      '-o',
      'json',
      ...flags,
      '--',
      process.execPath,
      inRepository(`${FOLDER}/each-drilled.js`),
    ];
    return JSON.parse((await runCommand(words)).stdout) as DrillReport;
  };
  const struck = ({ results }: DrillReport): unknown[] =>
    results.map(({ test: name, outcome }) => [name?.replace(/^.*\.js /, ''), outcome]);
  const each = await drill('--only=write-denied', '--each-test');
  const careless = ['logs in with password=[hidden] and gives up', 'failed'];
  assert.equal(struck(each), [['sends again', 'passed'], careless]);
  assert.equal(struck(await drill(`--only=${each.results[1]?.id ?? ''}`)), [careless]);
});

if (isInFull)
  test('a drill says that a test has started a cluster of its own', async () => {
    const script = `const { startCluster } = await import('${new URL('src/index.ts', repositoryRoot).href}');
    await (await startCluster({ nodes: 1 })).stop();`;
    const { exitCode, stderr } = await runCommand([
      'drill',
      '--brokers=1',
      '--',
      process.execPath,
      '--input-type=module',
      '-e',
      script,
    ]);
    assert.is(exitCode, 3);
    assert.match(stderr, /started its own cluster.*testCluster\(\)/);
  });

test('conclave/node-test warns in another runner, but not if its own tests are skipped', async () => {
  const warns = async (before: string, after: string): Promise<boolean> => {
    const script = `import { testCluster } from 'conclave/node-test'; ${before}; await testCluster({ brokers: 0 }); ${after}`;
    const words = ['--input-type=module', '-e', script];
    const { stderr } = await runProgram(fileURLToPath(repositoryRoot), process.execPath, words);
    return stderr.includes('cannot isolate these tests');
  };
  assert.ok(await warns('globalThis.describe = () => {}', "process.removeAllListeners('exit')"));
  assert.ok(await warns('', ''));
  assert.not(await warns("process.env.NODE_TEST_CONTEXT = 'child'", ''), 'a helper file under node --test');
  assert.not(await warns("import { test } from 'node:test'", "test.skip('later')"));
});

test.run();
