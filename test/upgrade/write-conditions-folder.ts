/**
 * Writes the fixture of `conditions-folder.test.ts` with the first build that has rules 17, that of
 * `moves-folder.test.ts` with the first that has rules 18, or that of `ends-folder.test.ts` with rules 19:
 *
 *     node test/upgrade/write-conditions-folder.ts BUILT_CLONE FIXTURE_FILE [moves | ends]
 */
import fs from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { startCluster } from '../../src/index.ts';
import { registerBrokers, snapshotAll } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { writeConditionally } from './conditional-writes.ts';
import { keepFiles, type ConditionsFixture } from './fixture.ts';
import { endTwice } from './late-ends.ts';
import { moveAndChange } from './moves-and-times.ts';

const [clone = '', file = '', kind = ''] = process.argv.slice(2);
const write = { moves: moveAndChange, ends: endTwice }[kind] ?? writeConditionally;
const old = (await import(pathToFileURL(resolve(clone, 'dist/library/index.js')).href)) as {
  startCluster: typeof startCluster;
};

await withDataDir(async (dataDir) => {
  const cluster = await old.startCluster({ nodes: 3, dataDir, proposalTimeoutMs: 60_000 });
  const store = cluster.store();
  await registerBrokers(store, 5);
  const inSnapshot = await write(store, 'in-snapshot', 4);
  await snapshotAll(cluster);
  const inLog = await write(store, 'in-log', 5);
  const metadata = await store.metadata();
  await cluster.stop();
  const fixture: ConditionsFixture = { files: keepFiles(dataDir), inSnapshot, inLog, metadata };
  fs.writeFileSync(file, gzipSync(JSON.stringify(fixture), { level: 9 }));
});
