/** Snapshots in files: each is complete or missing, and can be read in parts, each of which is verified. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { ClusterError } from '../../../src/base/errors/errors.ts';
import { openFileSnapshots } from '../../../src/consensus/storage/file-snapshots.ts';
import { createLogFiles } from '../../../src/consensus/storage/log-files.ts';
import { openStorage } from '../../../src/consensus/storage/open-storage.ts';
import {
  createSnapshotWriter,
  newestSnapshot,
  openSnapshotFile,
  readSnapshotContent,
  snapshotPath,
} from '../../../src/consensus/storage/snapshot-files.ts';
import { createVolatileSnapshots } from '../../../src/consensus/storage/volatile-snapshots.ts';
import type { NewSnapshot, SnapshotStore } from '../../../src/consensus/storage/snapshot-store.ts';
import { identity, snapshotAt } from './support/logs.ts';
import { createMemoryDisk, type MemoryDisk } from './support/memory-disk.ts';

const test = suite('snapshot files');
const to = { id: 2, incarnation: 'incarnation-2' };

function bytes(length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, position) => (position * 31 + (position >> 8)) & 0xff);
}

function write(disk: MemoryDisk, index: number, content: Uint8Array, sliceBytes = 10_000): string {
  const description = snapshotAt(index, 3);
  const writer = createSnapshotWriter(disk, 'n', { identity, description });
  for (let start = 0; start < content.length; start += sliceBytes) {
    writer.write(content.subarray(start, start + sliceBytes));
  }
  writer.finish();
  return snapshotPath('n', description);
}

function refusal(act: () => unknown): ClusterError {
  try {
    act();
  } catch (error) {
    if (error instanceof ClusterError && error.code === 'CorruptLog') return error;
    throw error;
  }
  throw new Error('nothing was refused');
}

test('written content is read back at any length, at once and in parts', () => {
  for (const length of [0, 1, 65_519, 65_520, 65_521, 200_000]) {
    const disk = createMemoryDisk();
    const content = bytes(length);
    const path = write(disk, 7, content);
    assert.equal(readSnapshotContent(disk, path), content);
    const file = openSnapshotFile(disk, path);
    assert.equal(file.header, { identity, description: snapshotAt(7, 3) });
    for (const [offset, count] of [
      [0, 1],
      [65_519, 3],
      [length - 1, 100],
      [length, 10],
    ] as const) {
      if (offset >= 0) assert.equal(file.read(offset, count), content.slice(offset, offset + count));
    }
    file.close();
  }
});

test('the newest snapshot is found, and finishing it removes the one before', () => {
  const disk = createMemoryDisk();
  assert.is(newestSnapshot(disk, 'n', identity), null);
  write(disk, 9, bytes(10));
  const path = write(disk, 10, bytes(20));
  assert.equal(newestSnapshot(disk, 'n', identity), { path, identity, description: snapshotAt(10, 3) });
  assert.equal(disk.list('n'), [path.slice(2)]);
});

test('an unfinished snapshot does not count', () => {
  const disk = createMemoryDisk();
  const path = write(disk, 9, bytes(10));
  const writer = createSnapshotWriter(disk, 'n', { identity, description: snapshotAt(12, 3) });
  writer.write(bytes(100_000));
  assert.is(must(newestSnapshot(disk, 'n', identity), 'the one before').path, path);
  writer.abandon();
  assert.equal(disk.list('n'), [path.slice(2)]);
});

test('a snapshot gets its name only once it is synced, and an older one is deleted only after that', () => {
  const order: string[] = [];
  const disk = createMemoryDisk((call) => {
    order.push(call);
    return false;
  });
  write(disk, 9, bytes(10));
  order.length = 0;
  write(disk, 10, bytes(10));
  assert.equal(order.slice(-4), ['sync', 'rename', 'syncFolder', 'remove']);
});

test('each damaged byte and each shortened length is refused with file and offset', () => {
  const disk = createMemoryDisk();
  const path = write(disk, 9, bytes(70_000));
  const whole = must(disk.files.get(path), path);
  const read = () => readSnapshotContent(disk, path);
  for (let offset = 0; offset < whole.length; offset += offset < 4096 ? 97 : 997) {
    const damaged = whole.slice();
    damaged[offset] = must(damaged[offset], 'byte') ^ 1;
    disk.files.set(path, damaged);
    const { details } = refusal(read);
    assert.is(details['file'], path);
    assert.ok(Number(details['offset']) <= offset, `offset ${String(details['offset'])} for ${offset}`);
    disk.files.set(path, whole.slice(0, offset));
    refusal(read);
  }
  disk.files.set(path, Uint8Array.from([...whole, 0]));
  refusal(read);
});

test('a node whose snapshot is damaged anywhere does not open its log, and so cannot vote', () => {
  const disk = createMemoryDisk();
  const files = { folder: 'n', identity, durability: 'fsync' } as const;
  const path = write(disk, 9, bytes(200_000));
  createLogFiles({ disk, ...files }, { term: 3, vote: null, base: snapshotAt(9, 3), entries: [] });
  const open = () => openStorage({ log: disk, snapshots: disk }, files, { voters: [], learners: [] });
  open().storage.close();
  for (const offset of [100, 5000, 90_000, 150_000, 200_000]) {
    const damaged = must(disk.files.get(path), path);
    damaged[offset] = must(damaged[offset], 'byte') ^ 1;
    assert.is(refusal(open).details['file'], path);
    damaged[offset] = must(damaged[offset], 'byte') ^ 1;
  }
});

test("another cluster's or incarnation's snapshot is refused", () => {
  const disk = createMemoryDisk();
  write(disk, 9, bytes(10));
  const other = { ...identity, member: { id: 1, incarnation: 'incarnation-9' } };
  assert.ok(refusal(() => newestSnapshot(disk, 'n', other)).message.includes('incarnation-1'));
  assert.ok(newestSnapshot(disk, 'n', null));
});

function newSnapshot(index: number, content: Uint8Array, made: { slices: number } = { slices: 0 }): NewSnapshot {
  return {
    description: snapshotAt(index, 3),
    *serialize() {
      for (let start = 0; start < content.length; start += 1000) {
        made.slices += 1;
        yield content.subarray(start, start + 1000);
      }
    },
  };
}

/** Returns the number of steps. */
function keep(store: SnapshotStore, snapshot: NewSnapshot): number {
  return [...store.keep(snapshot)].length;
}

