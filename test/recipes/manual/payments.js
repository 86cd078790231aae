/** The service of the guide to retries and dead letters. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel, Partitioners } from 'kafkajs';

const MAX_ATTEMPTS = 3;
const BACK_OFF_MS = 400;

export async function startPayments(brokers, charge) {
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const consumer = kafka.consumer({ groupId: 'payments', maxWaitTimeInMs: 100 });

  async function eachMessage({ message: { value, headers } }) {
    const attempt = Number(headers.attempts ?? 0) + 1;
    if (attempt > 1) await sleep(BACK_OFF_MS);
    const [topic, error] = await charge(String(value)).then(
      () => ['payments', ''],
      ({ message }) => [attempt < MAX_ATTEMPTS ? 'orders.retry' : 'orders.dead', message],
    );
    await producer.send({ topic, messages: [{ value, headers: { attempts: String(attempt), error } }] });
  }

  await producer.connect();
  await consumer.subscribe({ topics: ['orders', 'orders.retry'] });
  await consumer.run({ eachMessage });
  return () => consumer.disconnect().then(() => producer.disconnect());
}
