/** The examples of the guide to launchers, and of the start page for Node. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { testCluster } from 'conclave/node-test';
import { startBilling } from './shop.js';

describe('options', () => {
  const cluster = testCluster({ brokers: 1, topics: ['orders:3', 'bills'] });
  test('orders has three partitions', async () => assert.equal((await cluster.listPartitions('orders')).length, 3));
});

describe('settings', () => {
  const cluster = testCluster({
    brokers: 2,
    settings: { 'auto.create.topics.enable': false },
    arguments: ['--racks=east,west'],
  });
  test('a missing topic stays missing', () =>
    assert.rejects(cluster.topic('orders').send('tea'), { code: 'TopicNotFound' }));
});

describe('a service that stays', () => {
  const cluster = testCluster({ topics: ['orders', 'bills'], waitForCommits: ['billing'] });
  let stopBilling;
  before(async () => (stopBilling = await startBilling(cluster)));
  after(() => stopBilling());

  for (const order of ['tea', 'milk'])
    test(`${order} is billed`, async () => {
      await cluster.topic('orders').send(order);
      await cluster.waitForIdle();
      assert.equal((await cluster.topic('bills').messages()).length, 1);
    });
});

describe('reset', () => {
  const cluster = testCluster({ topics: ['orders'], betweenTests: 'reset' });

  for (const order of ['tea', 'milk'])
    test(`${order} gets offset 0`, async () => {
      assert.deepEqual(await cluster.topic('orders').send(order), [{ partition: 0, offset: 0 }]);
    });
});

describe('a set-up', () => {
  const cluster = testCluster({ brokers: 1 });
  before(() => cluster.createTopic('refunds', { partitions: 2 }));
  test('an earlier test', () => cluster.topic('refunds').send('tea'));
  test('the topic stays', async () => assert.deepEqual(await cluster.countMessages(['refunds']), [0]));
});

describe('kept topics', () => {
  const cluster = testCluster({ keptTopics: ['prices'] });
  before(() => cluster.topic('prices').send({ key: 'tea', value: '3' }));
  for (const name of ['first', 'second'])
    test(name, async () => assert.equal((await cluster.topic('prices').messages()).length, 1));
});

describe('fake timers', () => {
  const cluster = testCluster({ brokers: 1 });

  test('a message gets the time of the fake clock', async (t) => {
    t.mock.timers.enable({ now: 1_700_000_000_000 });
    await cluster.topic('orders').send('tea');
    const [order] = await cluster.topic('orders').messages();
    assert.equal(order.timestamp, 1_700_000_000_000);
  });
});

describe('early addresses', async () => {
  const cluster = await testCluster({ brokers: 1 });
  const brokers = cluster.bootstrapServers;
  test('they are set', () => assert.equal(brokers.length, 1));
});
