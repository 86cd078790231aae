/**
 * A folder that b02d28f2 wrote under rules 17, with conditional writes in its snapshots and in the log after them. See
 * `write-conditions-folder.ts`.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { codeOf, equalState, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { writeConditionally } from './conditional-writes.ts';
import { readFixture, readFolderFixture, restoreFiles, type ConditionsFixture } from './fixture.ts';

const test = suite('a data folder with conditional writes');

test('it opens with its state, and with the result of each write', () =>
  withDataDir(async (dataDir) => {
    const { files, inSnapshot, inLog, metadata } = readFixture('conditions-b02d28f2') as ConditionsFixture;
    assert.is(JSON.stringify([inSnapshot, inLog]).match(/StaleEpoch/g)?.length, 16);
    restoreFiles(files, dataDir);
    await withCluster('conditions', { dataDir, proposalTimeoutMs: 60_000 }, async (cluster) => {
      const store = cluster.store();
      assert.equal(await writeConditionally(store, 'in-snapshot', 4), inSnapshot);
      assert.equal(await writeConditionally(store, 'in-log', 5), inLog);
      assert.equal(await store.metadata(), metadata);
      await equalState(cluster);
    });
  }));

test('a folder with older rules obeys a condition as soon as it has started', () =>
  withDataDir(async (dataDir) => {
    restoreFiles(readFolderFixture('90c3779', 1).files, dataDir);
    await withCluster('older rules', { dataDir, proposalTimeoutMs: 60_000 }, async (cluster) => {
      const store = cluster.store();
      assert.is(await codeOf(store.updateBroker(1, { rack: 'moved' }, { expect: { rack: 'other' } })), 'StaleEpoch');
      const broker = must(await store.getBroker(1), 'the broker');
      assert.is((await store.updateBroker(1, { rack: 'moved' }, { expect: broker })).rack, 'moved');
    });
  }));

test.run();
