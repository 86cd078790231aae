/** A first test: an order from kafkajs is read after its broker was killed. `node --test` runs it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testCluster } from 'conclave/node-test'; // or conclave/vitest, or conclave/jest
import { Kafka } from 'kafkajs';

const cluster = testCluster({ topics: ['orders'] });

test('an order outlives a broker', async () => {
  const producer = new Kafka({ brokers: cluster.bootstrapServers }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] });
  await producer.disconnect();

  const [{ leader }] = await cluster.listPartitions({ topic: 'orders' });
  await cluster.broker(leader).kill(); // like kill -9
  const [order] = await cluster.topic('orders').messages();
  assert.equal(order.value, 'tea');
  const [partition] = await cluster.listPartitions({ topic: 'orders' });
  assert.notEqual(partition.leader, leader); // another broker has taken over
});
