/** The real `Disk`, which the simulator replaces: its system calls, and those of a log on it. */
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { lockFolder } from '../../../src/consensus/storage/folder-lock.ts';
import { createLogFiles, openLogFiles } from '../../../src/consensus/storage/log-files.ts';
import { countOpenFiles, createNodeDisk } from '../../../src/consensus/storage/node-disk.ts';
import { ClusterError } from '../../../src/base/errors/errors.ts';
import { eventually } from '../../support/deadline.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { recordFileCalls, withShortTransfers } from '../../support/storage/file-calls.ts';
import { entriesOf, identity, persistOf, run, snapshotAt } from './support/logs.ts';

const test = suite('the real disk');
const bytesOf = (...texts: string[]) => texts.map((text) => Buffer.from(text));
const hasCode = (code: string) => (error: unknown) => error instanceof ClusterError && error.code === code;

/** Writes twelve entries, which fill several segments. */
function writeLog(folder: string, durability: 'fsync' | 'os') {
  const options = { disk: createNodeDisk(), folder, identity, durability, segmentBytes: 512 };
  const { storage } = openLogFiles(options, snapshotAt(0, 0));
  for (let index = 1; index <= 12; index += 1) storage.persist(persistOf({ entries: [run(index, 1, 1, 100)] }));
  return { options, storage };
}

const createLog = (folder: string, durability: 'fsync' | 'os') =>
  createLogFiles({ disk: createNodeDisk(), folder, identity, durability, segmentBytes: 512 });

for (const maxBytes of [1, 3, 5]) {
  test(`writes and reads are whole, although each call moves only ${maxBytes} bytes`, () =>
    withDataDir((folder) =>
      withShortTransfers(maxBytes, () => {
        const file = createNodeDisk().open(join(folder, 'file'), 'create');
        file.write(bytesOf('0123456789'), 0);
        file.write(bytesOf('ab', '', 'cdefg', 'hijk'), 7);
        const read = [file.read(0, 18), file.read(5, 7), file.read(11, 100), file.read(50, 1)];
        assert.equal(
          [file.size(), ...read.map((bytes) => Buffer.from(bytes).toString())],
          [18, '0123456abcdefghijk', '56abcde', 'efghijk', ''],
        );
        file.close();
      }),
    ));
}

test('a log that was written in short pieces is read back', () =>
  withDataDir(async (folder) => {
    createLog(folder, 'fsync');
    const { options, storage } = await withShortTransfers(7, () => writeLog(folder, 'fsync'));
    storage.close();
    const reopened = openLogFiles(options, snapshotAt(0, 0));
    reopened.storage.close();
    assert.equal(entriesOf(reopened.stored).at(-1), [12, 1, '12@1 '.padEnd(100, '.')]);
  }));

test('each operation makes its system call, and only "create" empties a file', () =>
  withDataDir(async (folder) => {
    const syncs: number[] = [];
    const disk = createNodeDisk({ synced: (tookMs) => syncs.push(tookMs) });
    const openBefore = countOpenFiles();
    const first = join(folder, 'first');
    const second = join(folder, 'second');
    const sizeAfter = (mode: 'create' | 'write' | 'read'): number => {
      const file = disk.open(second, mode);
      const size = file.size();
      file.close();
      return size;
    };
    const calls = await recordFileCalls(folder, () => {
      const file = disk.open(first, 'create');
      file.write(bytesOf('abcdef'), 0);
      file.truncate(4);
      file.sync();
      file.close();
      disk.rename(first, second);
      disk.syncFolder(folder);
      assert.equal([sizeAfter('read'), sizeAfter('write'), sizeAfter('create')], [4, 4, 0]);
      disk.remove(second);
    });
    assert.equal(calls, [
      'write first',
      'truncate first',
      'sync first',
      'rename first second',
      'sync .',
      'remove second',
    ]);
    assert.equal([syncs.length, countOpenFiles(), disk.list(folder)], [1, openBefore, []]);
    assert.throws(() => disk.open(first, 'write'), hasCode('StorageFailed'));
  }));

test('a failed sync is an error', () =>
  withDataDir((folder) => {
    const file = createNodeDisk().open(join(folder, 'file'), 'create');
    const { fdatasyncSync } = fs;
    fs.fdatasyncSync = () => fdatasyncSync(2 ** 30);
    try {
      assert.throws(() => file.sync(), hasCode('StorageFailed'));
    } finally {
      fs.fdatasyncSync = fdatasyncSync;
      file.close();
    }
    return Promise.resolve();
  }));

for (const durability of ['fsync', 'os'] as const) {
  test(`with "${durability}", a segment is synced before the next one exists, and its name before it is used`, () =>
    withDataDir(async (folder) => {
      createLog(folder, durability);
      const calls = await recordFileCalls(folder, () => writeLog(folder, durability).storage.close());
      const renames = calls.filter((call) => call.startsWith('rename'));
      assert.ok(renames.length >= 3, calls.join());
      const unsynced = new Set<string>();
      for (const [position, call] of calls.entries()) {
        const [verb, name = ''] = call.split(' ');
        if (verb === 'write' && name.startsWith('log-')) unsynced.add(name);
        if (verb === 'sync') unsynced.delete(name);
        if (verb === 'rename') assert.equal([[...unsynced], calls[position + 1]], [[], 'sync .'], calls.join());
      }
      assert.is(unsynced.size, durability === 'fsync' ? 0 : 1);
    }));
}

test('a compaction syncs the folder after each segment that it removes', () =>
  withDataDir(async (folder) => {
    createLog(folder, 'os');
    const { storage } = writeLog(folder, 'os');
    const calls = await recordFileCalls(folder, () => storage.compact(12));
    storage.close();
    assert.equal(calls.slice(0, 4), ['remove log-00000001', 'sync .', 'remove log-00000002', 'sync .']);
  }));

test('once another process has the lock, every call but close() fails, and changes nothing', () =>
  withDataDir(async (folder) => {
    const lock = await lockFolder(folder);
    const disk = createNodeDisk({ lock });
    const path = join(folder, 'file');
    const file = disk.open(path, 'create');
    fs.writeFileSync(lock.path, '{}');
    lock.release();
    // The lock is checked four times a second.
    await eventually(() => !succeeds(() => disk.list(folder)), 'the lost lock');
    const calls = [
      () => file.write(bytesOf('late'), 0),
      () => file.truncate(9),
      () => file.sync(),
      () => disk.open(join(folder, 'new'), 'create'),
      () => disk.makeFolder(join(folder, 'new')),
      () => disk.rename(path, join(folder, 'new')),
      () => disk.remove(path),
    ];
    for (const call of calls) assert.throws(call, hasCode('DataDirInUse'));
    file.close();
    assert.equal([fs.readdirSync(folder), fs.statSync(path).size], [['file', 'lock'], 0]);
  }));

function succeeds(call: () => unknown): boolean {
  try {
    call();
    return true;
  } catch {
    return false;
  }
}

test.run();
