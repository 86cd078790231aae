/** Tests code that uses kafkajs on real brokers, one of which is killed meanwhile. `node --test` runs it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testCluster } from 'conclave/node-test';
import { Kafka, logLevel } from 'kafkajs';

const cluster = await testCluster();

test('orders are neither lost nor repeated when the leading broker is killed', async (context) => {
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ idempotent: true });
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 }); // otherwise its end takes seconds
  context.after(() => Promise.all([producer.disconnect(), consumer.disconnect()]));

  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'first' }] });

  const [{ leader }] = await cluster.listPartitions({ topic: 'orders' });
  await cluster.broker(leader).kill();
  await producer.send({ topic: 'orders', messages: [{ value: 'second' }] });
  const [partition] = await cluster.listPartitions({ topic: 'orders' });
  assert.notEqual(partition.leader, leader);

  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  const read = [];
  await consumer.run({ eachMessage: async ({ message }) => void read.push(String(message.value)) });
  await cluster.waitForGroup('billing', { topics: ['orders'] }); // to the end of the topic, where a repetition would be
  assert.deepEqual(read, ['first', 'second']);
});
