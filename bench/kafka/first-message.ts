/** How long a new consumer group waits for its first message, with kafkajs. */
import { EventEmitter, once } from 'node:events';
import { startCluster } from '../../src/index.ts';
import { median, type Figure } from '../report/figure.ts';
import { importInstalled, notInstalled } from '../peers/availability.ts';

const TOPIC = 'first';
const GOAL_MS = 200;
const ANSWER_MS = 10_000;

export async function measureFirstMessage(rounds: number): Promise<Figure> {
  const kafkajs = await importInstalled(() => import('kafkajs'));
  if (kafkajs === null) return notInstalled('kafkajs', 'npm install --no-save kafkajs');
  await using cluster = await startCluster({ brokers: 1 });
  const kafka = new kafkajs.Kafka({ brokers: [...cluster.bootstrapServers], logLevel: kafkajs.logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: TOPIC, messages: [{ value: 'first' }] });
  await producer.disconnect();
  const waitsMs: number[] = [];
  for (let round = 0; round <= rounds; round += 1) {
    const consumer = kafka.consumer({ groupId: `group-${round}` });
    await consumer.connect();
    const connectedAt = performance.now();
    const heard = new EventEmitter();
    const first = once(heard, 'message', { signal: AbortSignal.timeout(ANSWER_MS) });
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    await consumer.run({
      eachMessage() {
        heard.emit('message');
        return Promise.resolve();
      },
    });
    await first;
    if (round > 0) waitsMs.push(performance.now() - connectedAt); // the first compiles the code
    await consumer.disconnect();
  }
  return {
    name: 'first message of a new kafkajs group',
    value: median(waitsMs),
    unit: 'ms',
    repeats: waitsMs,
    goal: { atMost: GOAL_MS },
    note: 'of these the broker waits 50 ms for more members',
  };
}
