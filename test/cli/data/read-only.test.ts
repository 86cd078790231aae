/** Commands that only read, on a folder that cannot be written: a backup mounted read-only, or a full disk. */
import { spawnSync } from 'node:child_process';
import { chmodSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { registerBrokers, withCluster } from '../../support/clusters.ts';
import { mainFile } from '../../support/cli/command.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { KCAT } from '../../support/kafka/import-files.ts';

const test = suite('read-only folders');

/** Permissions do not bind root, so the test uses a read-only mount for it. */
const isRoot = process.getuid?.() === 0;
const canTest = !isRoot || spawnSync('unshare', ['--mount', 'true']).status === 0;
if (!canTest) console.log('skipped: read-only folders: unshare makes no mount namespace here (run as another user)');

function runReadOnly(dataDir: string, words: readonly string[]): ReturnType<typeof spawnSync> {
  const command = [process.execPath, mainFile, ...words];
  if (!isRoot) return spawnSync(process.execPath, command.slice(1), { encoding: 'utf8' });
  const script = 'mount --bind "$0" "$0" && mount -o remount,ro,bind "$0" && exec "$@"';
  return spawnSync('unshare', ['--mount', 'sh', '-c', script, dataDir, ...command], { encoding: 'utf8' });
}

/** Runs each command on the folder in its present state. */
function assertReadable(dataDir: string, writable: string): void {
  const node = join(dataDir, 'node-1');
  const snapshot = readdirSync(node).find((name) => name.startsWith('snapshot-')) ?? 'none';
  const reading: [string[], RegExp][] = [
    [['export', dataDir, '--format', 'kcat'], /"brokers":\[\{"id":1,/],
    [['import', dataDir, join(dataDir, 'kcat.json'), '--broker-offset', '1', '--dry-run'], /nothing was changed/],
    [['verify', '--data', dataDir], /no damage found/],
    [['snapshot', 'save', join(writable, 'backup'), '--data', dataDir], /holds the state/],
    [['log', 'dump', dataDir], /"kind":"configuration"|"kind":"write"/],
    [['snapshot', 'inspect', join(node, snapshot)], /^entries +up to \d+/m],
  ];
  for (const [words, expected] of reading) {
    const { status, stdout, stderr } = runReadOnly(dataDir, words);
    assert.equal([status, stderr], [0, ''], words.join(' '));
    assert.match(String(stdout), expected);
  }
  const { status, stderr } = runReadOnly(dataDir, ['up', '--check', '--data', dataDir]);
  assert.is(status, 1);
  assert.match(String(stderr), /StorageFailed: Could not lock .+ (read-only|permission)/);
}

const whereNothingCanBeWritten = (): Promise<void> =>
  withDataDir(async (dataDir) => {
    await withCluster('stored', { dataDir, nodes: 1 }, async (cluster) => {
      await registerBrokers(cluster.store(), 3);
      await cluster.node(1).takeSnapshot();
    });
    writeFileSync(join(dataDir, 'kcat.json'), KCAT);
    const folders = [dataDir, join(dataDir, 'node-1')];
    for (const folder of folders) chmodSync(folder, 0o555);
    try {
      await withDataDir((writable) => Promise.resolve().then(() => assertReadable(dataDir, writable)));
    } finally {
      for (const folder of folders) chmodSync(folder, 0o755);
    }
  });

const name = 'what only reads works, and what writes says why it cannot';
if (canTest) test(name, whereNothingCanBeWritten);
else test.skip(name, whereNothingCanBeWritten);

test.run();
