/** Two slow services in kafkajs that stay connected through all tests. `node --test` runs it. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { testCluster } from 'conclave/node-test';
import { Kafka, logLevel } from 'kafkajs';

const cluster = await testCluster({
  topics: ['orders', 'bills', 'parcels', 'prices'],
  waitForCommits: ['billing', 'shipping'],
  keptTopics: ['prices', 'metrics-*'],
});
const clients = [];

/** Stands for the code under test. It passes on everything but water. */
async function startService(groupId, input, output) {
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100 });
  clients.push(consumer, producer);
  await producer.connect();
  await consumer.subscribe({ topics: [input] });
  await consumer.run({
    async eachMessage({ message: { value } }) {
      await sleep(150); // a database
      if (String(value) !== 'water') await producer.send({ topic: output, messages: [{ value }] });
    },
  });
  await cluster.waitForConsumers(groupId);
}

before(async () => {
  await cluster.topic('prices').send({ key: 'tea', value: '3' });
  await Promise.all([startService('billing', 'orders', 'bills'), startService('shipping', 'bills', 'parcels')]);
});
after(() => Promise.all(clients.map((client) => client.disconnect())));

test('an order passes both services', async () => {
  await cluster.topic('orders').send('tea');
  await cluster.waitForIdle();
  assert.equal((await cluster.topic('parcels').messages()).length, 1);
});

test('water is not billed', async () => {
  await cluster.topic('orders').send('water');
  await cluster.waitForIdle({ waitForCommits: ['billing'] });
  assert.deepEqual(await cluster.topic('bills').messages(), []);
});

test('a test can wait for the output instead', async () => {
  await cluster.topic('orders').send('tea');
  const [bill] = await cluster.topic('bills').messages({ atLeast: 1 });
  assert.equal(bill.value, 'tea');
});

test('or for a quiet period', async () => {
  await cluster.topic('orders').send('water');
  await cluster.waitForIdle({ waitForCommits: [], quietMs: 1_000 });
  assert.deepEqual(await cluster.topic('parcels').messages(), []);
});

test('a clear waits for work in flight', async () => {
  await cluster.topic('orders').send('tea');
  const { busy } = await cluster.clear({ idleTimeoutMs: 30_000 });
  assert.deepEqual(busy, []);
});

test('the prices are there in every test', async () => {
  assert.equal((await cluster.topic('prices').messages()).length, 1);
});
