/** Writes the fixture of `values-folder.test.ts` with this build: `node test/upgrade/write-values-folder.ts`. */
import fs from 'node:fs';
import { gzipSync } from 'node:zlib';
import { startCluster } from '../../src/index.ts';
import agenda, { agendaAt, newValues } from '../support/machines/agenda-machine.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { keepFiles } from './fixture.ts';

await withDataDir(async (dataDir) => {
  for (const version of [1, 2]) {
    await using cluster = await startCluster({ dataDir, nodes: 1, stateMachine: agendaAt(`version=${version}`) });
    await cluster.client(agenda, { requestId: `keep-${version}` }).keep(newValues());
  }
  fs.writeFileSync(
    new URL('values-format-5.json.gz', import.meta.url),
    gzipSync(JSON.stringify(keepFiles(dataDir)), { level: 9 }),
  );
});
