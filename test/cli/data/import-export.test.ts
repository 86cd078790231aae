/**
 * Files of other tools in and out of data folders, by the command: what is changed, reported and left alone.
 * @long Each command starts a cluster of its own.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readImportFile } from '../../../src/cli/input/import-file.ts';
import { readKafkaTopics, readKcatMetadata, readMetadata, startCluster } from '../../../src/index.ts';
import { registerBrokers } from '../../support/clusters.ts';
import { startCommand } from '../../support/cli/command.ts';
import { printedInProcess, runInProcess } from '../../support/cli/in-process.ts';
import { KCAT, topic } from '../../support/kafka/import-files.ts';
import { isInFull } from '../../support/in-full.ts';
import { MANY_TOPICS } from '../../support/kafka/many-topics.ts';

const test = suite('import and export');

let folder = '';
test.before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'conclave-import-'));
});
test.after(() => rm(folder, { recursive: true, force: true }));

/** A stopped cluster of one node and three brokers, with one topic. */
async function stored(name: string): Promise<string> {
  const dataDir = join(folder, name);
  await using cluster = await startCluster({ nodes: 1, dataDir, durability: 'os', reuseThreads: true });
  const store = cluster.store();
  await registerBrokers(store, 3);
  const assignment = [
    [1, 2],
    [2, 3],
  ];
  await store.createTopic('kept', { partitions: 2, replicationFactor: 2, assignment, config: { retentionMs: 5 } });
  return dataDir;
}

async function file(name: string, text: string): Promise<string> {
  const path = join(folder, name);
  await writeFile(path, text);
  return path;
}

test('Strimzi topics: missing ones are created, and existing ones are kept and reported', async () => {
  const data = await stored('strimzi');
  const before = (await readMetadata(data)).state;
  const path = await file(
    't.yaml',
    `${topic('kept', '{partitions: 9}')}---\n${topic('new', '{partitions: 4, replicas: 3}')}`,
  );
  const dry = await runInProcess(['import', data, path, '--dry-run']);
  assert.is(dry.exitCode, 0);
  assert.is(dry.stdout, '0 brokers registered\n1 topic created, 1 kept\ndry run: nothing was changed\n');
  assert.is(dry.stderr, 'conclave: topic "kept" keeps its 2 partitions; the file says 9\n');
  assert.equal((await readMetadata(data)).state, before, 'a dry run changes nothing');
  const { exitCode, stdout } = await runInProcess(['import', data, path, '-o', 'json']);
  assert.is(exitCode, 0);
  assert.equal(JSON.parse(stdout), {
    format: 'strimzi',
    dryRun: false,
    registered: [],
    fenced: [],
    created: ['new'],
    completed: [],
    kept: ['kept'],
    reassigned: [],
    underWay: [],
  });
  const { state } = await readMetadata(data);
  assert.equal(Object.keys(state.topics), ['kept', 'new']);
  assert.is(state.partitions['new:3']?.replicas.length, 3);
  assert.equal(state.topics['kept'], before.topics['kept']);
});

test('a topic whose name collides with an existing one is found before anything is changed', async () => {
  const data = await stored('collision');
  assert.match(
    await printedInProcess('import', data, await file('dot.yaml', topic('a.b', '{}'))),
    /^1 topic created$/m,
  );
  const { exitCode, stderr } = await runInProcess(['import', data, await file('line.yaml', topic('a_b', '{}'))]);
  assert.is(exitCode, 1);
  assert.match(stderr, /^conclave: Topic "a_b" was refused: InvalidArgument: .*a\.b.*\. Nothing was changed\.\n$/);
});

