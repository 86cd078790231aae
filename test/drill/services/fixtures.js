/** What the tests of the services in kafkajs share. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';

process.env.KAFKAJS_NO_PARTITIONER_WARNING = '1';

const PARTITIONS = [0, 1, 2];

export function connect(clientId) {
  const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',');
  return new Kafka({ clientId, brokers, logLevel: logLevel.NOTHING, retry: { initialRetryTime: 100, retries: 10 } });
}

const kafka = connect('test');
const admin = kafka.admin();
const producer = kafka.producer({ idempotent: true });
await Promise.all([admin.connect(), producer.connect()]);

export async function createTopic(topic, config = {}) {
  const configEntries = Object.entries(config).map(([name, value]) => ({ name, value }));
  await admin.createTopics({
    topics: [{ topic, numPartitions: PARTITIONS.length, replicationFactor: 3, configEntries }],
  });
}

export async function write(topic, messages) {
  for (const message of messages) await producer.send({ topic, messages: [message] });
}

/** Returns the committed values that the topic has now. */
export async function read(topic) {
  await write(
    topic,
    PARTITIONS.map((partition) => ({ partition, value: 'end' })),
  );
  const values = [];
  const ended = new Set();
  const consumer = kafka.consumer({ groupId: `test-${Math.random()}`, maxWaitTimeInMs: 50 });
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    async eachMessage({ partition, message }) {
      if (String(message.value) === 'end') ended.add(partition);
      else values.push(String(message.value));
    },
  });
  await until(async () => ended.size === PARTITIONS.length);
  await consumer.disconnect();
  return values;
}

/** Waits until the group has committed every message of the topic. */
export function caughtUp(groupId, topic) {
  return until(async () => {
    const [{ partitions }] = await admin.fetchOffsets({ groupId, topics: [topic] });
    const committed = new Map(partitions.map(({ partition, offset }) => [partition, Math.max(0, Number(offset))]));
    const ends = await admin.fetchTopicOffsets(topic);
    return ends.every(({ partition, high }) => committed.get(partition) === Number(high));
  });
}

/** The admin client of kafkajs does not retry when a broker is down or a coordinator moves. */
async function until(isDone) {
  const deadline = Date.now() + 30_000;
  while (!(await isDone().catch(() => false))) {
    if (Date.now() > deadline) throw new Error('waited in vain for 30 seconds');
    await sleep(50);
  }
}