function transfer(store: SnapshotStore, index: number, length: number): Uint8Array {
  const parts: Uint8Array[] = [];
  for (let offset = 0; ;) {
    const part = store.read({ to, index, offset, length });
    assert.equal([part.index, part.offset], [index, offset]);
    parts.push(part.bytes);
    offset += part.bytes.length;
    if (part.done) return Buffer.concat(parts);
  }
}

const shelves: Readonly<Record<string, () => SnapshotStore>> = {
  'in memory': () => createVolatileSnapshots(newSnapshot(0, bytes(0))),
  'in files': () => openFileSnapshots(createMemoryDisk(), 'n', identity).store,
};

for (const [name, create] of Object.entries(shelves)) {
  test(`a snapshot ${name} is sent in parts of any length, and the last one is marked`, () => {
    const store = create();
    const content = bytes(70_000);
    assert.is(keep(store, newSnapshot(5, content)) > 0, name === 'in files');
    assert.is(store.index, 5);
    for (const length of [999, 35_000, 70_000, 70_001]) {
      assert.ok(Buffer.from(content).equals(transfer(store, 5, length)), `parts of ${length}`);
    }
    store.close();
  });

  test(`a snapshot ${name} continues to be sent when there is a newer one, which the next transfer sends`, () => {
    const store = create();
    const content = bytes(5000);
    keep(store, newSnapshot(5, content));
    const first = store.read({ to, index: 5, offset: 0, length: 2000 });
    keep(store, newSnapshot(6, bytes(100)));
    const second = store.read({ to, index: 5, offset: 2000, length: 4000 });
    assert.equal(Buffer.concat([first.bytes, second.bytes]), Buffer.from(content));
    assert.ok(second.done);
    const later = store.read({ to, index: 4, offset: 300, length: 4000 });
    assert.equal([later.index, later.offset, later.bytes.length, later.done], [6, 0, 100, true]);
    store.close();
  });
}

test('abandoning a snapshot leaves the previous one', () => {
  const disk = createMemoryDisk();
  const { store } = openFileSnapshots(disk, 'n', identity);
  keep(store, newSnapshot(5, bytes(3000)));
  const keeping = store.keep(newSnapshot(6, bytes(3000)));
  keeping.next();
  keeping.next();
  keeping.return();
  assert.is(store.index, 5);
  assert.is(disk.list('n').length, 1);
  assert.equal(must(openFileSnapshots(disk, 'n', identity).newest, 'newest').content, bytes(3000));
});

test('a snapshot that is still being sent is deleted only once, since Windows may list it until it is closed', () => {
  const disk = createMemoryDisk();
  const removed: string[] = [];
  disk.makeFolder('n');
  disk.remove = (path) => void removed.push(path);
  const { store } = openFileSnapshots(disk, 'n', identity);
  keep(store, newSnapshot(5, bytes(3000)));
  store.read({ to, index: 5, offset: 0, length: 1000 });
  keep(store, newSnapshot(6, bytes(100)));
  keep(store, newSnapshot(7, bytes(100)));
  assert.equal(
    removed.map((path) => /snapshot-0*(\d)/.exec(path)?.[1]),
    ['5', '6'],
  );
});

test('in memory, only requested snapshots are made', () => {
  const store = createVolatileSnapshots(newSnapshot(0, bytes(0)));
  const made = { slices: 0 };
  keep(store, newSnapshot(5, bytes(50_000), made));
  assert.is(made.slices, 0);
  store.read({ to, index: 5, offset: 0, length: 2500 });
  assert.is(made.slices, 3);
});

test('in memory, a transfer that has stalled lets go of its captured state, and can still go on', () => {
  const store = createVolatileSnapshots(newSnapshot(0, bytes(0)));
  const made = { slices: 0 };
  keep(store, newSnapshot(5, bytes(50_000), made));
  store.read({ to, index: 5, offset: 0, length: 2500 });
  for (const index of [6, 7]) keep(store, newSnapshot(index, bytes(100)));
  assert.is(made.slices, 50);
  const { index, done } = store.read({ to, index: 5, offset: 2500, length: 50_000 });
  assert.equal([index, done], [5, true]);
});

test.run();
