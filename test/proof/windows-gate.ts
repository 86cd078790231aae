/** Every test of `test/windows`, with the programs for Windows in Wine. */
import { findTestFiles } from '../test-files.ts';
import type { Gate } from './gate.ts';
import { markedFiles, runTests } from './run-tests.ts';

export const gate: Gate = async (options) => {
  const all = findTestFiles().flatMap(({ path }) => (path.startsWith('windows/') ? [`test/${path}`] : []));
  const words = options.size === 'quick' ? markedFiles('windows', 'quick') : all;
  const goal = `${words.length} files of tests for Windows, in Wine`;
  return [await runTests({ gate: 'windows', goal, runner: '../run.ts', words }, options)];
};
