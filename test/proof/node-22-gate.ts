/** A part of the suite on Node 22 and 24. CI has Node 20, and a smaller part on 24. */
import type { Gate } from './gate.js';
import { runTests } from './run-tests.js';

export const gate: Gate = async (options) => {
  const run = { runner: '../nodes/run.js', words: ['22', '24'] };
  return [await runTests({ gate: 'node-22', goal: 'a part of the suite on Node 22 and 24', ...run }, options)];
};
