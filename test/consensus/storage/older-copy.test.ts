/**
 * A node's folder that was replaced by an older copy lacks data that the node acknowledged, so the node must not vote
 * with it.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError } from '../../../src/base/errors/errors.ts';
import { createLogFiles, openLogFiles } from '../../../src/consensus/storage/log-files.ts';
import type { FileDurability } from '../../../src/consensus/storage/storage.ts';
import { entriesOf, identity, persistOf, run, snapshotAt } from './support/logs.ts';
import { createMemoryDisk, type MemoryDisk } from './support/memory-disk.ts';

const test = suite('older copy');
const FOLDER = 'data/node-1';

function createNode(): MemoryDisk {
  const disk = createMemoryDisk();
  createLogFiles({ disk, folder: FOLDER, identity, durability: 'fsync' });
  return disk;
}

/** A life of the node in which it adds this many entries. Returns the index of the last one. */
function live(disk: MemoryDisk, entries: number, durability: FileDurability = 'fsync'): number {
  const { stored, storage } = openLogFiles({ disk, folder: FOLDER, identity, durability }, snapshotAt(0, 0));
  const last = entriesOf(stored).length;
  for (let index = last + 1; index <= last + entries; index += 1) {
    storage.persist(persistOf({ entries: [run(index, 1, 1)] }));
  }
  storage.close();
  return last + entries;
}

function filesOf(disk: MemoryDisk, prefix = `${FOLDER}/`): [string, Uint8Array][] {
  return [...disk.files].filter(([path]) => path.startsWith(prefix)).map(([path, bytes]) => [path, bytes.slice()]);
}

function putBack(disk: MemoryDisk, copy: readonly [string, Uint8Array][]): void {
  for (const [path] of filesOf(disk)) disk.files.delete(path);
  for (const [path, bytes] of copy) disk.files.set(path, bytes.slice());
}

/** The error of a refused start; null if the node starts. */
function refusal(disk: MemoryDisk): string | null {
  try {
    live(disk, 0);
    return null;
  } catch (error) {
    assert.instance(error, ClusterError);
    assert.is((error as ClusterError).code, 'CorruptLog');
    return (error as ClusterError).message;
  }
}

for (const durability of ['fsync', 'os'] as const) {
  test(`a copy that lacks entries is refused, and the error names the node's last index: ${durability}`, () => {
    const disk = createNode();
    live(disk, 3, durability);
    const copy = filesOf(disk);
    const last = live(disk, 50, durability);
    putBack(disk, copy);
    assert.match(refusal(disk) ?? '', `up to entry ${last}`);
    assert.match(refusal(disk) ?? '', 'older copy'); // a refused start changes nothing
  });

  test(`a copy taken while the node ran is refused too: ${durability}`, () => {
    const disk = createNode();
    const { storage } = openLogFiles({ disk, folder: FOLDER, identity, durability }, snapshotAt(0, 0));
    storage.persist(persistOf({ entries: [run(1, 1, 1)] }));
    const copy = filesOf(disk);
    storage.persist(persistOf({ entries: [run(2, 1, 1)] }));
    storage.close();
    putBack(disk, copy);
    assert.match(refusal(disk) ?? '', 'older copy');
  });
}

test('a copy that lacks a vote is refused like one that lacks entries', () => {
  const disk = createNode();
  live(disk, 3);
  const copy = filesOf(disk);
  const { storage } = openLogFiles({ disk, folder: FOLDER, identity, durability: 'fsync' }, snapshotAt(0, 0));
  storage.persist(persistOf({ term: 2, vote: identity.member }));
  storage.close();
  putBack(disk, copy);
  assert.match(refusal(disk) ?? '', 'older copy');
});

test('a copy that lacks nothing is accepted', () => {
  const disk = createNode();
  const last = live(disk, 3);
  const copy = filesOf(disk);
  assert.is(live(disk, 0), last);
  putBack(disk, copy);
  assert.is(refusal(disk), null);
});

test('a copy of the whole data folder starts, although the mark was copied later than the log', () => {
  const disk = createNode();
  live(disk, 3);
  const logs = filesOf(disk);
  live(disk, 5);
  putBack(disk, logs);
  Object.assign(disk, { folderId: () => 'another folder' });
  assert.is(live(disk, 0), 3);
});

test('in mode os the end of the machine may lose unsynced data, and the node starts without it', () => {
  const disk = createNode();
  live(disk, 3, 'os');
  const onDisk = filesOf(disk);
  const { storage } = openLogFiles({ disk, folder: FOLDER, identity, durability: 'os' }, snapshotAt(0, 0));
  storage.persist(persistOf({ entries: [run(4, 1, 1)] }));
  storage.close();
  putBack(disk, onDisk);
  Object.assign(disk, { bootId: 'the next one' });
  assert.is(live(disk, 0), 3);
});

test.run();
