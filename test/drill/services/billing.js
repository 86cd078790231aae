/** A service in kafkajs that adds up invoices, and its test. The argument names a bug. */
import assert from 'node:assert/strict';
import { caughtUp, connect, createTopic, write } from './fixtures.js';

const [bug] = process.argv.slice(2);
const database = { total: 0, billed: new Set() };

function bill({ key, value }) {
  if (value === null && bug !== 'expects-value') return;
  const { amount } = JSON.parse(value.toString());
  if (database.billed.has(String(key)) && bug !== 'bills-again') return;
  database.billed.add(String(key));
  database.total += amount;
}

const timing = { heartbeatInterval: 300, maxWaitTimeInMs: 100, rebalanceTimeout: 2_000, retry: { retries: 3 } };
const consumer = connect('billing').consumer({ groupId: 'billing', ...timing });
let restarting;

async function eachMessage({ topic, partition, message }) {
  try {
    bill(message);
  } catch (error) {
    // No later attempt can bill this message, and skipping it would lose money.
    process.stderr.write(`${error.stack}\n`);
    process.exit(1);
  }
  await consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }]).catch(() => {
    // After a failed commit, kafkajs may stop, or keep asking the former coordinator.
    restarting ??= consumer.stop().then(start);
  });
}

async function start() {
  restarting = undefined;
  await consumer.subscribe({ topic: 'invoices', fromBeginning: true });
  await consumer.run({ autoCommit: false, eachMessage });
}

await createTopic('invoices', { 'cleanup.policy': 'compact' });
await write(
  'invoices',
  [1, 2, 3, 4, 5, 6].map((amount) => ({ key: `invoice-${amount}`, value: JSON.stringify({ amount }) })),
);
await start();
await caughtUp('billing', 'invoices');
await consumer.disconnect();
assert.equal(database.total, 21);
process.exit();
