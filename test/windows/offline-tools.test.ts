/**
 * The tools for data folders on Windows, with paths as its users write them.
 * @proof Wine starts for each command.
 * @quick
 */
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { IN_FULL } from '../support/in-full.ts';
import { damageLog } from '../support/storage/data-dirs.ts';
import { conclaveIn, succeeded } from '../support/windows/commands.ts';
import { runNode, windowsSuite, WITHOUT_KEEP_ALIVE } from '../support/windows/wine.ts';
import { fileURLToPath } from 'node:url';
import { repositoryRoot } from '../support/project/repository.ts';

const TOPICS = 'kind: KafkaTopic\nmetadata:\n  name: orders\nspec:\n  partitions: 1\n  replicas: 1\n';

const { test, run } = windowsSuite('the tools for data folders on Windows');

test('a folder is filled, saved, restored, repaired and recovered', async (folder) => {
  const conclave = conclaveIn(folder);
  await conclave('up --check --brokers 3 --data .\\a\\data\\');
  await conclave('import a\\data -', { input: TOPICS });
  assert.match(await conclave('log dump a\\data\\node-1'), 'orders');
  damageLog(join(folder, 'a/data'), 2);
  assert.match(await conclave('repair a\\data'), '1 node repaired');
  await conclave('snapshot save ~\\saved --data a\\data');
  await conclave('snapshot save saved --data a\\data');
  assert.match(await conclave('snapshot inspect .\\saved'), 'orders');
  await conclave('snapshot restore saved --data b\\data');
  await conclave('recover --data b\\data --from-node 1 --accept-data-loss');
  assert.match(await conclave('export B\\DATA --format kcat'), 'orders');
});

test('the tests of the tools and of upgrades pass', async () => {
  const words = ['test/run.ts', 'test/offline/', 'upgrade/old-logs', 'upgrade/broker-folder'];
  // The further seeds would outlast the deadline of a program in Wine. The gate `marked` runs them on Linux.
  const env = { ...WITHOUT_KEEP_ALIVE, [IN_FULL]: 'false', CI: 'false' };
  // These tests take four minutes of CPU time in Wine, and share the cores with the gate's other files.
  const output = await succeeded(runNode(words, { cwd: fileURLToPath(repositoryRoot), env, timeoutMs: 720_000 }));
  assert.not.match(output, /skipped: (?!.*there is no etcd)/, 'only the tests on etcd are left out');
});

run();