test('if one topic would be refused, nothing is done, and all refusals are reported', async () => {
  const data = await stored('refused');
  const before = await readMetadata(data);
  const specs = [topic('good', '{}'), topic('greedy', '{replicas: 7}'), topic('a_b', '{}'), topic('a.b', '{}')];
  const path = await file('refused.yaml', specs.join('---\n'));
  for (const words of [[], ['--dry-run']]) {
    const { exitCode, stdout, stderr } = await runInProcess(['import', data, path, ...words]);
    assert.is(exitCode, 1);
    assert.is(stdout, '');
    const [greedy, collision, ...others] = stderr.split('\n');
    assert.match(greedy ?? '', /^conclave: Topic "greedy" was refused: NotEnoughBrokers: /);
    assert.match(collision ?? '', /^conclave: Topic "a\.b" was refused: InvalidArgument: .*\. Nothing was changed\.$/);
    assert.equal(others, ['']);
  }
  assert.equal(await readMetadata(data), before);
});

test('kcat metadata: brokers and partitions are imported unchanged, and a broker that was down is fenced', async () => {
  const data = join(folder, 'kcat');
  await (await startCluster({ nodes: 1, dataDir: data, durability: 'os', reuseThreads: true })).stop();
  const path = await file('kcat.json', KCAT);
  const { exitCode, stderr } = await runInProcess(['import', data, path]);
  assert.is(exitCode, 2);
  assert.match(
    stderr,
    /kcat\.json: Broker id 0 is invalid\. Broker ids start at 1 in Conclave\. Use --broker-offset 1 to make it broker 1\.\n$/,
  );
  assert.is(
    await printedInProcess('import', data, path, '--broker-offset', '1'),
    '3 brokers registered, 1 fenced\n1 topic created\n',
  );
  const { brokers, partitions } = (await readMetadata(data)).state;
  assert.equal(
    Object.values(brokers).map(({ id, addr, status }) => [id, addr, status]),
    [
      [1, 'k0:9092', 'alive'],
      [2, 'k1:9092', 'alive'],
      [3, 'broker-3.invalid:9092', 'unreachable'],
    ],
  );
  const first = partitions['orders:0'];
  assert.equal([first?.leader, first?.replicas, first?.isr], [2, [1, 2, 3], [2, 1]]);
  assert.equal([partitions['orders:1']?.leader, partitions['orders:1']?.isr], [0, [3]]);
  const exported = await printedInProcess('export', data, '--format', 'kcat', '--broker-offset', '-1');
  assert.equal(readKcatMetadata(exported), readKcatMetadata(KCAT), 'and out again');
  assert.match(
    (await runInProcess(['export', data, '--format', 'kcat', '--broker-offset', '-2'])).stderr,
    /^conclave: --broker-offset would give broker 1 the invalid id -1\.\n$/,
  );
  assert.is(
    await printedInProcess('import', data, path, '--broker-offset', '1'),
    '0 brokers registered\n0 topics created, 1 kept\n',
  );
});

test('a topic with partitions that were not created yet is exported as kcat metadata and imported again', async () => {
  const data = await stored('sparse');
  {
    await using cluster = await startCluster({ dataDir: data, durability: 'os', reuseThreads: true });
    const store = cluster.store();
    await store.registerBroker({ id: 2_147_483_647, addr: 'last:1' });
    await store.createTopic('sparse', { partitions: 3, replicationFactor: 1, assignment: 'none' });
    await store.createPartitions([{ topic: 'sparse', partition: 1, replicas: [2] }]);
  }
  const exported = await printedInProcess('export', data, '--format', 'kcat');
  const copy = join(folder, 'sparse-copy');
  await (await startCluster({ nodes: 1, dataDir: copy, durability: 'os', reuseThreads: true })).stop();
  const path = await file('sparse.json', exported);
  assert.is(await printedInProcess('import', copy, path), '4 brokers registered\n2 topics created\n');
  const { topics, partitions } = (await readMetadata(copy)).state;
  assert.equal([topics['sparse']?.numPartitions, topics['sparse']?.replicationFactor], [3, 1]);
  assert.equal(Object.keys(partitions), ['kept:0', 'kept:1', 'sparse:1']);
  assert.is(await printedInProcess('export', copy, '--format', 'kcat'), exported);
  const beyond = await runInProcess(['export', data, '--format', 'kcat', '--broker-offset', '1']);
  assert.match(beyond.stderr, /^conclave: --broker-offset would give broker 2147483647 the invalid id 2147483648\.\n$/);
});

