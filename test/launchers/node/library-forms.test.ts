/** Node's launcher takes the library's form of each call beside its own, and refuses arguments without an effect. */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { messageOf } from '../../../src/base/errors/errors.ts';
import { Fixture } from '../../../src/launchers/node/fixture.ts';

const test = suite("the library's forms in Node's launcher");
const fixture = new Fixture({ brokers: 2, topics: ['orders:1:2'], schemaRegistry: true }, () => undefined);
const { cluster } = fixture;
const refusalOf = (call: Promise<unknown>): Promise<string> => call.then(() => 'it was accepted', String);

test.before(() => fixture.start());
test.after(() => fixture.stop());

test('a broker is named by position or by name', async () => {
  await cluster.waitForHealthy({ brokers: true, timeoutMs: 60_000 });
  const other = 3 - ((await cluster.listPartitions('orders'))[0]?.leader ?? 0);
  assert.match(await refusalOf(cluster.moveLeader({ topic: 'orders', partition: 0 }, 9)), '9');
  assert.is(await cluster.moveLeader({ topic: 'orders', partition: 0 }, other), other);
  assert.is(await cluster.moveLeader('orders', 0, { broker: 3 - other }), 3 - other);
  const caught = { topic: 'orders', partition: 0, offset: 7, count: 1 };
  assert.is(await cluster.moveLeader(caught, other), other, 'a partition of a held request has further fields');
  for (const id of [1, 1, 2]) assert.is(await cluster.moveCoordinator({ group: 'billing' }, id), id);
  assert.is(await cluster.moveCoordinator({ group: 'billing', broker: 2 }), 2);
});

test('callbacks, records and groups work as in the library', async () => {
  const record = await cluster.recordRequests();
  const seen: string[] = [];
  const fault = await cluster.disturbRequests({ api: 'CreateTopics', hold: ({ api }) => seen.push(api) });
  const admin = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING }).admin();
  await admin.createTopics({ topics: [{ topic: 'bills' }], waitForLeaders: false }).finally(() => admin.disconnect());
  assert.equal([seen, await fault.hits()], [['CreateTopics'], 1]);
  assert.is((await record.requests('CreateTopics')).length, 1);
  for (const id of ['one', 'two']) await cluster.resetOffsets(id, { time: new Date(0), topics: ['orders'] });
  const groups = await cluster.consumerGroups({ groupIds: ['two', 'none'], consistency: 'local' });
  assert.equal(
    groups.map(({ groupId }) => groupId),
    ['two'],
  );
  assert.match(await refusalOf(cluster.evictMember('one', 'west')), 'Group "one" has no members');
});

test('a fault of the registry may have no limit', async () => {
  const outage = await cluster.disturbRegistry({ status: 503, count: Infinity });
  const { status } = await fetch(`${cluster.schemaRegistryUrl}/subjects`);
  assert.equal([status, (await outage.fired()).path, await outage.left()], [503, '/subjects', 'all']);
  await outage.end();
  assert.equal(await cluster.registryDisturbances(), []);
});

test('later options reach the cluster', async () => {
  const calls = [
    cluster.reset({ rejoinTimeoutMs: -1 }),
    cluster.rebalances('one', { consistency: 'some' as 'local' }),
    cluster.createTopic('late', { partitions: 1 }, { timeoutMs: 0 }),
    cluster.electLeaders('preferred', [{ topic: 'orders', partition: 0 }], { timeoutMs: 0 }),
    cluster.transferLeadership(1, { timeoutMs: 0 }),
    cluster.node(1).takeSnapshot({ timeoutMs: 0 }),
  ];
  for (const refusal of await Promise.all(calls.map(refusalOf)))
    assert.match(refusal, /(rejoinTimeoutMs|consistency|timeoutMs) must/);
});

test('arguments without an effect are refused', async () => {
  const loose = cluster as unknown as Record<keyof typeof cluster, (...given: unknown[]) => Promise<unknown>>;
  assert.match(
    await refusalOf(loose.moveLeader('orders', 0, 2)),
    'The options of moveLeader(topic, partition, options) must',
  );
  assert.match(await refusalOf(loose.moveCoordinator({ group: 'one' }, 1, {})), 'Argument 3 has no effect');
  assert.match(await refusalOf(loose.setBaseline(null)), 'Argument 1 has no effect in setBaseline()');
  assert.match(await refusalOf(loose.clear(['orders'])), 'must be an object');
  assert.match(await refusalOf(loose.evictMember('one', { timeoutMs: 5 })), 'timeoutMs has no effect');
});

test('a helper serves as a callback, whatever its caller adds', async (context) => {
  /* oxlint-disable typescript/unbound-method -- the second argument binds them */
  const ids = [1, 2].map(cluster.broker, cluster).map(({ id }) => id);
  const names = ['orders'].map(cluster.topic, cluster).map(({ name }) => name);
  new Set([1]).forEach(cluster.node, cluster);
  /* oxlint-enable typescript/unbound-method */
  assert.equal([ids, names], [[1, 2], ['orders']]);

  await cluster.brokerLink(1, 2).cut();
  await Promise.resolve({ earlier: 'result' }).then(cluster.heal.bind(cluster));
  assert.not.match(JSON.stringify(await cluster.call('GET /v1/broker-links')), '"isCut":true');

  const nodeContext = new (class TestContext {
    readonly signal = AbortSignal.abort();
  })();
  const vitestContext = Object.assign(() => undefined, { task: {} });
  const hook: (...given: never[]) => Promise<unknown> = cluster.listTopics.bind(cluster);
  for (const added of [context, nodeContext, vitestContext]) assert.equal(await hook(added as never), await hook());
  const loose: { heal(...given: unknown[]): Promise<void> } = cluster;
  assert.match(await refusalOf(loose.heal(1)), 'Argument 1 has no effect');
});

test('a direct call has the answers and refusals of HTTP', async () => {
  for (const [method, path] of [
    ['GET', '/livez'],
    ['GET', '/v1/topics/orders/configs'],
    ['GET', '/v1/topics/a%2Fb'],
    ['GET', '/v1/topics?dryRun=1'],
    ['GET', '/v1/nothing'],
    ['DELETE', '/v1/reset'],
  ] as const) {
    const response = await fetch(cluster.url + path, { method });
    const expected = path === '/livez' ? await response.text() : await response.json();
    const { error } = expected as { error?: { message: string } };
    assert.equal(await cluster.call(`${method} ${path}`).catch(messageOf), error?.message ?? expected);
  }
});

test.run();
