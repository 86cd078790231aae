// A kafkajs producer, with one load for each payload size: conclave bench ./producer.mjs --clients 1,16
import kafkajs from 'kafkajs';

export const clusterOptions = { brokers: 3 };

export async function setup({ cluster, store }) {
  await store.createTopic('orders', { partitions: 3, replicationFactor: 3 });
  const kafka = new kafkajs.Kafka({ brokers: cluster.bootstrapServers, logLevel: kafkajs.logLevel.ERROR });
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
  await producer.connect();
  return producer;
}

export const afterRun = ({ cluster }) => cluster.topic('orders').empty();
export const teardown = ({ state: producer }) => producer.disconnect();

export const loads = [128, 16_384].map((bytes) => {
  const messages = [{ value: Buffer.alloc(bytes) }];
  return {
    name: `produce ${bytes} B`,
    operation: ({ state: producer }) => producer.send({ topic: 'orders', messages }),
  };
});
