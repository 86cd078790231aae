/** A service in kafkajs that publishes orders, and its test. The argument names a bug. */
import assert from 'node:assert/strict';
import { connect, createTopic, read } from './fixtures.js';

const [bug] = process.argv.slice(2);

async function publish(orders) {
  const producer = connect('orders').producer({ idempotent: bug !== 'not-idempotent' && bug !== 'acks-1' });
  await producer.connect();
  const messages = orders.map((order) => ({ key: order, value: order }));
  // When one call spans several brokers, kafkajs 2.2.4 drops the messages of a partition that has moved.
  const calls = bug === 'one-send' ? [messages] : messages.map((message) => [message]);
  for (const each of calls) await producer.send({ topic: 'orders', messages: each, acks: bug === 'acks-1' ? 1 : -1 });
  await producer.disconnect();
}

const orders = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
await createTopic('orders');
await publish(orders);
assert.deepEqual((await read('orders')).sort(), orders);
process.exit();
