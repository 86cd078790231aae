/** Transactions of a real client: outcomes, offsets, fencing, time-outs, and brokers that end in between. */
import { Kafka, logLevel, type Producer } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { startCluster } from './clusters.ts';
import { eventually } from '../support/deadline.ts';

const test = suite('transactions of kafkajs');
let cluster: Cluster;
let kafka: Kafka;

test.before(async () => {
  cluster = await startCluster({ nodes: 1, brokers: 3, proposalTimeoutMs: 30_000 });
  kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING, retry: { retries: 20 } });
});
test.before.each(() => cluster.reset());
test.after(() => cluster.stop());

async function begin(transactionalId: string, transactionTimeout = 60_000): Promise<Producer> {
  const producer = kafka.producer({ transactionalId, transactionTimeout, idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  return producer;
}

/** Reads the topic as it is now, up to this message. */
async function readUpTo(topic: string, last: string): Promise<string[]> {
  const consumer = kafka.consumer({ groupId: `readers-${last}`, maxWaitTimeInMs: 100 });
  const values: string[] = [];
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) });
  await eventually(() => values.includes(last), `the message ${last}`);
  await consumer.disconnect();
  return values;
}

test('readers see committed messages, with their offsets, and no aborted ones', async () => {
  const producer = await begin('orders');
  await cluster.store().createTopic('in', { partitions: 1, replicationFactor: 3 });
  for (const [offset, value] of ['one', 'two', 'three'].entries()) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'out', messages: [{ value }] });
    const partitions = [{ partition: 0, offset: String(offset) }];
    await transaction.sendOffsets({ consumerGroupId: 'workers', topics: [{ topic: 'in', partitions }] });
    await (value === 'three' ? transaction.abort() : transaction.commit());
  }
  await producer.send({ topic: 'out', messages: [{ value: 'last' }] });
  assert.equal(await readUpTo('out', 'last'), ['one', 'two', 'last']);
  const [committed] = await cluster.store().groups.fetchOffsets('workers');
  assert.is(committed?.offset, 1);
  await producer.disconnect();
});

test('a producer that begins with the same id fences the earlier one', async () => {
  const earlier = await begin('fenced');
  const transaction = await earlier.transaction();
  await transaction.send({ topic: 'out', messages: [{ value: 'lost' }] });
  const later = await begin('fenced');
  const next = await later.transaction();
  await next.send({ topic: 'out', messages: [{ value: 'kept' }] });
  await next.commit();
  const refused = await transaction.commit().then(
    () => 'committed',
    () => 'refused',
  );
  assert.is(refused, 'refused');
  assert.equal(await readUpTo('out', 'kept'), ['kept']);
  await Promise.all([earlier, later].map((producer) => producer.disconnect()));
});

test('a transaction that its producer leaves open is aborted after its time-out', async () => {
  const silent = await begin('silent', 500);
  const transaction = await silent.transaction();
  await transaction.send({ topic: 'out', messages: [{ value: 'left open' }] });
  const other = kafka.producer();
  await other.connect();
  await other.send({ topic: 'out', messages: [{ value: 'after' }] });
  assert.equal(await readUpTo('out', 'after'), ['after']);
  await Promise.all([silent, other].map((producer) => producer.disconnect()));
});

test('a transaction goes on while each broker is killed once', async () => {
  const producer = await begin('killed');
  const transaction = await producer.transaction();
  for (const id of cluster.brokerIds) {
    await transaction.send({ topic: 'out', messages: [{ value: `before ${id}` }] });
    await cluster.broker(id).kill();
    await transaction.send({ topic: 'out', messages: [{ value: `after ${id}` }] });
    await cluster.broker(id).restart();
    await eventually(async () => {
      const partitions = await cluster.store().listPartitions('out');
      return partitions.every(({ isr }) => isr.length === 3);
    }, 'all replicas to be in sync');
  }
  await transaction.commit();
  await producer.send({ topic: 'out', messages: [{ value: 'last' }] });
  const expected = cluster.brokerIds.flatMap((id) => [`before ${id}`, `after ${id}`]);
  assert.equal(await readUpTo('out', 'last'), [...expected, 'last']);
  await producer.disconnect();
});

test.run();
