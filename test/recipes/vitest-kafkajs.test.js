/** A service in kafkajs that starts once, and stays connected through all tests. `npx vitest run` runs it. */
import { startCluster } from 'conclave';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';

let cluster;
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
  cluster = await startCluster({ brokers: { count: 2, strict: true, eager: true } });
  for (const topic of ['orders', 'bills'])
    await cluster.store().createTopic(topic, { partitions: 1, replicationFactor: 2 });
  await cluster.setBaseline();
  stopBilling = await startBilling(cluster.bootstrapServers);
  await cluster.waitForConsumers('billing');
}, 60_000);
beforeEach(() => cluster.clear({ idleTimeoutMs: 3_000 }));
afterAll(async () => {
  await stopBilling();
  await cluster.stop();
}, 60_000);

test.each(['tea', 'milk'])('%s is billed', async (order) => {
  await cluster.topic('orders').send(order);
  expect(await cluster.topic('bills').messages({ atLeast: 1 })).toMatchObject([{ value: `bill for ${order}` }]);
});

test('water is free', async () => {
  await cluster.topic('orders').send('water');
  await cluster.waitForIdle(); // no message will come that the test could wait for
  expect(await cluster.topic('bills').messages()).toEqual([]);
});
