/**
 * Lock files of owners that cannot be looked up, of earlier releases, in copies and after a crash, and on failing
 * disks.
 */
import fs, { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { ClusterError } from '../../../src/base/errors/errors.ts';
import { lockFolder, readUnused } from '../../../src/consensus/storage/folder-lock.ts';
import { eventually } from '../../support/deadline.ts';
import {
  assertFreeAtOnce,
  assertInUse,
  leaveLock,
  leaveOldLock,
  lockSuite,
  onLinux,
  ownerIn,
  refusalOf,
} from './support/locks.ts';

const test = lockSuite('lock file');

test('the lock of an owner that cannot be looked up is free once it is no longer renewed', async ({ folder }) => {
  const here = await lockFolder(join(folder, 'original'));
  cpSync(join(folder, 'original'), join(folder, 'copy of a live folder'), { recursive: true });
  await leaveLock(join(folder, 'another boot'), { boot: 'another boot' });
  await leaveLock(join(folder, 'another container'), { pidNamespace: 'another' });
  await leaveOldLock(join(folder, 'an earlier release, another boot'), { bootId: 'another boot' });
  await leaveOldLock(join(folder, 'an earlier release, killed'), { processStartTime: '1' });
  const broken = { empty: '', 'half written': '{"beat":"00', 'zeros after a power failure': '\0'.repeat(64) };
  for (const [name, text] of Object.entries(broken)) {
    mkdirSync(join(folder, name));
    writeFileSync(join(folder, name, 'lock'), text);
  }
  mkdirSync(join(folder, 'killed while it took its turn'));
  writeFileSync(join(folder, 'killed while it took its turn', 'lock.turn'), '');
  const others = readdirSync(folder).filter((name) => name !== 'original');
  assert.is(others.length, 9);
  const locks = await Promise.all(others.map((name) => lockFolder(join(folder, name))));
  for (const [position, lock] of locks.entries()) {
    lock.release();
    assert.equal(readdirSync(join(folder, must(others[position], 'a name'))), []);
  }
  await assertInUse(join(folder, 'original'));
  here.release();
});

test('an owner that cannot be looked up keeps the folder as long as it renews the lock', async ({ folder }) => {
  const lock = await lockFolder(folder);
  const boot = String(ownerIn(folder)['boot']);
  const text = readFileSync(join(folder, 'lock'), 'utf8').replace(boot, '?'.repeat(boot.length));
  // Written in place, as a renewal is.
  writeFileSync(join(folder, 'lock'), text, { flag: 'r+' });
  const { code, message } = await refusalOf(lockFolder(folder));
  assert.is(code, 'DataDirInUse');
  assert.match(message, /in use by process \d+ of another container or machine/);
  lock.release();
});

test('a lock that names no owner keeps others out while the folder is written', async ({ folder }) => {
  if (!onLinux) return;
  await leaveOldLock(folder, {});
  mkdirSync(join(folder, 'node-1'));
  writeFileSync(join(folder, 'node-1', 'log-00000001'), '');
  const refusal = refusalOf(lockFolder(folder));
  let refused = false;
  void refusal.then(() => (refused = true));
  await eventually(() => {
    fs.utimesSync(join(folder, 'node-1', 'log-00000001'), new Date(), new Date());
    return refused;
  }, 'the other one is refused');
  assert.is((await refusal).code, 'DataDirInUse');
});

test('a disk without hard links is supported', async ({ folder }) => {
  const { linkSync } = fs;
  const unsupported: typeof linkSync = () => {
    throw Object.assign(new Error('no links here'), { code: 'EPERM' });
  };
  Object.assign(fs, { linkSync: unsupported });
  try {
    await assertFreeAtOnce(folder);
  } finally {
    Object.assign(fs, { linkSync });
  }
});

test('a disk that fails at any step leaves the folder unchanged and free', async ({ folder }) => {
  const reasons = { ENOSPC: 'full', EROFS: 'read-only', EACCES: 'permission', EPERM: 'permission', ENOTSUP: 'ENOTSUP' };
  const steps = ['openSync', 'writeFileSync', 'fsyncSync', 'renameSync'] as const;
  for (const step of steps) {
    for (const [code, reason] of Object.entries(reasons)) {
      const real = fs[step];
      const failing = (): never => {
        throw Object.assign(new Error(code), { code });
      };
      Object.assign(fs, { [step]: failing });
      const error = await refusalOf(lockFolder(folder)).finally(() => Object.assign(fs, { [step]: real }));
      assert.is(error.code, 'StorageFailed');
      assert.match(error.message, reason);
      assert.equal(readdirSync(folder), [], `${step} ${code}`);
    }
  }
  await assertFreeAtOnce(folder);
});

test('a reader rejects when a cluster writes meanwhile, and leaves no trace', async ({ folder }) => {
  assert.is(await readUnused(folder, () => readdirSync(folder).length), 0);
  const lock = await lockFolder(folder);
  assert.is((await refusalOf(readUnused(folder, () => 1))).code, 'DataDirInUse');
  lock.release();
  const broken = (): never => {
    mkdirSync(join(folder, 'node-1'));
    writeFileSync(join(folder, 'node-1', 'log-00000001'), '');
    throw new ClusterError('CorruptLog', 'half of it is old');
  };
  assert.is((await refusalOf(readUnused(folder, broken))).code, 'DataDirInUse');
});

test('an unusable folder is StorageFailed', async ({ folder }) => {
  writeFileSync(join(folder, 'file'), '');
  for (const path of [join(folder, 'file'), join(folder, 'file', 'below')]) {
    const { code, message } = await refusalOf(lockFolder(path));
    assert.is(code, 'StorageFailed');
    assert.match(message, /not a folder/);
  }
});

test.run();
