/**
 * An Avro consumer in kafkajs, and its test. The argument names a bug.
 * The libraries are installed in the working folder.
 */
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';

const require = createRequire(`${process.cwd()}/`);
const { Kafka, logLevel, Partitioners } = require('kafkajs');
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');

const [bug] = process.argv.slice(2);
const { KAFKA_BOOTSTRAP_SERVERS, SCHEMA_REGISTRY_URL: host } = process.env;
const connect = (clientId) =>
  new Kafka({ clientId, brokers: KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.NOTHING });
const registry = new SchemaRegistry({ host });
const items = new Set();

async function eachMessage({ message }) {
  for (;;) {
    try {
      items.add((await registry.decode(message.value)).item);
      return;
    } catch (error) {
      const mayPass = error.status >= 500;
      if (bug === 'skips-all' || (!mayPass && bug !== 'retries-all')) return;
      await sleep(200);
    }
  }
}

const consumer = connect('avro-reader').consumer({ groupId: 'readers', maxWaitTimeInMs: 100 });
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({ eachMessage });

const writing = new SchemaRegistry({ host });
const schema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'item', type: 'string' }] });
const { id } = await writing.register({ type: 'AVRO', schema }, { subject: 'orders-value' });
const producer = connect('test').producer({ createPartitioner: Partitioners.DefaultPartitioner });
await producer.connect();
for (const item of ['tea', 'milk', 'sugar'])
  await producer.send({ topic: 'orders', messages: [{ key: item, value: await writing.encode(id, { item }) }] });

for (const end = Date.now() + 20_000; items.size < 3 && Date.now() < end;) await sleep(50);
if (items.size === 3) await consumer.disconnect();
process.exit(items.size === 3 ? 0 : 1);
