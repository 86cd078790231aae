/**
 * A folder has one owner. A live process keeps others out, and a dead one does not, even if its process id is in use
 * again.
 */
import { spawn } from 'node:child_process';
import fs, { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import * as assert from 'uvu/assert';
import { lockFolder, type FolderLock } from '../../../src/consensus/storage/folder-lock.ts';
import { createNodeDisk } from '../../../src/consensus/storage/node-disk.ts';
import { eventually, withDeadline } from '../../support/deadline.ts';
import { assertFreeAtOnce, assertInUse, leaveLock, lockSuite, onLinux, ownerIn } from './support/locks.ts';

const RACERS = 6;

const test = lockSuite('folder lock');

interface Ended {
  readonly output: string;
  readonly pid: number;
}

/**
 * Locks the folder in a separate process, which reports the result. `end` kills the process without releasing the lock.
 */
function lockElsewhere(folder: string): { said: Promise<string>; end(): Promise<Ended> } {
  const script = `
    import { lockFolder } from ${JSON.stringify(new URL('../../../src/consensus/storage/folder-lock.ts', import.meta.url).href)};
    try {
      await lockFolder(${JSON.stringify(folder)});
      process.stdout.write('locked');
    } catch (error) {
      process.stdout.write(error.code);
    }
    process.stdin.resume().on('end', () => process.kill(process.pid, 'SIGKILL'));`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  let output = '';
  const said = new Promise<string>((resolve) => {
    child.stdout.on('data', (chunk: Buffer) => {
      output += chunk.toString();
      resolve(output);
    });
    child.on('close', () => {
      resolve(output);
    });
  });
  const ended = new Promise<Ended>((resolve) => {
    child.on('close', () => {
      resolve({ output, pid: child.pid ?? 0 });
    });
  });
  return {
    said,
    end() {
      child.stdin.end();
      return ended;
    },
  };
}

test('a second owner in the same process is refused until the first releases the lock, which leaves no files', async ({
  folder,
}) => {
  const path = join(folder, 'new', 'folder');
  const lock = await lockFolder(path);
  assert.equal(readdirSync(path), ['lock']);
  await assertInUse(path);
  assert.equal(readdirSync(path), ['lock']);
  lock.release();
  assert.equal(readdirSync(path), []);
  await assertFreeAtOnce(path);
});

test('releasing a lock twice does not affect the next owner', async ({ folder }) => {
  const first = await lockFolder(folder);
  first.release();
  const second = await lockFolder(folder);
  first.release();
  await assertInUse(folder);
  second.release();
});

test('a live process keeps others out, and the lock of a killed one does not', async ({ folder }) => {
  const holder = lockElsewhere(folder);
  assert.is(await holder.said, 'locked');
  await assertInUse(folder);
  const { pid } = await holder.end();
  assert.is(ownerIn(folder)['process'], pid, 'it was left behind');
  await assertFreeAtOnce(folder);
});

test('another process with the same id does not keep others out', async ({ folder }) => {
  if (!onLinux) return;
  await leaveLock(folder, { startTime: '1' });
  await assertFreeAtOnce(folder);
  await leaveLock(folder, {});
  await assertInUse(folder);
});

test('a process that has ended does not keep others out, even if its parent never reads its exit code', async ({
  folder,
}) => {
  if (!onLinux) return;
  // The shell replaces itself by a program that never waits for its child. The child must end after that, since a shell
  // may wait for it.
  const parent = spawn('sh', ['-c', 'sleep 60 & echo $!; exec sleep 60'], { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const pid = await new Promise<number>((resolve) => {
      parent.stdout.once('data', (chunk: Buffer) => {
        resolve(Number(chunk.toString()));
      });
    });
    const stateOf = (): string[] =>
      readFileSync(`/proc/${pid}/stat`, 'utf8')
        .replace(/^.*\) /, '')
        .split(' ');
    const programOf = (id: number | undefined): string => readFileSync(`/proc/${id}/comm`, 'utf8').trim();
    await eventually(() => programOf(parent.pid) === 'sleep', 'the shell has become another program');
    process.kill(pid, 'SIGKILL');
    await eventually(() => stateOf()[0] === 'Z', 'the child has ended');
    await leaveLock(folder, { process: pid, startTime: stateOf()[19] });
    await assertFreeAtOnce(folder);
  } finally {
    parent.kill('SIGKILL');
  }
});

test('if many processes find a dead lock at once, one of them gets it', async ({ folder }) => {
  if (!onLinux) return;
  for (const change of [{ startTime: '1' }, { boot: 'another boot' }]) {
    await leaveLock(folder, change);
    const racers = Array.from({ length: RACERS }, () => lockElsewhere(folder));
    const said = await Promise.all(racers.map((racer) => racer.said));
    await Promise.all(racers.map((racer) => racer.end()));
    assert.equal(said.sort(), [...Array.from({ length: RACERS - 1 }, () => 'DataDirInUse'), 'locked']);
    assert.equal(readdirSync(folder), ['lock']);
  }
});

test('an owner whose folder was taken over notices it, stops writing, and leaves the lock alone', async ({
  folder,
}) => {
  const first = await lockFolder(folder);
  const disk = createNodeDisk({ lock: first });
  const file = disk.open(join(folder, 'file'), 'create');
  // As if this process had been suspended for so long that another one considered it dead and took its lock.
  rmSync(join(folder, 'lock'));
  const second = await lockFolder(folder);
  const error = await withDeadline('the loss is noticed', 60_000, first.lost);
  assert.is(error.code, 'DataDirInUse');
  assert.match(error.message, /no longer owns .+ process \d+ has taken it over/);
  assert.not.ok(error.retryable);
  assert.throws(() => {
    file.write([new Uint8Array([1])], 0);
  }, /no longer owns/);
  file.close();
  assert.is(readFileSync(join(folder, 'file')).length, 0);
  first.release();
  await assertInUse(folder);
  second.release();
});

test('the lock is still renewed under the fake timers of a test framework', async ({ folder }) => {
  const realDate = Date;
  mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'Date'] });
  let lock: FolderLock | null = null;
  try {
    assert.is.not(Date, realDate);
    lock = await lockFolder(folder);
    const { beat } = ownerIn(folder);
    while (ownerIn(folder)['beat'] === beat) await new Promise((resolve) => setImmediate(resolve));
  } finally {
    mock.timers.reset();
    lock?.release();
  }
});

test('a lock that the disk did not let go keeps nobody out once the disk works', async ({ folder }) => {
  const releaseOnReadOnlyDisk = (lock: FolderLock): void => {
    const refusals = (['rmSync', 'unlinkSync'] as const).map((name) =>
      mock.method(fs, name, () => assert.unreachable('EROFS')),
    );
    lock.release();
    for (const refusal of refusals) refusal.mock.restore();
  };
  releaseOnReadOnlyDisk(await lockFolder(folder));
  releaseOnReadOnlyDisk(await lockFolder(folder));
  await eventually(() => readdirSync(folder).length === 0, 'the lock to go');
});

test.run();
