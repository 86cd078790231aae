/**
 * Simulated replicas that differ on purpose, under the usual faults: every linearizable read agrees with the
 * acknowledged results, or is refused.
 * @long It simulates whole clusters, and copies the code for each defect.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { simulateDivergence } from '../../src/simulation/seed.ts';
import { isInFull } from '../support/in-full.ts';
import { searchDefect } from './defective-core.ts';
import { SEEDED_DEFECTS } from './seeded-defects.ts';
import { resultsInTable } from './seeded-table.ts';

const test = suite('the simulation of replicas that differ');
const SEEDS = isInFull ? 300 : 20;

test('no seed violates a property, with or without a difference', () => {
  let diverged = 0;
  let overwritten = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { failure, faults } = simulateDivergence({ seed });
    assert.is(failure?.message, undefined, `seed ${seed}`);
    if (faults.divergedReplica !== undefined) diverged += 1;
    if (faults.overwrittenHash !== undefined) overwritten += 1;
  }
  assert.ok(diverged > SEEDS / 5 && diverged < SEEDS, `${diverged} seeds with a divergence`);
  assert.ok(overwritten > SEEDS / 5, `${overwritten} seeds with an overwritten hash`);
});

test("a follower's read that waits under a diverged leader is answered once a sound node leads", () => {
  assert.is(simulateDivergence({ seed: 218 }).failure?.message, undefined);
});

test("a follower's read may wait while a diverged node still leads", () => {
  assert.is(simulateDivergence({ seed: 319 }).failure?.message, undefined);
});

const results = resultsInTable();
for (const [place, defect] of SEEDED_DEFECTS.entries()) {
  if (defect.detector !== 'divergence') continue;
  test(`it finds the planted defect: ${defect.name}`, async () => {
    assert.ok(await searchDefect(defect, results[place]?.seeds));
  });
}

test.run();
