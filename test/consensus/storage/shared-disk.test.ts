/** The disk in memory: it behaves like any other, reuses blocks, and its table is consistent at any moment. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createRandom, drawInteger } from '../../../src/base/random/random.ts';
import { createLogFiles, openLogFiles } from '../../../src/consensus/storage/log-files.ts';
import { clearSharedMemory, createSharedDisk, createSharedMemory } from '../../../src/consensus/storage/shared-disk.ts';
import { entriesOf, identity, persistOf, run, snapshotAt } from './support/logs.ts';

const test = suite('shared disk');
const BLOCK_BYTES = 256 * 1024;
const FOLDER = 'n/a-long-name-of-a-topic-with-its-partition';

test('writes of any length at any position are read as they were written, in another thread too', () => {
  const random = createRandom(1);
  const memory = createSharedMemory();
  const file = createSharedDisk(memory).open('n/a', 'create');
  let expected = Buffer.alloc(0);
  for (let round = 0; round < 200; round += 1) {
    const offset = drawInteger(random, 0, 3 * BLOCK_BYTES);
    const parts = [1, 2, 3].map((part) => new Uint8Array(drawInteger(random, 0, 90_000)).fill(round + part));
    file.write(parts, offset);
    const written = Buffer.concat(parts);
    const end = Math.max(expected.length, written.length === 0 ? 0 : offset + written.length, expected.length);
    const grown = Buffer.alloc(end);
    expected.copy(grown);
    written.copy(grown, offset);
    expected = grown;
    if (round % 20 > 0) continue;
    const size = drawInteger(random, 0, expected.length + 1000);
    file.truncate(size);
    const cut = Buffer.alloc(size);
    expected.copy(cut);
    expected = cut;
  }
  const other = createSharedDisk(memory).open('n/a', 'read');
  assert.is(other.size(), expected.length);
  assert.is(Buffer.compare(other.read(0, other.size()), expected), 0);
});

test('blocks are reused, filled with zeros, but not while a removed file is still being read', () => {
  const memory = createSharedMemory();
  const disk = createSharedDisk(memory);
  const write = (path: string, byte: number) => {
    const file = disk.open(path, 'create');
    file.write([new Uint8Array(4 * BLOCK_BYTES).fill(byte)], 0);
    file.close();
  };
  write('n/1', 1);
  const reading = disk.open('n/1', 'read');
  disk.remove('n/1');
  write('n/2', 2);
  assert.is(
    reading.read(0, 4 * BLOCK_BYTES).every((byte) => byte === 1),
    true,
  );
  reading.close();
  for (let round = 3; round < 50; round += 1) {
    write(`n/${round}`, round);
    disk.remove(`n/${round - 1}`);
  }
  const used = (memory.byteLength - createSharedMemory().byteLength) / BLOCK_BYTES;
  assert.ok(used <= 13, `${used} blocks`);
  const empty = disk.open('n/empty', 'create');
  empty.truncate(BLOCK_BYTES);
  assert.is(
    empty.read(0, BLOCK_BYTES).every((byte) => byte === 0),
    true,
  );
  clearSharedMemory(memory);
  assert.equal(createSharedDisk(memory).list('n'), []);
});

test('a disk takes thousands of files, and another thread follows each change', () => {
  const memory = createSharedMemory();
  const disk = createSharedDisk(memory);
  const reader = createSharedDisk(memory);
  const expected = new Set<string>();
  const random = createRandom(1);
  for (let number = 0; number < 3_000; number += 1) {
    const name = `log-${number}`;
    const file = disk.open(`${FOLDER}/${name}`, 'create');
    file.write([Buffer.from(name)], 0);
    file.close();
    expected.add(name);
    const [other = ''] = expected;
    if (number % 10 === 0) {
      disk.remove(`${FOLDER}/${other}`);
      expected.delete(other);
    }
    if (number % 5 === 1) {
      const moved = `moved-${number}`;
      disk.rename(`${FOLDER}/${name}`, `${FOLDER}/${moved}`);
      expected.delete(name);
      expected.add(moved);
    }
    if (drawInteger(random, 0, 100) > 0) continue;
    assert.equal(reader.list(FOLDER), [...expected].sort());
  }
  for (const each of [reader, createSharedDisk(memory)]) {
    for (const name of expected) {
      const file = each.open(`${FOLDER}/${name}`, 'read');
      assert.is(Buffer.from(file.read(0, 100)).toString().split('-')[1], name.split('-')[1]);
    }
  }
});

test('a folder lists only its direct entries', () => {
  const disk = createSharedDisk(createSharedMemory());
  for (const path of ['n/b', 'n/a/1', 'n/a/2', 'other']) disk.open(path, 'create').close();
  assert.equal(
    [disk.list('n'), disk.list('n/a')],
    [
      ['a', 'b'],
      ['1', '2'],
    ],
  );
});

test('a log continues in the next life, and its memory does not grow with compacted entries', () => {
  const memory = createSharedMemory();
  const options = () => ({ disk: createSharedDisk(memory), folder: 'n', identity, durability: 'memory' }) as const;
  createLogFiles(options());
  let last = 0;
  for (let instanceId = 1; instanceId <= 5; instanceId += 1) {
    const { stored, storage } = openLogFiles(options(), snapshotAt(Math.max(0, last - 2), last === 0 ? 0 : 1));
    assert.is(entriesOf(stored).at(-1)?.[0] ?? 0, last);
    for (let write = 0; write < 200; write += 1) {
      storage.persist(persistOf({ vote: identity.member, entries: [run(last + 1, 10, 1, 1000)] }));
      last += 10;
      storage.compact(last - 20);
    }
    // The thread is ended, so nothing is closed.
  }
  const used = memory.byteLength - createSharedMemory().byteLength;
  assert.ok(used < 4 * 1024 * 1024, `${used} bytes after ${last} entries of 1,000`);
});

test.run();
