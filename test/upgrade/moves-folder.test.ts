/**
 * A folder that 1b0f67f8 wrote under rules 18, with writes whose results depend on them in its snapshots and in the log
 * after them. See `write-conditions-folder.ts`.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { equalState, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { readFixture, restoreFiles, type ConditionsFixture } from './fixture.ts';
import { moveAndChange } from './moves-and-times.ts';

const test = suite('a data folder with rules 18');

test('it opens with its state, and with the result of each write', () =>
  withDataDir(async (dataDir) => {
    const { files, inSnapshot, inLog, metadata } = readFixture('moves-1b0f67f8') as ConditionsFixture;
    assert.equal(metadata.partitions['in-log:0']?.replicas, [1, 3, 4]);
    for (const { createdAt, modifiedAt } of Object.values(metadata.topics)) assert.is(modifiedAt, createdAt + 1);
    restoreFiles(files, dataDir);
    await withCluster('moves', { dataDir, proposalTimeoutMs: 60_000 }, async (cluster) => {
      const store = cluster.store();
      assert.equal(await moveAndChange(store, 'in-snapshot'), inSnapshot);
      assert.equal(await moveAndChange(store, 'in-log'), inLog);
      assert.equal(await store.metadata(), metadata);
      await equalState(cluster);
    });
  }));

test.run();
