/**
 * Processes on etcd that differ on purpose, in virtual time. `test/simulation/detectors/etcd-divergence.ts` has the
 * properties.
 * @long It simulates many prefixes.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isInFull } from '../support/in-full.ts';
import { compareProcesses, type DivergenceFigures } from './detectors/etcd-divergence.ts';

const test = suite('processes on etcd that differ, simulated');
const SEEDS = isInFull ? 2_000 : 100;
const LEAST_PER_SEED: DivergenceFigures = {
  acknowledged: 10,
  read: 3,
  readUnhashed: 0.3,
  saved: 1,
  reloaded: 0.05,
  diverged: 1,
  restarted: 0.3,
};

test(`${SEEDS} seeds: all results and reads fit one run, and a clean restart continues it`, async () => {
  const runs: DivergenceFigures[] = [];
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    runs.push(
      await compareProcesses(seed).catch((cause: unknown) =>
        Promise.reject(new Error(`seed ${seed}: ${String(cause)}`, { cause })),
      ),
    );
  }
  for (const [figure, least] of Object.entries(LEAST_PER_SEED)) {
    const reached = runs.reduce((sum, run) => sum + run[figure as keyof DivergenceFigures], 0);
    assert.ok(reached >= least * SEEDS, `only ${reached} ${figure}`);
  }
});

test.run();
