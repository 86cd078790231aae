/**
 * Writes the fixture of `cleared-folder.test.ts` with the build of 64cab531:
 *
 *     node test/upgrade/write-cleared-folder.ts BUILT_CLONE FIXTURE_FILE
 */
import fs from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { startCluster } from '../../src/index.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { keepFiles, type ClearedFixture } from './fixture.ts';

const realNow = Date.now;
let behindMs = 0;
Date.now = () => realNow() - behindMs;

const [clone = '', file = ''] = process.argv.slice(2);
const old = (await import(pathToFileURL(resolve(clone, 'dist/library/index.js')).href)) as {
  startCluster: typeof startCluster;
};

await withDataDir(async (dataDir) => {
  const cluster = await old.startCluster({ nodes: 3, brokers: 1, dataDir, proposalTimeoutMs: 60_000 });
  const store = cluster.store();
  const create = (name: string, extra: Record<string, string>): Promise<unknown> =>
    store.createTopic(name, { partitions: 1, replicationFactor: 1, config: { retentionMs: -1, extra } });
  const unordered = { 'max.message.bytes': '9000', 'cleanup.policy': 'delete', 'flush.ms': '7' };
  await create('backdated', {});
  await create('in-snapshot', unordered);
  await cluster.setBaseline();
  await store.alterTopicConfigs('backdated', [{ key: 'max.message.bytes', op: 'set', value: '5000' }]);
  behindMs = 3_600_000;
  await cluster.clear();
  behindMs = 0;
  for (const id of cluster.nodeIds) {
    await cluster.store({ node: id }).getTopic('backdated');
    await cluster.node(id).takeSnapshot();
  }

  await create('in-log', unordered);
  await cluster.setBaseline();
  await create('cleared', {});
  await cluster.clear();
  const topics = await store.listTopics();
  for (const { name } of topics) await cluster.topic(name).send(name);
  await cluster.stop();
  const fixture: ClearedFixture = { files: keepFiles(dataDir), topics };
  fs.writeFileSync(file, gzipSync(JSON.stringify(fixture), { level: 9 }));
});
