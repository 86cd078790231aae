/** One cluster for all tests that use kafkajs. It is emptied after each test. `npx vitest run` runs it. */
import { startCluster } from 'conclave';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';

let cluster;
let admin;

beforeAll(async () => {
  cluster = await startCluster({ brokers: { count: 2, strict: true, eager: true } });
  admin = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
}, 60_000);
afterEach(() => cluster.reset());
afterAll(async () => {
  await admin.disconnect();
  await cluster.stop();
});

test('a topic exists as soon as it is created', async () => {
  await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 4 }] });
  const { topics } = await admin.fetchTopicMetadata({ topics: ['orders'] });
  expect(topics[0].partitions).toHaveLength(4);
});

test('the next test does not see the topic', async () => {
  expect(await admin.listTopics()).toEqual([]);
});