test('a reassignment is completed if all replicas are in sync, else started; bad ones are refused first', async () => {
  const data = await stored('reassigned');
  const out = await printedInProcess('export', data, '--format', 'reassignment');
  assert.is(await printedInProcess('import', data, await file('same.json', out)), '0 partitions reassigned\n');
  const swapped = out.replace(/"replicas":\[(\d),(\d)\]/g, '"replicas":[$2,$1]');
  assert.is(await printedInProcess('import', data, await file('swapped.json', swapped)), '2 partitions reassigned\n');
  assert.is(await printedInProcess('export', data, '--format', 'reassignment'), swapped);

  const move = { topic: 'kept', partition: 0, replicas: [3, 1] };
  const begin = await file('begin.json', JSON.stringify({ partitions: [move] }));
  const begun = '1 partition reassigned, 1 of them in progress until the new replicas are in sync\n';
  assert.is(await printedInProcess('import', data, begin, '--dry-run'), `${begun}dry run: nothing was changed\n`);
  assert.is(await printedInProcess('import', data, begin), begun);
  const moving = (await readMetadata(data)).state.partitions['kept:0'];
  assert.equal(
    [moving?.replicas, moving?.isr],
    [
      [3, 1, 2],
      [1, 2],
    ],
  );
  assert.equal([moving?.addingReplicas, moving?.removingReplicas], [[3], [2]]);
  assert.is(await printedInProcess('import', data, begin), '0 partitions reassigned\n', 'it is on its way there');
  const back = await file('back.json', swapped);
  assert.is(await printedInProcess('import', data, back), '1 partition reassigned\n');

  const moves = [
    { topic: 'kept', partition: 0, replicas: [3] },
    { topic: 'kept', partition: 1, replicas: [3, 9] },
    { topic: 'kept', partition: 2, replicas: [3] },
    { topic: 'none', partition: 0, replicas: [3] },
    { topic: 'kept', partition: 7, replicas: [3] },
  ];
  const path = await file('moves.json', JSON.stringify({ version: 1, partitions: moves }));
  const { exitCode, stderr } = await runInProcess(['import', data, path]);
  assert.is(exitCode, 1);
  assert.is(
    stderr,
    [
      'conclave: Partition kept:1 was refused: InvalidAssignment: Broker 9 is not registered.',
      'conclave: Partition kept:2 was refused: PartitionNotFound: Topic "kept" has no partition 2.',
      'conclave: Partition none:0 was refused: TopicNotFound: Topic "none" does not exist.',
      'conclave: Partition kept:7 was refused: PartitionNotFound: Topic "kept" has no partition 7. Nothing was changed.',
      '',
    ].join('\n'),
  );
  assert.is(await printedInProcess('export', data, '--format', 'reassignment'), swapped);
});

test('Strimzi resources exported from one folder create the same topics in another', async () => {
  const data = await stored('out');
  const text = await printedInProcess('export', data, '--format', 'strimzi', '--strimzi-cluster', 'main');
  assert.match(text, /^apiVersion: kafka\.strimzi\.io\/v1\nkind: KafkaTopic\n[^]* {4}strimzi\.io\/cluster: main\n/);
  const [kept] = await readKafkaTopics(text);
  assert.equal([kept?.name, kept?.partitions, kept?.replicationFactor], ['kept', 2, 2]);
  assert.equal(kept?.config, { retentionMs: 5 });
});

