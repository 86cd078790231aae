/** What a cluster creates in its data folder is private to its user. */
import { chmodSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { onWindows } from '../../../src/base/platform/system.ts';
import { snapshotAll, withCluster } from '../../support/clusters.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('modes in a data folder');

if (!onWindows)
  test('new files and folders are private, and an existing folder keeps its mode', () =>
    withDataDir(async (volume) => {
      await withCluster('new folder', { nodes: 1, dataDir: join(volume, 'new') }, () => Promise.resolve());
      const dataDir = join(volume, 'existing');
      mkdirSync(dataDir);
      chmodSync(dataDir, 0o755);
      await withCluster('existing folder', { nodes: 1, dataDir, brokers: 1 }, async (cluster) => {
        await cluster.topic('secrets').send('one');
        await snapshotAll(cluster);
        const isOpen = (name: string): boolean =>
          ((statSync(join(volume, name), { throwIfNoEntry: false })?.mode ?? 0) & 0o077) !== 0;
        assert.equal(readdirSync(volume, { recursive: true, encoding: 'utf8' }).filter(isOpen), ['existing']);
      });
    }));

test.run();
