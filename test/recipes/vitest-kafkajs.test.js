/** A service in kafkajs that starts once, and stays connected through all tests. `npx vitest run` runs it. */
import { testCluster } from 'conclave/vitest';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, expect, test } from 'vitest';

const cluster = testCluster({ topics: ['orders', 'bills'], waitForCommits: ['billing'] });
let stopBilling;

/** Stands for the code under test. It bills every order but water. */
async function startBilling(brokers) {
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'billing' });
  await producer.connect();
  await consumer.subscribe({ topics: ['orders'] });
  await consumer.run({
    async eachMessage({ message }) {
      const order = String(message.value);
      if (order !== 'water') await producer.send({ topic: 'bills', messages: [{ value: `bill for ${order}` }] });
    },
  });
  return () => Promise.all([consumer.disconnect(), producer.disconnect()]);
}

beforeAll(async () => {
  stopBilling = await startBilling(cluster.bootstrapServers);
  await cluster.waitForConsumers('billing');
}, 60_000);
afterAll(() => stopBilling(), 60_000);

test.each(['tea', 'milk'])('%s is billed', async (order) => {
  await cluster.topic('orders').send(order);
  expect(await cluster.topic('bills').messages({ atLeast: 1 })).toMatchObject([{ value: `bill for ${order}` }]);
});

test('water is free', async () => {
  await cluster.topic('orders').send('water');
  await cluster.waitForIdle(); // no message will come that the test could wait for
  expect(await cluster.topic('bills').messages()).toEqual([]);
});
