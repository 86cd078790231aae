/** A node that starts takes the newest snapshot of the other nodes. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { adoptNewestSnapshot } from '../../../src/consensus/storage/adopt-snapshot.js';
import { createSnapshotWriter, newestSnapshot } from '../../../src/consensus/storage/snapshot-files.js';
import { identity, snapshotAt } from './support/logs.js';
import { createMemoryDisk } from './support/memory-disk.js';

const test = suite('adopting a snapshot');

test('the newest snapshot is adopted, whichever node has it', () => {
  for (const indexes of [
    [7, 9],
    [9, 7],
  ]) {
    const disk = createMemoryDisk();
    const others = indexes.map((index) => {
      const folder = `with-${index}`;
      const writer = createSnapshotWriter(disk, folder, { identity, description: snapshotAt(index, 3) });
      writer.write(Uint8Array.of(index));
      writer.finish();
      return { disk, folder };
    });
    const adopted = adoptNewestSnapshot({ disk, folder: 'own', identity }, others, { voters: [], learners: [] });
    assert.equal(adopted?.bytes, Uint8Array.of(9));
    assert.is(newestSnapshot(disk, 'own', identity)?.description.index, 9);
  }
});

test.run();
