/** A service of `services.ts`, with kafkajs. */
import { Kafka, logLevel } from 'kafkajs';

// Its log would go to stdout.
const kafka = new Kafka({ brokers: process.argv[2].split(','), logLevel: logLevel.NOTHING });
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: 'billing' });
const report = (error) => process.stdout.write(`error ${error}\n`);

consumer.on(consumer.events.GROUP_JOIN, () => process.stdout.write('assigned\n'));
consumer.on(consumer.events.CRASH, ({ payload }) => report(payload.error));
await producer.connect();
await consumer.connect();
await consumer.subscribe({ topics: ['orders'] });
await consumer.run({
  eachMessage: ({ message: { key, value } }) =>
    producer.send({ topic: 'bills', messages: [{ key, value }] }).catch(report),
});
