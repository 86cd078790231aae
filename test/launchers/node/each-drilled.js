/** Two tests with one client and topic. Only the second breaks if a write is denied. */
import { test } from 'node:test';
import { testCluster } from 'conclave/node-test';
import { Kafka, logLevel } from 'kafkajs';

const cluster = testCluster({ topics: ['orders:1'] });

async function order() {
  const kafka = new Kafka({ clientId: 'shop', brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] }).finally(() => producer.disconnect());
}

test('sends again', () => order().catch(order));

test('logs in with password=sesame and gives up', () => order());
