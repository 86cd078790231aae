/** A transaction of kafkajs that has written one message to partition 0, and stays open. */
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import type { Cluster } from '../../../src/index.ts';

export async function openTransaction(cluster: Cluster, topic: string): Promise<{ commit(): Promise<void> }> {
  const producer = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING }).producer({
    transactionalId: `writer of ${topic}`,
    transactionTimeout: 600_000,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic, messages: [{ partition: 0, value: 'in a transaction' }] });
  return { commit: () => transaction.commit().finally(() => producer.disconnect()) };
}
