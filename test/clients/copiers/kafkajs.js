/** A service of `copiers.ts`, with kafkajs. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';

const [servers, longestMs, ...routes] = process.argv.slice(2);
const print = (line) => process.stdout.write(`${line}\n`);

async function serve([groupId, input, output, clientId, startsAt]) {
  const kafka = new Kafka({ clientId, brokers: servers.split(','), logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId });
  consumer.on(consumer.events.GROUP_JOIN, () => print('noticed a rebalance'));
  consumer.on(consumer.events.CRASH, ({ payload }) => print(`noticed ${payload.error}`));
  await producer.connect();
  await consumer.subscribe({ topics: [input], fromBeginning: startsAt === 'earliest' });
  await consumer.run({
    // An automatic commit that fails is repeated only after the next message.
    autoCommit: false,
    async eachMessage({ topic, partition, message: { value, offset }, heartbeat }) {
      // kafkajs looks for a new coordinator only after six failed rounds of fetches. This ends such a round at once.
      // Otherwise, each partition would retry its commit for ten seconds in each round.
      await heartbeat();
      print(`received ${value}`);
      await sleep(Math.random() ** 4 * Number(longestMs));
      await producer.send({ topic: output, messages: [{ value: `copy of ${value}`, partition: 0 }] });
      print(`copied ${value}`);
      // It retries by itself. An evicted member fails here, and then gets the message again.
      const offsets = [{ topic, partition, offset: String(Number(offset) + 1) }];
      await consumer.commitOffsets(offsets).catch((error) => {
        print(`noticed ${error}`);
        // The coordinator may return without a rebalance, and then nothing else would commit this message.
        if (error.name === 'KafkaJSNumberOfRetriesExceeded') consumer.seek({ topic, partition, offset });
      });
    },
  });
}

await Promise.all(routes.map((route) => serve(route.split(':'))));
