/** The kafkajs clients that stand for the code under test in the manual's examples. */
import { Kafka, logLevel, Partitioners } from 'kafkajs';

function kafkaOf({ bootstrapServers: brokers }, clientId) {
  return new Kafka({ brokers, clientId, logLevel: logLevel.NOTHING, retry: { initialRetryTime: 50, retries: 10 } });
}

/** The producer is not idempotent, unless the options say so. */
export async function connectProducer(cluster, options = {}) {
  const producer = kafkaOf(cluster, 'shop').producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    ...options,
  });
  await producer.connect();
  return producer;
}

/** Copies each order to the topic `bills`, in the group `billing`. Resolves with a function that stops it. */
export async function startBilling(cluster) {
  const producer = await connectProducer(cluster);
  const kafka = kafkaOf(cluster, 'billing');
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, heartbeatInterval: 100 });
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: ({ message }) => producer.send({ topic: 'bills', messages: [message] }) });
  await cluster.waitForConsumers('billing');
  return () => consumer.disconnect().then(() => producer.disconnect());
}
