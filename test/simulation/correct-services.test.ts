/**
 * Correct definitions pass `simulate()`. With entries of any size, they also pass the checks of delays and progress.
 * @long It simulates whole clusters.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { simulate as simulateSeed } from '../../src/simulation/simulation.ts';
import { simulate } from '../../src/simulation/testing.ts';
import { DefinitionWorkload } from '../../src/simulation/workloads/user-definition.ts';
import { isInFull } from '../support/in-full.ts';
import { warningsOf } from '../support/warnings.ts';
import { CORRECT_SERVICES, notesOf } from './correct-services.ts';

const test = suite('correct services in the simulator');
/** By the size of an entry: the number of seeds in full. */
const SEEDS = { 10: 60, 300: 60, 3_000: 60, 30_000: 30, 100_000: 30 };

function failureWithAllChecks(bytes: number, seed: number): string | undefined {
  return simulateSeed({ seed, workload: new DefinitionWorkload(notesOf(bytes)) }).failure?.message;
}

for (const [name, options] of Object.entries(CORRECT_SERVICES)) {
  test(`the service "${name}" passes without a warning`, async () => {
    const warnings = await warningsOf(() => {
      assert.equal(simulate({ ...options, seeds: isInFull ? 200 : 2 }).failure, undefined);
    });
    assert.equal(warnings, []);
  });
}

for (const [bytes, seeds] of Object.entries(SEEDS)) {
  test(`the nodes delay nothing with entries of ${bytes} bytes`, () => {
    for (let seed = 1; seed <= (isInFull ? seeds : 1); seed += 1)
      assert.is(failureWithAllChecks(Number(bytes), seed), undefined, `seed ${seed}`);
  });
}

test("a leader's uncommitted entries are not timed as the delay of the next write", () => {
  assert.is(failureWithAllChecks(300, 14), undefined);
});

test('a snapshot that takes thousands of chunks is progress, for which simulate() need not wait', () => {
  assert.is(failureWithAllChecks(100_000, 25), undefined);
  assert.is(simulate({ ...notesOf(100_000), from: 25, seeds: 1 }).failure, undefined);
});

test('simulate() checks no delay, which only Conclave could mend', () => {
  const workload = new DefinitionWorkload(notesOf(10));
  const { checks } = simulateSeed({ seed: 1, workload, checksProgress: false });
  assert.equal([checks['bounded delay'], checks.quiescence], [0, 0]);
  assert.is(
    simulate({ ...notesOf(10), seeds: 1 }).checks,
    Object.values(checks).reduce((sum, count) => sum + count),
  );
});

test.run();
