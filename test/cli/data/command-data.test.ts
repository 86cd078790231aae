/**
 * The command on data folders: what it keeps, refuses and repairs.
 * @long It starts two dozen clusters.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runCommand, startCommand } from '../../support/cli/command.ts';
import { printedInProcess, runInProcess } from '../../support/cli/in-process.ts';
import { incarnationOf } from '../../support/storage/data-dirs.ts';
import { assertFailure, ONE_BROKER, summaryOf, writeTopics, type Summary } from '../command-runs.ts';
import { isInFull } from '../../support/in-full.ts';

const test = suite('command on data folders');

let folder = '';
test.before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'conclave-cli-'));
});
test.after(() => rm(folder, { recursive: true, force: true }));

interface SummaryWithData extends Summary {
  recovered: { brokers: number; topics: number; partitions: number };
}

const dataFolder = (name: string): string => join(folder, name);

test('--data: the next start finds what a killed one created, and creates nothing twice', async () => {
  const data = dataFolder('killed');
  const command = startCommand(['up', '--listen=127.0.0.1:0', '--data', data, '--nodes', '3', '--brokers', '2']);
  await command.waitForOutput('the live status', (_, stderr) => stderr.includes('leads'));
  assertFailure(
    await runCommand(['up', '--listen=127.0.0.1:0', '--data', data]),
    1,
    /^conclave: DataDirInUse: .+ in use by process \d+\.$/m,
  );
  command.child.kill('SIGKILL');
  await command.ended;
  const summary = summaryOf(await runInProcess(['up', '--data', data, '--check', '-o', 'json'])) as SummaryWithData;
  assert.equal(summary.recovered, { brokers: 2, topics: 12, partitions: 228 });
  assert.equal([summary.equal, summary.brokers, summary.topics, summary.partitions], [true, 2, 12, 228]);
  assertFailure(
    await runInProcess(['up', '--listen=127.0.0.1:0', '--data', data, '--nodes', '5']),
    1,
    /^conclave: InvalidArgument: nodes is 5, but the data folder holds 3\. Leave out nodes /m,
  );
});

if (isInFull)
  test('--data: a cluster with topics of its own gets no sample, and keeps them as they are', async () => {
    const data = dataFolder('own');
    const topic = (partitions: number): string[] => [
      'kind: KafkaTopic',
      'metadata: {name: own}',
      `spec: {partitions: ${partitions}, replicas: 1}`,
    ];
    const words = ['up', '--data', data, '--durability', 'os', '--brokers', '1', '--check', '-o', 'json'];
    const first = summaryOf(await runInProcess([...words, '--topics', await writeTopics(folder, 'own', ...topic(2))]));
    assert.equal([first.topics, first.partitions], [1, 2]);
    const second = await runInProcess(words);
    assert.equal([summaryOf(second).topics, summaryOf(second).partitions], [1, 2]);
    const third = await runInProcess([...words, '--topics', await writeTopics(folder, 'more', ...topic(4))]);
    assert.is(third.stderr, 'conclave: topic "own" keeps its 2 partitions; the file says 4\n');
    assert.is(summaryOf({ ...third, stderr: '' }).partitions, 2);
  });

if (isInFull)
  test('a restart adds no default brokers or sample topics, and fits a new topic to the stored brokers', async () => {
    const up = ['up', '--data', dataFolder('shape'), '--port', '0', '--listen', '127.0.0.1:0', '-o', 'json'];
    const startAndStop = async (...flags: string[]) => {
      const command = startCommand([...up, ...flags]);
      await command.waitForOutput('the state', (stdout) => stdout.endsWith('}\n'));
      command.child.kill('SIGTERM');
      const { stdout, stderr } = await command.ended;
      const { bootstrapServers, topics } = JSON.parse(stdout) as { bootstrapServers: string[]; topics: unknown[] };
      return { counts: [bootstrapServers.length, topics.length], stderr };
    };
    assert.equal((await startAndStop('--nodes', '1', '--brokers', '2', '--empty')).counts, [2, 0]);
    assert.equal((await startAndStop()).counts, [2, 0]);
    assert.equal((await startAndStop('--topic', 'orders')).counts, [2, 1]);
    assert.match((await startAndStop('--brokers', '1')).stderr, 'keeps its 2 brokers; --brokers says 1');
    assert.equal((await startAndStop('--brokers', '3')).counts, [3, 1]);
  });

test('--wipe: a node that refuses its files is reported, and filled again from the others', async () => {
  const data = dataFolder('wiped');
  const up = ['up', '--data', data, '--check', '-o', 'json'];
  summaryOf(await runInProcess([...up, ...ONE_BROKER]));
  await writeFile(join(data, 'node-2', 'identity.json'), 'nothing');
  const told =
    /^conclave: Node 2 is stopped: .*identity.json is damaged.*\. Use --wipe 2 to restore it from the other nodes\.$/m;
  assertFailure(await runInProcess(up), 1, told);
  const summary = summaryOf(await runInProcess([...up, '--wipe', '2']));
  assert.is(summary.equal, true);
  assertFailure(await runInProcess([...up, '--wipe', '7']), 1, /NodeNotFound/);
});

test('--wipe: an intact node is wiped too, unless no majority would remain', async () => {
  const data = dataFolder('intact');
  const up = ['up', '--data', data, '--check', '-o', 'json'];
  summaryOf(await runInProcess([...up, ...ONE_BROKER]));
  const before = incarnationOf(data, 2);
  assertFailure(await runInProcess([...up, '--wipe', '2,3']), 1, /Node 2 is intact, .* nothing was wiped/);
  assert.is(incarnationOf(data, 2), before);
  assert.is(summaryOf(await runInProcess([...up, '--wipe', '2'])).equal, true);
  assert.is.not(incarnationOf(data, 2), before);
});

test('--check refuses a stored cluster that is too small', async () => {
  const data = dataFolder('small');
  const command = startCommand(['up', '--listen=127.0.0.1:0', '--data', data, '--nodes', '1', ...ONE_BROKER]);
  await command.waitForOutput('the live status', (_, stderr) => stderr.includes('leads'));
  command.child.kill('SIGTERM');
  await command.ended;
  assertFailure(
    await runInProcess(['up', '--data', data, '--check']),
    2,
    /^conclave: --check needs at least 3 nodes, not 1/,
  );
});

test('folders: dump, save, inspect, restore, recover, repair', async () => {
  const data = dataFolder('tools');
  const copy = dataFolder('May copy');
  const file = dataFolder('snapshot');
  summaryOf(await runInProcess(['up', '--data', data, '--brokers', '2', '--check', '-o', 'json']));
  const lines = (await printedInProcess('log', 'dump', data, '--node', '3')).trimEnd().split('\n');
  assert.equal(
    lines.map((line) => (JSON.parse(line) as { node: number }).node),
    lines.map(() => 3),
  );
  assert.match(await printedInProcess('snapshot', 'save', file, '--data', data), /holds the state up to entry \d+$/m);
  assert.match(await printedInProcess('snapshot', 'inspect', file), /^state +2 brokers, 12 topics, 228 partitions$/m);
  assert.match(await printedInProcess('snapshot', 'inspect', file), /^orders\.placed +24 +2/m);
  const inspection = JSON.parse(await printedInProcess('snapshot', 'inspect', file, '-o', 'json')) as {
    state: { topics: object };
  };
  assert.is(Object.keys(inspection.state.topics).length, 12);
  const restoring = await runInProcess(['snapshot', 'restore', file, '--data', copy, '--nodes', '5']);
  assert.is(restoring.exitCode, 0);
  assert.match(restoring.stdout, /start it: conclave up --data (['"]).*May copy\1/);
  assert.match(restoring.stderr, /every group begins again at offset 0/);
  const restored = summaryOf(await runInProcess(['up', '--data', copy, '--check', '-o', 'json']));
  assert.equal([restored.nodes, restored.partitions, restored.equal], [5, 228, true]);

  assert.match(await printedInProcess('repair', data), /^nothing to repair: the log is complete up to entry \d+$/m);
  for (const id of [1, 2]) await rm(join(data, `node-${id}`), { recursive: true });
  const lost = await runInProcess(['repair', data]);
  assert.is(lost.exitCode, 1);
  assert.match(lost.stdout, /^node 1 missing\nnode 2 missing\nnode 3 intact$/m);
  assert.match(
    lost.stderr,
    /^conclave: Lost: all entries after \d+\. Nothing was changed\. To keep the log of one node, run: conclave recover/,
  );
  const words = ['recover', '--data', data, '--from-node', '3'];
  assertFailure(await runInProcess(words), 2, /--accept-data-loss\.$/m);
  assert.match(await printedInProcess(...words, '--accept-data-loss'), /^kept all entries of node 3, up to \d+;/);
  const recovered = summaryOf(await runInProcess(['up', '--data', data, '--check', '-o', 'json']));
  assert.equal([recovered.nodes, recovered.partitions, recovered.equal], [3, 228, true]);
  assertFailure(
    await runInProcess(['repair', dataFolder('none')]),
    1,
    /^conclave: InvalidArgument: .+ contains no cluster\.$/m,
  );
});

test.run();
