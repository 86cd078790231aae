/** Clients that use one listener of a cluster, and stand-ins for the network of containers. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { Kafka, logLevel, Partitioners, type KafkaConfig } from 'kafkajs';
import { addressText } from '../../../src/kafka/broker/endpoints.ts';

/** Stands in for the name of a container. Only Linux has other loopback addresses by itself. */
export const CONTAINER = process.platform === 'linux' ? '127.0.0.2' : '127.0.0.1';

export type ClientOptions = Pick<KafkaConfig, 'ssl' | 'sasl' | 'reauthenticationThreshold'>;

export function clientOf(address: string, options: ClientOptions = {}): Kafka {
  return new Kafka({
    brokers: [address],
    logLevel: logLevel.NOTHING,
    retry: { retries: 2, initialRetryTime: 20 },
    ...options,
  });
}

/**
 * Writes messages and reads them in a group. Returns the sorted addresses that the client used or brokers advertised.
 */
export async function roundTrip(address: string, topic: string, options: ClientOptions = {}): Promise<string[]> {
  const kafka = clientOf(address, options);
  const admin = kafka.admin();
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 50 });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const used = new Set<string>();
  const note = ({ payload }: { payload: { broker: string } }): void => void used.add(payload.broker);
  producer.on(producer.events.REQUEST, note);
  consumer.on(consumer.events.REQUEST, note);
  try {
    await admin.createTopics({ topics: [{ topic, numPartitions: 3 }] });
    await producer.connect();
    await producer.send({ topic, messages: [0, 1, 2].map((partition) => ({ partition, value: topic })) });
    await consumer.subscribe({ topic, fromBeginning: true });
    await new Promise<void>((resolve, reject) => {
      let left = 3;
      const eachMessage = async ({ message }: { message: { value: Buffer | null } }): Promise<void> => {
        if (String(message.value) !== topic) reject(new Error('another message was read'));
        if ((left -= 1) === 0) resolve();
      };
      consumer.run({ eachMessage }).catch(reject);
    });
    for (const broker of (await admin.describeCluster()).brokers) used.add(addressText(broker));
    return [...used].sort();
  } finally {
    await Promise.all([admin, producer, consumer].map((client) => client.disconnect()));
  }
}

export interface OpenPort {
  readonly port: number;
  /** From now on, connections go to this port of 127.0.0.1, as with a port that Docker maps. */
  forwardTo(port: number): void;
  close(): void;
}

export async function openPort(): Promise<OpenPort> {
  const server: Server = createServer().listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    forwardTo(port) {
      server.on('connection', (client) => {
        const broker = connect(port, '127.0.0.1');
        client.on('error', () => broker.destroy()).pipe(broker);
        broker.on('error', () => client.destroy()).pipe(client);
      });
    },
    close: () => server.close(),
  };
}
