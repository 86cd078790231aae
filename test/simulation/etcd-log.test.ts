/**
 * The log in etcd in virtual time: several processes over one etcd that loses and delays messages, fills up and is
 * unavailable. `test/simulation/detectors/etcd-log.ts` checks the properties. `test/simulation/seeded-defects.txt`
 * lists the defects that it finds, and after how many seeds.
 * @long It simulates many logs.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shareLog, type LogFigures } from './detectors/etcd-log.ts';
import { isInFull } from '../support/in-full.ts';

const SEEDS = isInFull ? 250 : 30;

const test = suite('the log in etcd, simulated');

function shareLogOf(seed: number): LogFigures {
  try {
    return shareLog(seed);
  } catch (error) {
    throw new Error(`seed ${seed}: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
  }
}

test(`${SEEDS} seeds: one order, each write once, and all calls settle`, () => {
  const runs = Array.from({ length: SEEDS }, (_, place) => shareLogOf(place + 1));
  for (const [figure, least] of Object.entries(LEAST_PER_SEED)) {
    const reached = runs.reduce((sum, run) => sum + run[figure as keyof LogFigures], 0);
    assert.ok(reached >= least * SEEDS, `it was put to the test: ${reached} ${figure}, not ${least * SEEDS}`);
  }
});

const LEAST_PER_SEED: LogFigures = {
  entries: 400,
  terms: 2,
  trims: 20,
  restored: 2,
  reads: 8,
  crashes: 2,
};

test('a seed is the same run each time', () => {
  for (const seed of [3, 95]) assert.equal(shareLogOf(seed), shareLogOf(seed));
});

test.run();
