/** The handles and warnings of `testStore()`, and the registered brokers of `testCluster()`. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { MetadataStore } from '../../../../src/index.ts';
import { Fixture } from '../../../../src/launchers/node/fixture.ts';
import { GroupCalls } from '../../../../src/metadata/store/group-calls.ts';
import { RoutedStore } from '../../../../src/metadata/store/routed-store.ts';
import { runAsTest, withTestStore } from '../../../support/fixtures.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';
import { warningsOf } from '../../../support/warnings.ts';

const test = suite('testStore()');
const BROKER = { id: 1, addr: 'one:9092' };

/** Includes inherited methods. */
function methodNamesOf({ prototype }: { readonly prototype: object }): string[] {
  if (prototype === Object.prototype) return [];
  const own = Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .filter(([name, { value }]) => name !== 'constructor' && typeof value === 'function')
    .map(([name]) => name);
  return [...own, ...methodNamesOf({ prototype: Object.getPrototypeOf(prototype) as object })];
}

test("a test's store ends with it, and that of a file follows the tests", () =>
  withTestStore({ nodes: 1 }, async (fixture) => {
    const shared = fixture.cluster.store();
    const own = await runAsTest(fixture, async (): Promise<MetadataStore> => {
      await shared.registerBroker(BROKER);
      return fixture.cluster.store();
    });
    await runAsTest(fixture, async () => {
      await rejects(own.registerBroker(BROKER), { code: 'Stopped', message: /belongs to an earlier test/ });
      assert.equal([await shared.listBrokers(), await shared.groups.list()], [[], []]);
    });
  }));

test('a test that only reaches the brokers through a Kafka client leaves nothing behind', () =>
  withTestStore({ nodes: 1, brokers: 1 }, async (fixture) => {
    await runAsTest(fixture, async () => {
      const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
      const created = await kafka.ask(fixture.cluster.bootstrapServers[0], kafka.createTopics, { topics });
      assert.is(created.topics[0]?.errorCode, 0);
    });
    await runAsTest(fixture, async () => assert.equal(await fixture.cluster.store().listTopics(), []));
  }));

test('only a write of a set-up that is discarded gets a warning, once', async () => {
  const countWarnings = async (hooks: 'set-up' | 'teardown', use: (store: MetadataStore) => unknown, options = {}) => {
    const warnings = await warningsOf(() =>
      withTestStore({ nodes: 1, ...options }, async (fixture) => {
        for (const group of [{}, {}]) {
          await runAsTest(fixture, () => fixture.cluster.store().electLeaders('preferred'));
          await fixture.beginHooks(group, hooks);
          await use(fixture.cluster.store());
          await fixture.endHooks(group);
        }
        await runAsTest(fixture, () => Promise.resolve());
      }),
    );
    return warnings.length;
  };
  const write = (store: MetadataStore) => store.electLeaders('preferred');
  assert.is(await countWarnings('set-up', write), 1);
  assert.is(await countWarnings('set-up', (store) => store.listTopics()), 0);
  assert.is(await countWarnings('teardown', write), 0);
  assert.is(await countWarnings('set-up', write, { betweenTests: 'keep' }), 0);
});

test('options that do not fit are refused', async () => {
  const start = (options: object) => withTestStore(options, (fixture) => fixture.start());
  await rejects(start({ dataDir: 'data' }), /testStore\(\) takes no dataDir/);
  await rejects(start({ stateMachine: new URL('file:///a') }), /Use testCluster\(\{ stateMachine/);
});

test('a method of another handle is undefined', () =>
  withTestStore({ nodes: 1 }, async (fixture) => {
    const cluster = await fixture.cluster;
    for (const name of ['createTopic', 'registerSchema']) assert.is(Reflect.get(cluster, name), undefined);
    const ofKafka = new Fixture({}, () => undefined).cluster;
    assert.not('store' in ofKafka || 'updateIsr' in ofKafka || 'dump' in ofKafka.node(1));
  }));

test('the store of a file has every method', () =>
  withTestStore({ nodes: 1 }, ({ cluster }) => {
    const { groups, ...methods } = cluster.store();
    assert.equal(Object.keys(methods).sort(), methodNamesOf(RoutedStore).sort());
    assert.equal(Object.keys(groups).sort(), methodNamesOf(GroupCalls).sort());
  }));

test('a test of testCluster() begins with the registered brokers of its set-up, and with no others', async () => {
  const fixture = new Fixture({ brokers: 0 }, () => undefined);
  try {
    const store = (await fixture.cluster).inProcess.store();
    const listed = async (): Promise<string[]> => (await store.listBrokers()).map(({ id, addr }) => `${id} ${addr}`);
    await runAsTest(fixture, () => store.registerBroker({ id: 9, addr: 'test:9092' }));
    const group = {};
    await fixture.beginHooks(group, 'set-up');
    for (const id of [1, 2]) await store.registerBroker({ id, addr: 'set-up:9092' });
    await store.createTopic('orders', { partitions: 2, replicationFactor: 2 });
    await fixture.endHooks(group);
    for (let turn = 0; turn < 2; turn += 1)
      await runAsTest(fixture, async () => {
        assert.equal(await listed(), ['1 set-up:9092', '2 set-up:9092']);
        await store.registerBroker({ id: 3, addr: 'test:9092' });
        await store.createTopic('events', { partitions: 3, replicationFactor: 3 });
        await store.updateBroker(1, { addr: 'moved:9092' });
        await store.unregisterBroker(2);
      });
  } finally {
    await fixture.stop();
  }
});

test("a set-up's topic returns on its brokers, after a test has removed both", async () => {
  const fixture = new Fixture({ brokers: 0 }, () => undefined);
  try {
    const store = (await fixture.cluster).inProcess.store();
    await store.registerBroker(BROKER);
    await store.createTopic('orders', { partitions: 1, replicationFactor: 1 });
    for (let turn = 0; turn < 2; turn += 1)
      await runAsTest(fixture, async () => {
        const { replicas, leader } = (await store.getPartition('orders', 0)) ?? {};
        assert.equal([replicas, leader], [[1], 1]);
        await store.deleteTopic('orders');
        await store.unregisterBroker(1);
        await store.registerBroker({ id: 2, addr: 'test:9092' });
      });
  } finally {
    await fixture.stop();
  }
});

test.run();
