/** A node that starts takes the newest snapshot of the other nodes. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { adoptNewestSnapshot } from '../../../src/consensus/storage/adopt-snapshot.ts';
import {
  createSnapshotWriter,
  newestSnapshot,
  readSnapshotContent,
} from '../../../src/consensus/storage/snapshot-files.ts';
import { identity, snapshotAt } from './support/logs.ts';
import { createMemoryDisk } from './support/memory-disk.ts';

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

test('only a diverged node adopts a snapshot at the index of its own', () => {
  const disk = createMemoryDisk();
  for (const folder of ['own', 'other']) {
    const writer = createSnapshotWriter(disk, folder, { identity, description: snapshotAt(7, 3) });
    writer.write(Buffer.from(folder));
    writer.finish();
  }
  const contents = [false, true].map((isDiverged) => {
    const own = { disk, folder: 'own', identity, isDiverged };
    adoptNewestSnapshot(own, [{ disk, folder: 'other' }], { voters: [], learners: [] });
    return String(Buffer.from(readSnapshotContent(disk, newestSnapshot(disk, 'own', identity)?.path ?? '')));
  });
  assert.equal(contents, ['own', 'other']);
});

test.run();
