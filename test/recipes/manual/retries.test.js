/** The tests of the guide to retries and dead letters. */

import assert from 'node:assert/strict';
import { after, beforeEach, test } from 'node:test';
import { testCluster } from 'conclave/node-test';
import { startPayments } from './payments.js';

const cluster = await testCluster({
  topics: ['orders', 'orders.retry', 'orders.dead', 'payments'],
  waitForCommits: ['payments'],
});

let failuresLeft;
beforeEach(() => (failuresLeft = 0));

async function charge() {
  if (failuresLeft-- > 0) throw new Error('the bank is down');
}

const stop = await startPayments(cluster.bootstrapServers, charge);
await cluster.waitForConsumers('payments');
after(stop);

test('an order is paid at the second attempt', async () => {
  failuresLeft = 1;
  await cluster.topic('orders').send('tea');
  await cluster.waitForIdle();
  assert.deepEqual(await cluster.countMessages(['payments', 'orders.retry', 'orders.dead']), [1, 1, 0]);
});

test('an order is given up after three attempts', async () => {
  failuresLeft = Infinity;
  await cluster.topic('orders').send('tea');
  await cluster.waitForIdle();
  const [letter] = await cluster.topic('orders.dead').messages();
  assert.deepEqual(letter.headers, { attempts: '3', error: 'the bank is down' });
});

test('a dead letter outlasts a refused write', async () => {
  failuresLeft = Infinity;
  const fault = await cluster.disturbRequests({ api: 'Produce', topic: 'orders.dead', error: 'NOT_ENOUGH_REPLICAS' });
  await cluster.topic('orders').send('tea');
  await fault.fired();
  await cluster.waitForIdle();
  assert.equal((await cluster.topic('orders.dead').messages()).length, 1);
});

test('a wait names the group that is behind', async () => {
  failuresLeft = 1;
  await cluster.topic('orders').send('tea');
  await assert.rejects(cluster.waitForIdle({ timeoutMs: 200 }), /payments/);
});
