/**
 * Node's launcher in its runners, and under a drill. The recipes install Jest, so its scenarios run there.
 * @long Each runner is a process.
 */
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { mainFile } from '../../support/cli/command.js';
import { runProgram } from '../../support/installed-package.js';
import { repositoryRoot } from '../../support/repository.js';
import { checkScenarios } from './expected-output.js';

const test = suite("Node's launcher");
const FOLDER = 'test/launchers/node';

test('Vitest', () =>
  checkScenarios(
    ['node_modules/vitest/vitest.mjs', 'run', `--config=${FOLDER}/vitest.config.js`],
    /Tests +2 failed \| 3 passed/,
  ));

test("Node's own runner", () =>
  checkScenarios(['--test', '--test-reporter=spec', `${FOLDER}/in-node-test.js`], /pass 5\n. fail 1\n. cancelled 1\n/));

test('a drill breaks a test, whose helpers read the cluster of the drill', async () => {
  const words = [mainFile, 'drill', '--nodes=1', '--brokers=1', '--only=ack-lost:shop:orders/0', '--'];
  const command = [...words, process.execPath, '--test', `${FOLDER}/drilled.js`];
  const output = await runProgram(fileURLToPath(repositoryRoot), process.execPath, command).then(() => '', String);
  assert.match(output, /FAILED ack-lost:shop:orders\/0\n(.*\n)*.*written twice to orders/, output);
});

test.run();
