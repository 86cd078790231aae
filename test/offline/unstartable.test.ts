/** No tool reports success if the cluster that it leaves cannot start. All files here have valid checksums. */
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../src/consensus/raft/entries.ts';
import { sealRules } from '../../src/consensus/state-machine/envelope.ts';
import { makeNewFolder, takeNewFolders } from '../../src/consensus/storage/data-folder.ts';
import { createLogFiles } from '../../src/consensus/storage/log-files.ts';
import { must } from '../../src/base/errors/assert.ts';
import { recover, repair, restoreSnapshot } from '../../src/index.ts';
import { changeStoredCluster, contentOf, readStoredNode } from '../../src/offline/stored-cluster.ts';
import { NEWEST_RULES } from '../../src/base/versions/rules.ts';
import { codeOf, registerBrokers, withCluster } from '../support/clusters.ts';
import { rewriteSnapshot } from '../support/storage/damaged-files.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('offline tools and a state that cannot start');

const FROM_NODE_1 = { fromNode: 1, acceptDataLoss: true } as const;

function fill(dataDir: string): Promise<void> {
  return withCluster('filling', { dataDir, nodes: 1 }, async (cluster) => {
    await registerBrokers(cluster.store(), 1);
    await cluster.node(1).takeSnapshot();
  });
}

for (const [what, valid, invalid] of [
  ['an invalid record', '"status":"alive"', '"status":"awake"'],
  ['another term than its header', /"term":\d+/, '"term":999'],
] as const) {
  test(`recover refuses a snapshot with ${what}, and changes nothing`, () =>
    withDataDir(async (dataDir) => {
      await fill(dataDir);
      rewriteSnapshot(dataDir, 1, (content) => content.replace(valid, invalid));
      const before = fs.readdirSync(dataDir);
      assert.is(await codeOf(recover(dataDir, FROM_NODE_1)), 'CorruptLog');
      assert.equal(fs.readdirSync(dataDir), before);
    }));

  test(`restoreSnapshot refuses a snapshot with ${what}, and creates nothing`, () =>
    withDataDir(async (dataDir) => {
      await fill(dataDir);
      rewriteSnapshot(dataDir, 1, (content) => content.replace(valid, invalid));
      const node = join(dataDir, 'node-1');
      const file = join(node, fs.readdirSync(node).find((name) => name.startsWith('snapshot-')) ?? '');
      const target = join(dataDir, 'restored');
      assert.is(await codeOf(restoreSnapshot(file, target)), 'CorruptLog');
      assert.not(fs.existsSync(target));
    }));
}

for (const [name, tool] of Object.entries({ repair, recover: (dataDir: string) => recover(dataDir, FROM_NODE_1) }))
  test(`${name} refuses a log with an entry that cannot be applied`, () =>
    withDataDir(async (dataDir) => {
      await withCluster('filling', { dataDir, nodes: 1 }, (cluster) => registerBrokers(cluster.store(), 1));
      await appendEntry(dataDir, sealRules(NEWEST_RULES + 1));
      assert.is(await codeOf(tool(dataDir)), 'UnsupportedVersion');
    }));

function appendEntry(dataDir: string, payload: Uint8Array): Promise<void> {
  return changeStoredCluster(dataDir, (cluster) => {
    const { disk, file } = cluster;
    const node = must(readStoredNode(cluster, 1), 'node 1');
    const { identity } = node;
    const { base, entries, last } = contentOf(node);
    entries.push({ firstIndex: last.index + 1, term: last.term, ...packPayloads([payload]) });
    makeNewFolder(disk, dataDir, identity, (folder) => {
      createLogFiles({ disk, folder, identity, durability: 'fsync' }, { term: last.term, vote: null, base, entries });
    });
    takeNewFolders(disk, dataDir, file);
  });
}

test.run();
