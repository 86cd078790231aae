/** A fixture that gives each test a new cluster warns where it cannot, and of what a set-up loses. */
import { spawnSync } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { MachineTestCluster, TestStoreOptions } from '../../../../src/launchers/node/clusters/machine-cluster.ts';
import { Fixture } from '../../../../src/launchers/node/fixture.ts';
import bank from '../../../support/machines/bank-machine.ts';
import { runAsTest, withTestStore, type StoreFixture } from '../../../support/fixtures.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';
import { warningsOf } from '../../../support/warnings.ts';
import { inRepository } from '../../programs.ts';

const test = suite('tests that share a cluster');
const WATCH = /^A watch, view or event stream from before the tests has ended.*beforeEach[^\n]*$/;
const CLIENT = /^A client from before the tests has lost its brokers[^\n]*$/;
const ADDRESS = /^An address that was read before the tests is outdated[^\n]*$/;

type SetUp = (cluster: MachineTestCluster) => unknown;

async function runSetUps(fixture: StoreFixture, setUp: SetUp): Promise<void> {
  for (const group of [{}, {}]) {
    await fixture.beginHooks(group, 'set-up');
    await setUp(fixture.cluster);
    await fixture.endHooks(group);
    await runAsTest(fixture, () => fixture.cluster.status());
  }
}

async function warningsOfSetUp(setUp: SetUp, options: TestStoreOptions = {}): Promise<string> {
  const run = () => withTestStore({ nodes: 1, ...options }, (fixture) => runSetUps(fixture, setUp));
  return (await warningsOf(run)).join('\n');
}

test('an open watch, view or event stream of a set-up gets one warning', async () => {
  assert.match(await warningsOfSetUp((cluster) => cluster.store().watch()), WATCH);
  assert.match(await warningsOfSetUp((cluster) => cluster.store().view()), WATCH);
  assert.match(await warningsOfSetUp((cluster) => cluster.events()), WATCH);
  assert.match(await warningsOfSetUp((cluster) => cluster.watchLinks()), WATCH);
  assert.is(await warningsOfSetUp((cluster) => cluster.store().watch(), { betweenTests: 'keep' }), '');
});

test('one that the set-up has ended gets none', async () => {
  const warnings = await warningsOfSetUp(async (cluster) => {
    const view = await cluster.store().view();
    assert.equal(view.listTopics(), []);
    view.close();
    await cluster.store().watch()[Symbol.asyncIterator]().return?.();
    for await (const _ of cluster.store().watch({ signal: AbortSignal.abort() })) assert.unreachable();
  });
  assert.is(warnings, '');
});

test('a spy can replace a method of such a view', async () => {
  const warnings = await warningsOfSetUp(async (cluster) => {
    const view = await cluster.store().view();
    const spy = view.close.bind(view);
    view.close = spy;
    assert.is(Reflect.get(view, 'close'), spy);
    view.close();
  });
  assert.is(warnings, '');
});

test("an open watch of a user's query gets the warning too", async () => {
  const stateMachine = pathToFileURL(inRepository('test/support/machines/bank-machine.ts'));
  const fixture: StoreFixture = new Fixture({ stateMachine, nodes: 1, proposalTimeoutMs: 60_000 }, () => undefined);
  const run = () => runSetUps(fixture, (cluster) => cluster.watch(bank).balance('ann'));
  assert.match((await warningsOf(run).finally(() => fixture.stop())).join('\n'), WATCH);
});

test('a Kafka client of a set-up gets one warning, and an address that it has only read gets another', async () => {
  const connect: SetUp = (cluster) => kafka.ask(cluster.broker(1).address, kafka.metadata, { topics: [] });
  assert.match(await warningsOfSetUp(connect, { brokers: 1 }), CLIENT);
  assert.match(await warningsOfSetUp((cluster) => cluster.bootstrapServers, { brokers: 1 }), ADDRESS);
  assert.match(
    await warningsOfSetUp((cluster) => kafka.ask(cluster.bootstrapServers.join(), kafka.metadata, { topics: [] }), {
      brokers: 1,
    }),
    CLIENT,
  );
});

test('concurrent tests get one warning, unless they share on purpose or leave the cluster alone', async () => {
  const warningsOfPair = async (names: string[], use: SetUp, options: TestStoreOptions = {}): Promise<string> => {
    const run = async (fixture: StoreFixture): Promise<void> => {
      for (const group of [1, 2]) {
        const tests = names.map((name) => ({ name }));
        await Promise.all(tests.map((each) => fixture.beginTest(each, each.name, group, Infinity)));
        await use(fixture.cluster);
        for (const each of tests) await fixture.endTest(each);
      }
    };
    return (await warningsOf(() => withTestStore({ nodes: 1, ...options }, run))).join('\n');
  };
  const use: SetUp = (cluster) => cluster.status();
  assert.match(await warningsOfPair(['a', 'b'], use), /^Concurrent tests share one cluster of testStore\(\)[^\n]*$/);
  assert.match(await warningsOfPair(['a', 'a > b', 'a > c'], use), /^Concurrent tests/);
  assert.is(await warningsOfPair(['a', 'a > b'], use), '');
  assert.is(await warningsOfPair(['a', 'b'], use, { betweenTests: 'keep' }), '');
  assert.is(await warningsOfPair(['a', 'b'], () => undefined), '');
});

function countUvuWarnings(body: string): number {
  const script = `
    import { testStore } from 'conclave/uvu';
    import { suite, test } from 'uvu';
    const other = suite('other');
    const options = { nodes: 1, proposalTimeoutMs: 60_000 };
    ${body}`;
  const options = { cwd: inRepository('.'), encoding: 'utf8', timeout: 120_000 } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], options);
  assert.is(status, 0, stdout + stderr);
  return stderr.split('outside the suites that were passed to testStore()').length - 1;
}

test('a suite of uvu that was not passed gets one warning', () => {
  const countWarnings = (passed: string): number =>
    countUvuWarnings(`
      const cluster = testStore(${passed}, options);
      const use = () => cluster.store().listBrokers();
      for (const each of [other, test]) each.before(use), each.after(use), each('one', use), each('two', use);
      await use();
      other.run();
      test.run();`);
  assert.equal(['test', "suite('never run')", '[other, test]'].map(countWarnings), [1, 1, 0]);
});

test('a second awaited fixture gets none, although uvu has begun its run', () => {
  const script = `
    for (const each of [other, test]) {
      const store = (await testStore(each, options)).store();
      each('one', () => store.listBrokers());
      each.run();
    }`;
  assert.is(countUvuWarnings(script), 0);
});

test.run();
