/** The examples of the guides to messages, schemas and concepts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectKafka } from 'conclave';
import { testCluster } from 'conclave/node-test';
import { startBilling } from './shop.js';

const cluster = testCluster({ topics: ['orders', 'bills'], schemaRegistry: true });
const orders = cluster.topic('orders');

const ORDER_SCHEMA = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'total', type: 'long' }] });

test('a baseline', async () => {
  await cluster.createTopic('refunds');
  await cluster.setBaseline();
  await cluster.topic('refunds').send('tea');
  await cluster.clear();
  assert.deepEqual(await cluster.countMessages(['refunds']), [0]);
});

test('the console', async () => {
  const address = cluster.url; // such as http://127.0.0.1:41237
  assert.match(await (await fetch(address)).text(), /<html/);
});

test('a service is tested', async (t) => {
  t.after(await startBilling(cluster));
  await cluster.topic('orders').send({ key: 'a', value: { total: 5 } });
  const [bill] = await cluster.topic('bills').messages({ atLeast: 1, as: 'json' });
  assert.deepEqual(bill.value, { total: 5 });
});

test('send', async () => {
  await orders.send(['tea', 'milk']);
  await orders.send({ key: 'a', value: { total: 5 }, headers: { trace: '1' } });
  await orders.send({ key: 'a', value: null }); // a tombstone
  assert.equal((await orders.messages()).length, 4);
});

test('choose a partitioner', async () => {
  await cluster.addPartitions('orders', 4);
  await orders.send({ key: 'a', value: 'tea' }, { partitioner: 'librdkafka' });
  assert.equal((await orders.messages())[0].partition, 3);
});

test('read', async () => {
  await orders.send([
    { key: 'a', value: 'tea' },
    { key: 'b', value: 'milk' },
  ]);
  const all = await orders.messages();
  const ofKey = await orders.messages({ key: 'a' });
  const withMilk = await orders.messages({ contains: 'milk' });
  const [newest] = await orders.messages({ last: 1 });
  assert.deepEqual(all, [...ofKey, ...withMilk]);
  assert.equal(newest.value, 'milk');
});

test('wait for consumers', async (t) => {
  t.after(await startBilling(cluster));
  await cluster.waitForConsumers('billing');
  await orders.send('tea');
  await cluster.topic('bills').messages({ atLeast: 1 });
});

test('wait for results', async (t) => {
  t.after(await startBilling(cluster));
  await orders.send(['tea', 'milk']);
  const bills = await cluster.topic('bills').messages({ atLeast: 2, timeoutMs: 30_000 });
  assert.equal(bills.length, 2);
});

test('wait for commits', async (t) => {
  t.after(await startBilling(cluster));
  await orders.send('tea');
  await cluster.waitForGroup('billing');
  assert.equal((await cluster.topic('bills').messages()).length, 1); // and no second bill
});

test('replay', async () => {
  await orders.send('tea');
  await cluster.resetOffsets('billing', { to: 'earliest', topics: ['orders'] });
  assert.equal((await cluster.describeGroup('billing')).lag, 1);
});

test('age', async () => {
  await orders.send('tea');
  await cluster.age(8 * 24 * 3_600_000); // the default retention is seven days
  assert.deepEqual(await orders.messages(), []);
});

test('compact', async () => {
  await cluster.createTopic('prices', { config: { extra: { 'cleanup.policy': 'compact' } } });
  const prices = cluster.topic('prices');
  for (const value of ['3', '4']) await prices.send({ key: 'tea', value });
  await prices.compact();
  assert.equal((await prices.messages()).length, 1);
});

test('on any Kafka', async () => {
  const { bootstrapServers } = cluster;
  const kafka = await connectKafka({ bootstrapServers });
  await kafka.topic('orders').send('tea');
  await kafka.close();
  assert.equal((await orders.messages()).length, 1);
});

test('messages with schemas', async () => {
  await cluster.registerSchema('orders-value', ORDER_SCHEMA);
  await orders.send({ value: { total: 5 } }, { subject: 'orders-value' });
  const [order] = await orders.messages({ as: 'schema' });
  assert.deepEqual(order.value, { total: 5 });
});

test('an undecodable message', async () => {
  await orders.send('not Avro');
  const [order] = await orders.messages({ as: 'schema' });
  assert.ok(order.undecodable);
});

test('check a schema', async () => {
  await cluster.registerSchema('orders-value', ORDER_SCHEMA);
  const changed = { type: 'record', name: 'Order', fields: [{ name: 'currency', type: 'string' }] };
  const { isCompatible, reasons } = await cluster.checkSchema('orders-value', JSON.stringify(changed));
  assert.equal(isCompatible, false);
  assert.match(reasons.join(), /currency/);
});
