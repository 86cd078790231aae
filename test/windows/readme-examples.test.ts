/**
 * The examples of the README on Windows, with the packages that a user installs.
 * @proof It packs Conclave, and needs Python for Windows.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { installWithPip } from '../support/project/downloads.ts';
import { packed, runProgram } from '../support/project/installed-package.ts';
import { readCodeBlocks } from '../support/project/pages.ts';
import { readProjectFile } from '../support/project/repository.ts';
import { conclaveIn, succeeded } from '../support/windows/commands.ts';
import {
  runInWine,
  runNode,
  toWindowsPath,
  windowsPython,
  windowsSuite,
  WITHOUT_KEEP_ALIVE,
} from '../support/windows/wine.ts';

const blocks = readCodeBlocks(must(readProjectFile('README.md'), 'the README'));
const examplesIn = (wanted: string): string[] =>
  blocks.flatMap(({ language, code }) => (language === wanted ? code : []));

const { test, run } = windowsSuite('the examples of the README on Windows');

test('the test for Node passes', async (cwd) => {
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(cwd, 'orders.test.js'), must(examplesIn('js')[0], 'the example'));
  const packages = [await packed('tarball'), 'uvu@0.5.6'];
  await runProgram(cwd, 'npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', ...packages]);
  assert.match(
    await succeeded(runNode(['--test', '--test-reporter=tap'], { cwd, env: WITHOUT_KEEP_ALIVE })),
    '# pass 1',
  );
});

test('the test for pytest passes', async (cwd) => {
  // The pytest that runs here comes from wheels for Linux, so a helper replaces the native client.
  const example = examplesIn('python')[0]
    ?.replace(/^from confluent_kafka.*/, '')
    .replace(/producer = .*producer\.flush\(\)/s, 'kafka_cluster.topic("orders").send("tea")');
  writeFileSync(join(cwd, 'test_orders.py'), must(example, 'the example'));
  await runProgram(cwd, 'python3', ['-m', 'pip', 'install', '--no-deps', '--target', 'site', await packed('wheel')]);
  const folders = [join(cwd, 'site'), await installWithPip('pytest==9.2.0', 'colorama==0.4.6')];
  const env = { PYTHONPATH: folders.map(toWindowsPath).join(';') };
  const words = ['-m', 'pytest', 'test_orders.py'];
  assert.match(await succeeded(runInWine(await windowsPython(), words, { cwd, env, input: '' })), '1 passed');
});

test('a suite finds three brokers under conclave run', async (cwd) => {
  const printed = await conclaveIn(cwd)('run -- node -p process.env.KAFKA_BOOTSTRAP_SERVERS');
  assert.is(printed.split(',').length, 3);
});

run();
