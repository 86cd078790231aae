/** The examples of the guides to faults and to troubleshooting. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { testCluster } from 'conclave/node-test';
import { connectProducer, startBilling } from './shop.js';

const cluster = testCluster({ topics: ['orders', 'bills'], nodes: 3, schemaRegistry: true, arguments: ['--advice'] });
const orders = cluster.topic('orders');
let producer;

beforeEach(async () => (producer = await connectProducer(cluster)));
afterEach(() => producer.disconnect());

const placeOrder = (value) => producer.send({ topic: 'orders', messages: [{ value }] });

test('kill a leader', async () => {
  await placeOrder('tea');
  const [{ leader }] = await cluster.listPartitions({ topic: 'orders' });
  await cluster.broker(leader).kill();

  await placeOrder('milk'); // the producer finds the new leader
  assert.equal((await orders.messages()).length, 2);
});

test('restart a broker', async () => {
  await cluster.broker(2).kill();
  await cluster.broker(2).restart({ wipe: true });
  await cluster.waitForHealthy({ brokers: true }); // all replicas are in sync again
});

test('freeze a broker', async () => {
  const [{ leader }] = await cluster.listPartitions({ topic: 'orders' });
  await cluster.broker(leader).pause();
  const placing = placeOrder('tea'); // hangs
  await cluster.broker(leader).resume();
  await placing;
});

test('disturb replication', async () => {
  await cluster.brokerLink(1, 2).delay(200);
  await cluster.brokerLink(1, 3).cut();
  await cluster.heal();
});

test('return an error', async () => {
  const fault = await cluster.disturbRequests({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', count: 2 });
  await placeOrder('tea'); // the third attempt succeeds
  assert.equal(await fault.hits(), 2);
});

test('lose a response', async () => {
  const fault = await cluster.disturbRequests({ api: 'Produce', afterEffect: true, disconnect: true });
  await placeOrder('tea');
  await fault.fired(); // fails if no request was hit
  assert.equal((await orders.messages()).length, 2);
});

test('make requests slow', async () => {
  const slow = await cluster.disturbRequests({ api: 'Produce', topic: 'orders', delayMs: 200, count: Infinity });
  await placeOrder('tea');
  await slow.end();
  assert.equal(await slow.hits(), 1);
});

test('cause an outage', async () => {
  await cluster.disturbRequests({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', durationMs: 300 });
  await placeOrder('tea'); // succeeds if the producer retries for long enough
  assert.equal((await orders.messages()).length, 1);
});

test('hold messages back', async (t) => {
  t.after(await startBilling(cluster));
  const [{ end }] = await orders.offsets();
  const gate = await cluster.disturbRequests({ topic: 'orders', endFetchAt: end + 1, count: Infinity });
  await orders.send(['tea', 'milk']);
  assert.equal((await cluster.topic('bills').messages({ atLeast: 1 })).length, 1);

  await gate.end();
  await cluster.topic('bills').messages({ atLeast: 2 });
});

test('choose the exact moment', async () => {
  const fault = await cluster.disturbRequests({
    api: 'Produce',
    when: ({ clientId }) => clientId === 'shop',
    hold: ({ partitions }) => cluster.moveLeader(partitions[0]),
  });
  await placeOrder('tea');
  await fault.fired();
});

test('rebalance a group', async (t) => {
  t.after(await startBilling(cluster));
  await cluster.rebalanceGroup('billing');
  await cluster.evictMember('billing');
  await cluster.waitForConsumers('billing'); // the service has joined again
});

test('expire a transaction', async (t) => {
  const payer = await connectProducer(cluster, { transactionalId: 'payer' });
  t.after(() => payer.disconnect());
  const transaction = await payer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'tea' }] });
  await cluster.expireTransaction('payer');
  await assert.rejects(transaction.commit());
});

test('move a leader or a coordinator', async () => {
  const leader = await cluster.moveLeader('orders', 0);
  const coordinator = await cluster.moveCoordinator({ group: 'billing' });
  assert.ok([leader, coordinator].every((id) => [1, 2, 3].includes(id)));
});

test('the registry fails', async () => {
  await cluster.disturbRegistry({ path: '/schemas/ids/*', status: 503, count: 4 });
  const response = await fetch(`${cluster.schemaRegistryUrl}/schemas/ids/1`);
  assert.equal(response.status, 503);
});

test('kill a node', async () => {
  await cluster.node(3).kill();
  assert.equal((await cluster.status()).healthy, false);
  await cluster.node(3).restart();
  await cluster.waitForHealthy();
});

test('disturb the links of nodes', async () => {
  await cluster.link(1, 2).setFaults({ delayMs: [5, 20], dropRate: 0.1 });
  await cluster.partition([[1, 2], [3]]);
  await cluster.heal();
});

test('record requests', async () => {
  const record = await cluster.recordRequests();
  await placeOrder('tea');
  const [{ request }] = await record.requests({ api: 'Produce' });
  assert.equal(request.acks, -1);
});

test('advice', async () => {
  await producer.send({ topic: 'orders', acks: 1, messages: [{ value: 'tea' }] });
  const findings = await cluster.findings();
  assert.ok(findings.some(({ rule }) => rule === 'weak-acks'));
});

test('the errors of a client', async () => {
  await cluster.disturbRequests({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' });
  await placeOrder('tea');
  const shop = (await cluster.clients()).find(({ clientId }) => clientId === 'shop');
  assert.equal(shop.errors[0].error, 'NOT_ENOUGH_REPLICAS');
});

test('the cause of a rebalance', async (t) => {
  t.after(await startBilling(cluster));
  const [last] = await cluster.rebalances('billing');
  assert.equal(last.causes[0].kind, 'joined');
});
