/** A folder of format 5, from `write-values-folder.ts`. It has each new type of value, before and after an upgrade. */
import { deepStrictEqual, rejects } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startTestCluster, withCluster } from '../support/clusters.ts';
import agenda, { agendaAt, exactly, newValues } from '../support/machines/agenda-machine.ts';
import { removeSnapshots, withDataDir } from '../support/storage/data-dirs.ts';
import { keepFiles, readFixture, restoreFiles, type KeptFile } from './fixture.ts';

const test = suite('a data folder of format 5');

function withFolder(source: string, body: (dataDir: string) => unknown): Promise<void> {
  return withDataDir(async (dataDir) => {
    restoreFiles(readFixture('values-format-5') as KeptFile[], dataDir);
    if (source === 'log') removeSnapshots(dataDir);
    await body(dataDir);
  });
}

for (const source of ['snapshot', 'log']) {
  test(`its ${source} has each value, and the results of its request ids`, () =>
    withFolder(source, (dataDir) =>
      withCluster(source, { dataDir, stateMachine: agendaAt('version=2') }, async (cluster) => {
        const retried = await cluster.client(agenda, { requestId: 'keep-1' }).keep(newValues());
        deepStrictEqual(exactly(retried), exactly(newValues()));
        deepStrictEqual(exactly(await cluster.client(agenda).values()), exactly([newValues(), newValues()]));
      }),
    ));

  test(`a Node without Temporal refuses its ${source}, and saves nothing`, () =>
    withFolder(source, (dataDir) => {
      const snapshots = () => keepFiles(dataDir).filter(({ path }) => path.includes('snapshot'));
      const before = snapshots();
      const program = `import { startCluster } from '${import.meta.resolve('../../src/index.ts')}';
        const stateMachine = new URL('${agendaAt('version=2&opens=never&closes=never').href}');
        await startCluster({ dataDir: process.env.DATA_DIR, stateMachine });`;
      const words = ['--no-harmony-temporal', '--input-type=module', '--eval', program];
      const { stderr } = spawnSync(process.execPath, words, {
        encoding: 'utf8',
        env: { ...process.env, DATA_DIR: dataDir },
        timeout: 60_000,
      });
      assert.match(stderr, /The data has a Temporal\.\w+, but this build of Node lacks Temporal/);
      assert.equal(snapshots(), before);
    }));
}

test('its hashes expose another initial value, also of the field that the upgrade has added', async () => {
  for (const change of ['opens=09:01', 'closes=17:01'])
    await withFolder('log', (dataDir) =>
      rejects(
        startTestCluster({ dataDir, stateMachine: agendaAt(`version=2&${change}`) }),
        /replay of the log differs/,
      ),
    );
});

test.run();
