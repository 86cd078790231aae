/** Files of other tools in and out of a running cluster, by the command and its service. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packageVersion } from '../../../src/base/versions/package-version.ts';
import { readKcatMetadata, startCluster, type Cluster } from '../../../src/index.ts';
import { printedInProcess, runInProcess } from '../../support/cli/in-process.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { KCAT, topic } from '../../support/kafka/import-files.ts';
import { withService } from '../../support/service/service.ts';

const test = suite('import and export of a running cluster');

async function inAndOut(cluster: Cluster, url: string, folder: string): Promise<void> {
  const file = async (name: string, text: string): Promise<string> => {
    const path = join(folder, name);
    await writeFile(path, text);
    return path;
  };
  const kcat = await file('runs.json', KCAT);
  const yaml = await file('runs.yaml', topic('made', '{replicas: 2}'));
  const there = ['--url', url, '--token', 'secret'];
  const bringIn = ['import', kcat, '--broker-offset', '1', ...there];
  const filled = '3 brokers registered, 1 fenced\n1 topic created\n';
  assert.is(await printedInProcess(...bringIn, '--dry-run'), `${filled}dry run: nothing was changed\n`);
  assert.equal((await cluster.store().metadata()).topics, {});
  assert.is(await printedInProcess(...bringIn), filled);
  const exported = await printedInProcess('export', '--format', 'kcat', '--broker-offset', '-1', ...there);
  assert.equal(readKcatMetadata(exported), readKcatMetadata(KCAT), 'and out again');
  assert.is(await printedInProcess('import', yaml, ...there), '0 brokers registered\n1 topic created\n');
  const same = await file('as-it-is.json', await printedInProcess('export', '--format', 'reassignment', ...there));
  assert.is(await printedInProcess('import', same, ...there), '0 partitions reassigned\n');
  const move = { topic: 'orders', partition: 0, replicas: [2, 1] };
  const path = await file('move.json', JSON.stringify({ version: 1, partitions: [move] }));
  assert.is(await printedInProcess('import', path, ...there), '1 partition reassigned\n');
  assert.equal((await cluster.store().getPartition('orders', 0))?.replicas, [2, 1]);

  const greedy = await runInProcess(['import', await file('greedy.yaml', topic('g', '{replicas: 7}')), ...there]);
  assert.is(greedy.exitCode, 1);
  assert.match(greedy.stderr, /^conclave: Topic "g" was refused: NotEnoughBrokers: .*\. Nothing was changed\.\n$/);
  const stranger = await runInProcess(['export', '--format', 'kcat'], { CONCLAVE_URL: url });
  assert.equal([stranger.exitCode, stranger.stdout], [1, '']);
  assert.match(stranger.stderr, /^conclave: Unauthorized: .* --token or CONCLAVE_TOKEN\.\n$/);
  const nobody = await runInProcess(['import', yaml, '--url', '127.0.0.1:0']);
  assert.equal([nobody.exitCode, nobody.stdout], [1, '']);
  assert.is(nobody.stderr, 'conclave: No cluster is running at http://127.0.0.1:0. Start one with: conclave up\n');
  const both = await runInProcess(['import', folder, yaml, '--url', url]);
  assert.is(both.exitCode, 2);
  assert.match(both.stderr, /^conclave: Use either a folder or --url\. .*\n$/);
}

/**
 * Makes the state that an interrupted import of an earlier version left: brokers that are not fenced yet, and topics
 * without partitions.
 */
async function completed(cluster: Cluster, url: string, folder: string): Promise<void> {
  const store = cluster.store();
  await store.registerBroker({ id: 1, addr: 'k0:9092' });
  await store.registerBroker({ id: 3, addr: 'broker-3.invalid:9092' });
  await store.createTopic('orders', { partitions: 2, replicationFactor: 3, assignment: 'none' });
  const path = join(folder, 'cut.json');
  await writeFile(path, KCAT);
  const again = ['import', path, '--broker-offset', '1', '--url', url, '--token', 'secret'];
  assert.is(await printedInProcess(...again), '1 broker registered, 1 fenced\n0 topics created, 1 completed\n');
  assert.equal(
    (await store.listPartitions('orders')).map(({ replicas, leader, isr }) => [replicas, leader, isr]),
    [
      [[1, 2, 3], 2, [2, 1]],
      [[3, 2, 1], 0, [3]],
    ],
  );
  assert.is((await store.getBroker(3))?.status, 'unreachable');
  assert.is(await printedInProcess(...again), '0 brokers registered\n0 topics created, 1 kept\n', 'nothing is missing');
}

test('an interrupted import is completed by the next one', () =>
  withDataDir(async (folder) => {
    await using cluster = await startCluster({ nodes: 1, reuseThreads: true });
    const options = { token: 'secret', version: packageVersion() };
    await withService(cluster, options, ({ url }) => completed(cluster, url, folder));
  }));

test('a running cluster, by its address: import, export, and what would be refused', () =>
  withDataDir(async (folder) => {
    await using cluster = await startCluster({ nodes: 1, reuseThreads: true });
    const options = { token: 'secret', version: packageVersion() };
    await withService(cluster, options, ({ url }) => inAndOut(cluster, url, folder));
  }));

test.run();
