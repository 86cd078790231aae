/** Warns if `conclave/node-test` is used in another runner. Its cluster starts there, but its hooks see no test. */
import { describe } from 'node:test';
import type { Group } from './node-test-state.ts';
import { OTHER_RUNNER_ADVICE } from './runner-check.ts';

const WARNING =
  'Conclave cannot isolate these tests: conclave/node-test empties the cluster only between tests of node:test. ' +
  `Use conclave/jest in Jest, conclave/vitest in Vitest and conclave/uvu in uvu. ${OTHER_RUNNER_ADVICE}\n`;

let isChecked = false;

/** Mocha, Jasmine, Jest and Vitest show in the globals. Other runners show at the exit, if node:test had no test. */
export function warnOfOtherRunner(own: Group): void {
  if (isChecked || own.parent !== null) return;
  isChecked = true;
  const globalDescribe: unknown = Reflect.get(globalThis, 'describe') ?? describe;
  // A process warning would be too late at the exit.
  const warn = (): void => {
    if (own.subtests.length === 0) process.stderr.write(WARNING);
  };
  if (globalDescribe !== describe || '__vitest_worker__' in globalThis) warn();
  // `node --test` also runs helper files, which have no tests.
  else if (process.env['NODE_TEST_CONTEXT'] === undefined) process.once('exit', warn);
}
