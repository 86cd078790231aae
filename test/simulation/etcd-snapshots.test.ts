/**
 * Uploads, closes, kills, deleted prefixes and restores of etcd in random order and in virtual time.
 * `test/simulation/detectors/etcd-snapshots.ts` has the properties.
 * @long It simulates many prefixes.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { saveSnapshots, type SnapshotFigures } from './detectors/etcd-snapshots.ts';
import { isInFull } from '../support/in-full.ts';

const test = suite('snapshots in etcd, simulated');
const SEEDS = isInFull ? 1_000 : 40;
const LEAST_PER_SEED: SnapshotFigures = { published: 10, takeovers: 1, acknowledged: 50, ended: 5 };

test(`${SEEDS} seeds: at most two snapshots, each whole, and every acknowledged write`, async () => {
  const runs: SnapshotFigures[] = [];
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    runs.push(
      await saveSnapshots(seed).catch((cause: unknown) =>
        Promise.reject(new Error(`seed ${seed}: ${String(cause)}`, { cause })),
      ),
    );
  }
  for (const [figure, least] of Object.entries(LEAST_PER_SEED)) {
    const reached = runs.reduce((sum, run) => sum + run[figure as keyof SnapshotFigures], 0);
    assert.ok(reached >= least * SEEDS, `only ${reached} ${figure}`);
  }
});

test.run();
