/** Every test of `test/windows`, with the programs for Windows in Wine. */
import { findTestFiles } from '../test-files.js';
import type { Gate } from './gate.js';
import { runTests } from './run-tests.js';

export const gate: Gate = async (options) => {
  const words = findTestFiles().flatMap(({ path }) => (path.startsWith('windows/') ? [`test/${path}`] : []));
  const goal = `the ${words.length} files of tests for Windows, in Wine`;
  return [await runTests({ gate: 'windows', goal, runner: '../run.js', words }, options)];
};
