/** What a backup does to its target, and to the disk around it. */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { RESERVED_BYTES } from '../../src/consensus/storage/log-reserve.ts';
import { backUp } from '../../src/offline/back-up.ts';
import { replaceFile } from '../../src/offline/replace-file.ts';
import { writeBackup } from '../../src/offline/write-backup.ts';
import { ownIdentity } from '../../src/base/platform/process-lookup.ts';
import { onWindows } from '../../src/base/platform/system.ts';
import { registerBrokers, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('the target of a backup');

function save(file: string, text = 'new'): Promise<null> {
  return replaceFile(file, (folder) => {
    const path = join(folder, 'snapshot');
    fs.writeFileSync(path, text);
    fs.chmodSync(path, 0o644);
    return Promise.resolve({ path, report: null });
  });
}

async function refusesWithoutRoom(write: () => Promise<unknown>): Promise<void> {
  const { statfsSync } = fs;
  Object.assign(fs, { statfsSync: () => ({ bsize: 1, blocks: 2 ** 30, bavail: RESERVED_BYTES + 10 }) });
  try {
    await rejects(write(), { code: 'StorageFailed', message: /4 MiB must stay free/ });
  } finally {
    Object.assign(fs, { statfsSync });
  }
}

// Wine creates no symbolic links.
if (!onWindows)
  test('links stay, and the file at their end is created or replaced', () =>
    withDataDir(async (folder) => {
      fs.mkdirSync(`${folder}/disk/daily`, { recursive: true });
      const links = { daily: 'disk/daily', 'daily/latest': '../backup', first: 'daily/latest', loop: 'loop' };
      for (const [name, target] of Object.entries(links)) fs.symlinkSync(target, join(folder, name));
      for (const text of ['created', 'replaced']) {
        await save(`${folder}/first`, text);
        assert.is(fs.readFileSync(`${folder}/disk/backup`, 'utf8'), text);
      }
      await rejects(save(`${folder}/loop`), { code: 'StorageFailed' });
      await rejects(save(`${folder}/daily`), { code: 'InvalidArgument' });
      for (const [name, target] of Object.entries(links)) assert.is(fs.readlinkSync(join(folder, name)), target);
    }));

// Windows has no modes for the group and for others.
if (!onWindows)
  test('the new file allows nothing that the replaced one forbade', () =>
    withDataDir(async (folder) => {
      const file = join(folder, 'backup');
      await save(file);
      for (const [before, after] of [
        [0o600, 0o600],
        [0o666, 0o600],
        [0o400, 0o400],
      ] as const) {
        fs.chmodSync(file, before);
        await save(file);
        assert.is(fs.statSync(file).mode & 0o777, after);
      }
    }));

test('the name "-" is a file, with a warning', () =>
  withDataDir(async (folder) => {
    const before = process.cwd();
    process.chdir(folder);
    const warnings = await warningsOf(() => save('-')).finally(() => process.chdir(before));
    assert.match(warnings.join(), 'cannot go to stdout');
    assert.equal(fs.readdirSync(folder), ['-']);
  }));

test('it removes the temporary folder of an ended process, and no other', () =>
  withDataDir(async (folder) => {
    await rejects(
      replaceFile(`${folder}/backup`, (own) => {
        fs.cpSync(own, `${folder}/unfinished-snapshot-running`, { recursive: true });
        throw new Error('interrupted');
      }),
    );
    const owner = JSON.parse(fs.readFileSync(`${folder}/unfinished-snapshot-running/owner.json`, 'utf8')) as object;
    for (const [name, change] of Object.entries({ ended: {}, remote: { boot: `not ${ownIdentity().boot}` } })) {
      fs.mkdirSync(`${folder}/unfinished-snapshot-${name}`);
      fs.writeFileSync(
        `${folder}/unfinished-snapshot-${name}/owner.json`,
        JSON.stringify({ ...owner, pid: 2 ** 30, ...change }),
      );
    }
    await save(`${folder}/backup`);
    assert.equal(fs.readdirSync(folder), ['backup', 'unfinished-snapshot-remote', 'unfinished-snapshot-running']);
  }));

test('every kind of backup leaves the logs their room', () =>
  withDataDir(async (folder) => {
    const dataDir = join(folder, 'data');
    const file = join(folder, 'backup');
    await save(file, 'earlier');
    await withCluster('room', { nodes: 1, dataDir, proposalTimeoutMs: 60_000 }, async (cluster) => {
      await refusesWithoutRoom(() => cluster.saveSnapshot(file));
    });
    await refusesWithoutRoom(() => replaceFile(file, (own) => writeBackup(dataDir, own, {})));
    assert.equal([fs.readdirSync(folder), fs.readFileSync(file, 'utf8')], [['backup', 'data'], 'earlier']);
  }));

test('the progress of a backup runs from the start of the log to its last index', () =>
  withDataDir(async (folder) => {
    const dataDir = join(folder, 'data');
    await withCluster('progress', { nodes: 1, dataDir }, (cluster) => registerBrokers(cluster.store(), 1));
    const steps: number[][] = [];
    const options = { signal: new AbortController().signal, onProgress: (...step: number[]) => steps.push(step) };
    const { index } = await backUp({ dataDir, stateMachine: null }, join(folder, 'backup'), options);
    assert.equal(steps[0], [0, index]);
    assert.equal(steps.at(-1), [index, index]);
  }));

if (!onWindows)
  test('the backup of a stopped folder is private, even if that folder is not', () =>
    withDataDir(async (folder) => {
      const dataDir = join(folder, 'data');
      await withCluster('mode', { nodes: 1, dataDir }, (cluster) => cluster.node(1).takeSnapshot());
      const options = { signal: new AbortController().signal, onProgress: () => undefined };
      fs.chmodSync(dataDir, 0o755);
      await backUp({ dataDir, stateMachine: null }, join(folder, 'backup'), options);
      assert.is(fs.statSync(join(folder, 'backup')).mode & 0o777, 0o600);
    }));

test.run();
