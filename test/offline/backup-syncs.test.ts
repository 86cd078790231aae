/** Every kind of backup is synced before it gets its name, and its folder afterwards. */
import fs from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inspectSnapshot } from '../../src/index.ts';
import { receiveSnapshot } from '../../src/offline/receive-snapshot.ts';
import { replaceFile } from '../../src/offline/replace-file.ts';
import { writeBackup } from '../../src/offline/write-backup.ts';
import { registerBrokers, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { recordFileCalls, withShortTransfers } from '../support/storage/file-calls.ts';

const test = suite('the syncs of a backup');

async function assertSynced(folder: string, save: (file: string) => Promise<unknown>): Promise<void> {
  const file = join(folder, 'backup');
  const calls = await recordFileCalls(folder, () => save(file));
  const renameAt = calls.findLastIndex((call) => /^rename .* backup$/.test(call));
  const [, written] = calls[renameAt]?.split(' ') ?? [];
  // The file may have had another name when it was synced.
  const earlier = calls.find((call) => call.startsWith('rename') && call.endsWith(` ${written}`))?.split(' ')[1];
  const lastUse = calls
    .slice(0, renameAt)
    .findLast((call) => /^(write|sync) /.test(call) && [written, earlier].includes(call.split(' ')[1]));
  assert.equal([lastUse?.split(' ')[0], calls[renameAt + 1]], ['sync', 'sync .'], calls.join('\n'));
  assert.equal(Object.keys((await inspectSnapshot(file)).state?.brokers ?? {}), ['1', '2']);
}

test('of a running cluster, a stopped folder, a replay with short writes, and a download', () =>
  withDataDir(async (root) => {
    const dataDir = join(root, 'data');
    const folder = join(root, 'backups');
    fs.mkdirSync(folder);
    await withCluster('syncs', { nodes: 1, dataDir }, async (cluster) => {
      await registerBrokers(cluster.store(), 2);
      await cluster.node(1).takeSnapshot();
      await assertSynced(folder, (file) => cluster.saveSnapshot(file));
    });
    const replay = (file: string) => replaceFile(file, (own) => writeBackup(dataDir, own, {}));
    await assertSynced(folder, replay);
    await withShortTransfers(11, () => replay(join(folder, 'backup')));
    const bytes = fs.readFileSync(join(folder, 'backup'));
    await assertSynced(folder, (file) => receiveSnapshot(file, Readable.from([bytes])));
  }));

test.run();
