/**
 * Shuffled tests, in full 1,000, with `waitForCommits`, over four clients with slow handlers, beside a busy CPU.
 * @proof It takes about ten minutes, and downloads the clients once.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isInFull } from '../../support/in-full.ts';
import { withBusyCpu } from './busy-cpu.ts';
import { COPIERS, LONGEST_WORK_MS } from './copiers.ts';
import { runShuffledSuite } from './shuffled-suite.ts';

const test = suite('slow services');

test('each shuffled test gets exactly its own results', async () => {
  // The services mostly wait, so four suites of each run at once.
  const suites = Object.entries(COPIERS).flatMap(([name, find]) =>
    [1, 2, 3, 4].map((seed) => async () => {
      const wrong = await runShuffledSuite(await find(), {
        seed,
        tests: isInFull ? 63 : 4,
        longestWorkMs: LONGEST_WORK_MS,
        namesGroups: seed % 2 === 0,
      });
      return wrong.map((each) => `${name}, seed ${seed}, ${each}`);
    }),
  );
  for (const find of Object.values(COPIERS)) await find();
  const wrong = await withBusyCpu(() => Promise.all(suites.map((run) => run())));
  assert.is(wrong.flat().join('\n'), '');
});

test.run();
