/**
 * Writes a fixture of `definition-folder.test.ts` with the build of a commit:
 *
 *     node test/upgrade/write-definition-folder.ts COMMIT [marked]
 *
 * With `marked`, wrong code replays the last entries and upgrades to version 3, for which 1.4.0 leaves a mark.
 */
import fs from 'node:fs';
import { gzipSync } from 'node:zlib';
import ledger from '../support/machines/ledger-machine.ts';
import { loadReleasedLedger } from '../support/machines/released-ledger.ts';
import { repositoryRoot } from '../support/project/repository.ts';
import { removeSnapshots, withDataDir } from '../support/storage/data-dirs.ts';
import { keepFiles, restoreFiles } from './fixture.ts';

const [commit = '', marked] = process.argv.slice(2);
const start = await loadReleasedLedger(commit);

await withDataDir(async (dataDir) => {
  const addAt = async (version: number): Promise<void> => {
    const cluster = await start({ dataDir, nodes: 3 }, `version=${version}`);
    await cluster.client(ledger, { requestId: `add-${version}` }).add(version);
    for (const node of cluster.nodeIds) await cluster.client(ledger, { node }).amounts();
    await cluster.stop();
  };
  await addAt(1);
  const snapshots = keepFiles(dataDir).filter(({ path }) => path.includes('snapshot-'));
  await addAt(2);
  // As after a crash, the last entries have no snapshot.
  removeSnapshots(dataDir);
  restoreFiles(snapshots, dataDir);
  if (marked !== undefined) await (await start({ dataDir, nodes: 3 }, 'version=3&refused=2')).stop();
  const name = marked === undefined ? commit : `${commit}-marked`;
  const file = new URL(`test/upgrade/definition-${name}.json.gz`, repositoryRoot);
  fs.writeFileSync(file, gzipSync(JSON.stringify(keepFiles(dataDir)), { level: 9 }));
});