test('a folder without a cluster, and an invalid file: one line, and no cluster is created', async () => {
  const path = await file('one.yaml', topic('one', '{}'));
  const nowhere = await runInProcess(['import', join(folder, 'nowhere'), path]);
  assert.is(nowhere.exitCode, 1);
  assert.match(nowhere.stderr, /^conclave: InvalidArgument: .+nowhere contains no cluster\.\n$/);
  assert.match(
    (await runInProcess(['export', join(folder, 'nowhere'), '--format', 'kcat'])).stderr,
    /contains no cluster\.\n$/,
  );
  const bad = await runInProcess(['import', join(folder, 'nowhere'), await file('bad.json', `${KCAT}}`)]);
  assert.is(bad.exitCode, 2);
  assert.match(bad.stderr, /^conclave: .+bad\.json:1: Invalid JSON: .+\n$/);
});

test('up starts the brokers of a kcat file, and starts others only on request', async () => {
  const path = await file('up.json', KCAT);
  const words = ['up', '--listen=127.0.0.1:0', '--topics', path, '--broker-offset', '1', '--nodes', '1', '-o', 'json'];
  for (const [more, brokers] of [
    [[], [1, 2, 3]],
    [
      ['--brokers', '4'],
      [1, 2, 3, 4],
    ],
  ] as const) {
    const command = startCommand([...words, ...more]);
    await command.waitForOutput('a line', (stdout) => stdout.endsWith('\n'));
    command.child.kill('SIGINT');
    const state = JSON.parse((await command.ended).stdout) as { brokers: { id: number }[]; topics: { name: string }[] };
    assert.equal(
      state.brokers.map(({ id }) => id),
      brokers,
    );
    assert.equal(
      state.topics.map(({ name }) => name),
      ['orders'],
    );
  }
  const checked = await runInProcess(['up', '--topics', path, '--broker-offset', '1000', '--check', '-o', 'json']);
  assert.is(checked.exitCode, 0, checked.stderr);
  assert.equal((JSON.parse(checked.stdout) as { equal: boolean }).equal, true);
  const reassignment = await file('moves-only.json', '{"version":1,"partitions":[]}');
  const refused = await runInProcess(['up', '--topics', reassignment]);
  assert.is(refused.exitCode, 2);
  assert.match(
    refused.stderr,
    /moves-only\.json: A reassignment file contains no topics\. Use it with conclave import\.\n$/,
  );
});

test('an unreadable file is refused with its reason', async () => {
  const reasonOf = (path: string): Promise<string> =>
    readImportFile(path, 0).then(
      () => '',
      (error: unknown) => String(error),
    );
  assert.is(await reasonOf('/no/such/file.yaml'), 'CommandError: Cannot read /no/such/file.yaml: no such file.');
  assert.is(await reasonOf('/'), 'CommandError: Cannot read /: it is a folder.');
  assert.is(
    await reasonOf(process.execPath),
    `CommandError: Cannot read ${process.execPath}: it is not UTF-8 text; save it as UTF-8.`,
  );
});

if (isInFull)
  test('the topics of a large file, exported and imported again in each format', async () => {
    const data = await stored('real');
    assert.is(await printedInProcess('import', data, MANY_TOPICS), '0 brokers registered\n118 topics created\n');
    const resources = await file('real.yaml', await printedInProcess('export', data, '--format', 'strimzi'));
    const cluster = await file('real.json', await printedInProcess('export', data, '--format', 'kcat'));
    const { state } = await readMetadata(data);
    for (const [name, from] of [
      ['again-resources', resources],
      ['again-cluster', cluster],
    ] as const) {
      const again = await stored(name);
      assert.is(await printedInProcess('import', again, from), '0 brokers registered\n118 topics created, 1 kept\n');
      const { topics, partitions } = (await readMetadata(again)).state;
      assert.equal(Object.keys(topics), Object.keys(state.topics));
      assert.is(Object.keys(partitions).length, 1643 + 2);
      for (const [key, partition] of Object.entries(name === 'again-cluster' ? partitions : {})) {
        assert.equal(partition.replicas, state.partitions[key]?.replicas, key);
      }
      for (const { name: each, config } of Object.values(name === 'again-resources' ? topics : {})) {
        assert.equal(config, state.topics[each]?.config, each);
      }
    }
  });

test.run();
