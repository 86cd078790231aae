/**
 * The guide's restore of a cluster with brokers, groups and a schema registry.
 * @long It runs the command many times.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runCommand, startCommand } from '../../support/cli/command.ts';
import { printedInProcess, runInProcess } from '../../support/cli/in-process.ts';
import { withUp } from '../../support/cli/up.ts';
import { withCluster } from '../../support/clusters.ts';
import { readCodeBlocks } from '../../support/project/pages.ts';
import { readProjectFile } from '../../support/project/repository.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { assertShort } from '../../support/short-errors.ts';

const test = suite('the restore of a cluster with brokers');
const OPTIONS = { nodes: 1, brokers: 1, schemaRegistry: true, proposalTimeoutMs: 60_000 };
const WITH_REGISTRY = ['up', '--listen=127.0.0.1:0', '--port=0', '--schema-registry=127.0.0.1:0'];

const commandsIn = (text: string): string[] =>
  Array.from(text.matchAll(/^ *conclave ((?:partition|group) [^#\n]*)/gm), ([, words = '']) => words.trim());

test('the printed commands are those of the guide, and let a group read every new message', () =>
  withDataDir(async (folder) => {
    const file = `${folder}/backup`;
    const dataDir = `${folder}/restored`;
    await withCluster('source', OPTIONS, async (cluster) => {
      await cluster.store().createTopic('pay', { partitions: 1, replicationFactor: 1 });
      await cluster.topic('pay').send([{ value: 'a' }, { value: 'b' }]);
      await cluster.resetOffsets('billing', { to: 'latest', topics: ['pay'] });
      await cluster.saveSnapshot(file);
    });
    const { stderr } = await runInProcess(['snapshot', 'restore', file, '--data', dataDir, '--nodes=1']);
    const guide = readCodeBlocks(readProjectFile('src/docs/guides/run-brokers.md') ?? '');
    const commands = guide.flatMap(({ code }) => commandsIn(code));
    assert.equal(commandsIn(stderr), commands);
    const refused = await runCommand([...WITH_REGISTRY, '--data', dataDir]);
    assert.is(refused.exitCode, 1);
    assert.match(refused.stderr, /Start without the registry, .*--unclean --all/);
    assertShort(refused.stderr);
    await withUp(['--port=0', '--data', dataDir], async ({ url }) => {
      for (const command of commands) await printedInProcess(...command.split(' '), '--url', url);
    });
    await withCluster('restored', { ...OPTIONS, dataDir }, async (cluster) => {
      await cluster.topic('pay').send(['c', 'd', 'e'].map((value) => ({ value })));
      assert.is((await cluster.resetOffsets('billing', { shiftBy: 0 }))[0]?.offset, 0);
    });
  }));

test('the election goes on after the limit of one operation', () =>
  withDataDir(async (dataDir) => {
    await withCluster('offline', { nodes: 1, dataDir, proposalTimeoutMs: 60_000 }, async (cluster) => {
      const store = cluster.store();
      const register = (logs: string) =>
        store.registerBroker({ id: 1, addr: 'b:1', incarnationId: logs, logsId: logs, takesOver: true });
      await register('first');
      for (const name of ['a', 'b']) await store.createTopic(name, { partitions: 5_001, replicationFactor: 1 });
      await register('second');
    });
    await withUp(['--brokers=0', '--data', dataDir], async ({ url }) => {
      const elected = await printedInProcess('partition', 'elect', '--unclean', '--all', '-o', 'json', '--url', url);
      assert.is((JSON.parse(elected) as unknown[]).length, 10_002);
    });
  }));

/** `words` start a schema registry whose topic is on a broker that does not run. */
const withOfflineSchemas = (body: (words: string[]) => Promise<void>): Promise<void> =>
  withDataDir(async (dataDir) => {
    await withCluster('source', { nodes: 1, dataDir, proposalTimeoutMs: 60_000 }, async (cluster) => {
      const store = cluster.store();
      await store.registerBroker({ id: 1, addr: '127.0.0.1:1' });
      await store.createTopic('_schemas', {
        partitions: 1,
        replicationFactor: 1,
        config: { extra: { 'cleanup.policy': 'compact' } },
      });
    });
    await body([...WITH_REGISTRY, '--brokers=2', '--timeout=100s', '--data', dataDir]);
  });

test('SIGTERM ends the wait for a topic of schemas whose broker does not run', () =>
  withOfflineSchemas(async (words) => {
    // The command names its current step only on a terminal.
    const up = startCommand(words, { NODE_OPTIONS: '--import=data:text/javascript,process.stderr.isTTY=true' });
    await up.waitForOutput('the spinner', (_, stderr) =>
      /\p{sc=Braille}\S* Starting the schema registry/u.test(stderr),
    );
    const signalledAt = performance.now();
    up.child.kill('SIGTERM');
    assert.is((await up.ended).exitCode, 143);
    assert.ok(performance.now() - signalledAt < 25_000, 'the registry itself would wait for 30 seconds');
  }));

test("the registry's own timeout gives its reason, and does not blame --timeout", () =>
  withOfflineSchemas(async (words) => {
    const { exitCode, stderr } = await runCommand(words);
    assert.is(exitCode, 124);
    assert.match(stderr, /The schema registry cannot open its topic\./);
    assert.not.match(stderr, /--timeout|100s/);
  }));

test.run();
