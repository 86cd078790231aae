/** The long tests of the packages, of their publication, and of the launchers. */
import type { Gate } from './gate.ts';
import { markedFiles, runTests } from './run-tests.ts';

export const gate: Gate = async (options) => {
  const run = { runner: '../run.ts', words: markedFiles('packages', options.size) };
  return [await runTests({ gate: 'packages', goal: 'the packages, installed and published', ...run }, options)];
};
