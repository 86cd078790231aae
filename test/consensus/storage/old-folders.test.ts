/** Folders that were set aside survive later tools, and their crashes. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { makeNewFolder, newClusterFile, takeNewFolders } from '../../../src/consensus/storage/data-folder.ts';
import { numberOldFolders } from '../../../src/consensus/storage/old-folders.ts';
import { DiskCrash, FaultyDisk } from '../../../src/simulation/disk/faulty-disk.ts';
import { allSurvives, nothingSurvives, type Survival } from '../../../src/simulation/disk/survival.ts';

const test = suite('old folders');

function diskWith(...names: string[]): FaultyDisk {
  const disk = new FaultyDisk();
  for (const name of names) disk.makeFolder(`data/${name}/from-${name}`);
  disk.crash(allSurvives);
  return disk;
}

test('a group gets one new number, even with a crash at any call', () => {
  const onlyLast: Survival = (position, count) => position === count - 1;
  for (const survival of [allSurvives, nothingSurvives, onlyLast]) {
    for (let crashAt = 1; crashAt < 12; crashAt += 1) {
      const disk = diskWith('cluster.json.old', 'node-1.old', 'node-12.old', 'node-3.old.9', 'notes.old');
      let calls = 0;
      disk.interfere = () => ((calls += 1) === crashAt ? 'crash' : null);
      try {
        numberOldFolders(disk, 'data');
      } catch (error) {
        assert.instance(error, DiskCrash);
      }
      disk.interfere = null;
      disk.crash(survival);
      numberOldFolders(disk, 'data');
      assert.is(disk.list('data').join(' '), 'cluster.json.old.10 node-1.old.10 node-12.old.10 node-3.old.9 notes.old');
    }
  }
});

test('a start that finishes the interrupted tool of an earlier release deletes nothing', () => {
  const disk = diskWith('node-1', 'node-1.old');
  const file = newClusterFile(1, null);
  makeNewFolder(disk, 'data', { clusterId: file.clusterId, member: { id: 1, incarnation: 'new' } }, () => undefined);
  takeNewFolders(disk, 'data', file);
  assert.equal([disk.list('data/node-1.old'), disk.list('data/node-1.old.1')], [['from-node-1'], ['from-node-1.old']]);
});

test.run();
