/** A test that passes, until an acknowledgement is lost: its producer is not idempotent. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testCluster } from 'conclave/node-test';
import { Kafka, logLevel } from 'kafkajs';

const cluster = testCluster({ topics: ['orders:1'] });

test('an order is written once', async () => {
  assert.throws(() => cluster.inProcess, /in another process/);
  const retry = { initialRetryTime: 10 };
  const kafka = new Kafka({ clientId: 'shop', brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING, retry });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] }).finally(() => producer.disconnect());
  assert.equal((await cluster.topic('orders').messages()).length, 1);
});
