/**
 * A service in kafkajs that books each request exactly once, in a transaction, and its test. The argument names a bug.
 */
import assert from 'node:assert/strict';
import { caughtUp, connect, createTopic, read, write } from './fixtures.js';

const [bug] = process.argv.slice(2);
const kafka = connect('transfers');
const admin = kafka.admin();
let producer;

/** A new producer ends the transaction of the one before. */
async function renewProducer() {
  await producer?.disconnect();
  producer = kafka.producer({ transactionalId: 'transfers', idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  await (await producer.transaction()).abort();
}

async function book({ topic, partition, message }) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'bookings', messages: [{ key: message.key, value: message.value }] });
  const partitions = [{ partition, offset: String(Number(message.offset) + 1) }];
  await transaction.sendOffsets({ consumerGroupId: 'transfers', topics: [{ topic, partitions }] });
  await transaction.commit();
}

async function isBooked({ topic, partition, message }) {
  const [{ partitions }] = await admin.fetchOffsets({ groupId: 'transfers', topics: [topic] });
  return partitions.some((each) => each.partition === partition && Number(each.offset) > Number(message.offset));
}

async function start() {
  await Promise.all([admin.connect(), renewProducer()]);
  const consumer = kafka.consumer({ groupId: 'transfers', heartbeatInterval: 300, maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topic: 'requests', fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    async eachMessage(request) {
      if (await isBooked(request)) return;
      for (;;) {
        try {
          return await book(request);
        } catch {
          await renewProducer();
          // A commit that has failed may have taken effect.
          if (bug !== 'repeats-commit' && (await isBooked(request))) return;
        }
      }
    },
  });
  return consumer;
}

const requests = ['a', 'b', 'c', 'd'];
await Promise.all([createTopic('requests'), createTopic('bookings')]);
await write(
  'requests',
  requests.map((request) => ({ key: request, value: request })),
);
const service = await start();
await caughtUp('transfers', 'requests');
await service.disconnect();
assert.deepEqual((await read('bookings')).sort(), requests);
process.exit();
