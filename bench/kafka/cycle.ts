/**
 * How long does one test take? It creates a topic, writes, reads in a new group, commits, closes and deletes the topic.
 * Three Conclave brokers are compared with one warm Apache Kafka broker, which has no initial rebalance delay. The same
 * brokers then run the suite with a long-running service.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ICustomPartitioner, Kafka } from 'kafkajs';
import { must } from '../../src/base/errors/assert.ts';
import { startCluster } from '../../src/index.ts';
import { importInstalled, notInstalled } from '../peers/availability.ts';
import { median, type Figure } from '../report/figure.ts';
import type { Settings } from '../settings.ts';
import { BROKERS, HOW_TO_GET_KAFKA, isReference, jarsOf } from './contenders.ts';
import { LONG_RUN } from './jars.ts';
import { startJava } from './java-client.ts';
import { startKafka } from './server.ts';
import { measureSuite } from './suite.ts';

const STEPS = ['create', 'write', 'read', 'close', 'delete'];
const MESSAGES = 10;
const KAFKA = 'Apache Kafka';
const EAGER = 'Conclave, eager';

interface Client {
  readonly name: string;
  /** The goal, as a multiple of Apache Kafka's speed. */
  readonly goal: number;
  /** Only the last third of the rounds is counted. */
  readonly rounds: number;
  /** Resolves with the milliseconds at the start and after each step. */
  run(servers: readonly string[], topic: string): Promise<number[]>;
}

export async function measureCycle(settings: Settings): Promise<Figure[]> {
  const jars = jarsOf(settings);
  if (jars === null) return [notInstalled('the cycle of a test beside Apache Kafka', HOW_TO_GET_KAFKA)];
  const kafkajs = await importInstalled(() => import('kafkajs'));
  await using kafka = await startKafka({ jars, count: 1, flags: LONG_RUN });
  await using plain = await startCluster({ brokers: BROKERS });
  await using eager = await startCluster({ brokers: { count: BROKERS, eager: true } });
  using java = startJava(jars, 'Cycle.java');
  const sides = { [KAFKA]: kafka.addresses, Conclave: plain.bootstrapServers, [EAGER]: eager.bootstrapServers };
  const inJava = (protocol: string, goal: number): Client => ({
    name: `Java client, ${protocol} protocol`,
    goal,
    rounds: settings.quick ? 3 : 36,
    async run(servers, topic) {
      java.write(`${servers.join()} ${topic} ${MESSAGES} ${protocol}`);
      return JSON.parse(await java.read()) as number[];
    },
  });
  const figures = [...(await measure(inJava('classic', 3), sides)), ...(await measure(inJava('consumer', 1.8), sides))];
  if (kafkajs === null) figures.push(notInstalled('kafkajs', 'npm install --no-save kafkajs@2.2.4'));
  else {
    const { Kafka: Library, logLevel, Partitioners } = kafkajs.default;
    const run: Client['run'] = (servers, topic) =>
      inKafkajs(
        new Library({ brokers: [...servers], logLevel: logLevel.NOTHING }),
        topic,
        Partitioners.DefaultPartitioner,
      );
    figures.push(...(await measure({ name: 'kafkajs', goal: 10, rounds: settings.quick ? 1 : 9, run }, sides)));
  }
  // The suite comes last, since its service would slow the cycles.
  const suite = await measureSuite(jars, { kafka: kafka.addresses, conclave: eager }, settings.quick ? 1 : 18);
  return [...figures, ...suite];
}

async function inKafkajs(kafka: Kafka, topic: string, createPartitioner: ICustomPartitioner): Promise<number[]> {
  const admin = kafka.admin();
  const consumer = kafka.consumer({ groupId: topic });
  const producer = kafka.producer({ createPartitioner });
  const messages = Array.from({ length: MESSAGES }, (_, number) => ({ key: `k${number}`, value: 'v' }));
  const write = async (): Promise<void> => {
    await producer.connect();
    await producer.send({ topic, messages });
    await producer.disconnect();
  };
  const committed = async (): Promise<number> => {
    const [found] = await admin.fetchOffsets({ groupId: topic, topics: [topic] });
    return (found?.partitions ?? []).reduce((sum, { offset }) => sum + Math.max(0, Number(offset)), 0);
  };
  const read = async (): Promise<void> => {
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachMessage: () => Promise.resolve() });
    while ((await committed()) < MESSAGES) await sleep(1);
  };
  const create = (): Promise<unknown> => admin.createTopics({ topics: [{ topic, numPartitions: 3 }] });
  await admin.connect();
  const times = [performance.now()];
  for (const step of [
    create,
    write,
    read,
    () => consumer.disconnect(),
    () => admin.deleteTopics({ topics: [topic] }),
  ]) {
    await step();
    times.push(performance.now());
  }
  await admin.disconnect();
  return times;
}

async function measure(client: Client, sides: Readonly<Record<string, readonly string[]>>): Promise<Figure[]> {
  const cycles = new Map(Object.keys(sides).map((name) => [name, [] as number[][]]));
  for (let round = 0; round < client.rounds; round += 1) {
    for (const [name, servers] of Object.entries(sides)) {
      const times = await client.run(servers, `cycle-${randomUUID()}`);
      if (round >= Math.floor((client.rounds * 2) / 3)) cycles.get(name)?.push(times);
    }
  }
  const figures = new Map([...cycles].map(([name, all]) => [name, figureOf(client, name, all)]));
  const ofKafka = must(figures.get(KAFKA), KAFKA);
  const ofEager = must(figures.get(EAGER), EAGER);
  const ratio = { value: ofKafka.value / ofEager.value, unit: 'x', goal: { atLeast: client.goal }, note: '' } as const;
  return [...figures.values(), { name: `${ofEager.name}, times the speed of Apache Kafka`, ...ratio }];
}

function figureOf(client: Client, side: string, cycles: readonly (readonly number[])[]): Figure {
  const between = (from: number, to: number): number[] =>
    cycles.map((times) => must(times[to], 'a time') - must(times[from], 'a time'));
  const note = STEPS.map((step, index) => `${step} ${Math.round(median(between(index, index + 1)))}`).join(', ');
  const repeats = between(0, STEPS.length);
  const name = `cycle of a test, ${client.name}: ${side}`;
  return { name, value: median(repeats), unit: 'ms', repeats, isReference: isReference(side), note };
}
