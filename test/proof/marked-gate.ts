/** The files that are marked for the proof or have a full form, and belong to no other gate. */
import type { Gate } from './gate.ts';
import { markedFiles, runTests } from './run-tests.ts';

export const gate: Gate = async (options) => {
  const run = { runner: '../run.ts', words: markedFiles('marked', options.size) };
  return [await runTests({ gate: 'marked', goal: 'the other files that are marked for the proof', ...run }, options)];
};
