/** Folders with locks for tests: left by owners of all kinds, taken, and refused. */
import fs, { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, type Test } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError } from '../../../../src/base/errors/errors.ts';
import { lockFolder } from '../../../../src/consensus/storage/folder-lock.ts';

export const onLinux = fs.existsSync('/proc/self/stat');

/** Each test gets an empty folder. */
export function lockSuite(name: string): Test<{ folder: string }> {
  const test = suite<{ folder: string }>(name);
  test.before.each((context) => {
    context.folder = mkdtempSync(join(tmpdir(), 'conclave-lock-'));
  });
  test.after.each(({ folder }) => {
    rmSync(folder, { recursive: true, force: true });
  });
  return test;
}

export async function refusalOf(locking: Promise<unknown>): Promise<ClusterError> {
  const error: unknown = await locking.then(
    () => null,
    (thrown: unknown) => thrown,
  );
  assert.instance(error, ClusterError);
  return error as ClusterError;
}

export async function assertInUse(folder: string): Promise<void> {
  assert.is((await refusalOf(lockFolder(folder))).code, 'DataDirInUse');
}

/** Takes the lock of a dead owner without observing it first. */
export async function assertFreeAtOnce(folder: string): Promise<void> {
  (await lockFolder(folder, () => assert.unreachable('the owner was watched'))).release();
  assert.equal(readdirSync(folder), []);
}

export type Owner = Record<string, unknown>;

export function ownerIn(folder: string): Owner {
  return JSON.parse(readFileSync(join(folder, 'lock'), 'utf8')) as Owner;
}

/** Leaves a lock like that of this process, with some values changed. */
export async function leaveLock(folder: string, change: Owner): Promise<void> {
  const lock = await lockFolder(folder);
  const owner = ownerIn(folder);
  lock.release();
  writeFileSync(join(folder, 'lock'), JSON.stringify({ ...owner, file: null, token: 'left', ...change }));
}

/** Leaves a lock in the format of earlier releases, for a process like this one. */
export async function leaveOldLock(folder: string, change: Owner): Promise<void> {
  const lock = await lockFolder(folder);
  const { startTime: processStartTime, boot: bootId } = ownerIn(folder);
  lock.release();
  const owner = { pid: process.pid, processStartTime, bootId, token: 'old', ...change };
  writeFileSync(join(folder, 'lock'), `${JSON.stringify(owner)}\n`);
}
