/**
 * A folder that f651dc53 wrote under rules 19, with writes whose results depend on them in its snapshots and in the log
 * after them. See `write-conditions-folder.ts`.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { equalState, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { readFixture, restoreFiles, type ConditionsFixture } from './fixture.ts';
import { endTwice } from './late-ends.ts';

const test = suite('a data folder with rules 19');

test('it opens with the result of each end of a transaction', () =>
  withDataDir(async (dataDir) => {
    const { files, inSnapshot, inLog } = readFixture('ends-f651dc53') as ConditionsFixture;
    assert.is(inLog[2], 'InvalidTransaction');
    restoreFiles(files, dataDir);
    await withCluster('ends', { dataDir, proposalTimeoutMs: 60_000 }, async (cluster) => {
      const store = cluster.store();
      assert.equal(await endTwice(store, 'in-snapshot', 4), inSnapshot);
      assert.equal(await endTwice(store, 'in-log', 5), inLog);
      await equalState(cluster);
    });
  }));

test.run();
