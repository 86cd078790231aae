/**
 * What `waitForConsumers()` does to a group that never assigns all its partitions.
 * @long It waits for a timeout.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../../support/clusters.ts';

const test = suite('cluster: the wait for consumers');

test('it removes a member at most once, although the topics of the group change with each removal', () =>
  withCluster('mixed', { nodes: 1, brokers: { count: 1, eager: true }, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const start = async (topic: string) => {
      await cluster.store().createTopic(topic, { partitions: 1, replicationFactor: 1 });
      const kafka = new Kafka({ clientId: topic, brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
      const consumer = kafka.consumer({ groupId: 'billing', heartbeatInterval: 100, maxWaitTimeInMs: 50 });
      await consumer.subscribe({ topic });
      await consumer.run({ eachMessage: () => Promise.resolve() });
      return consumer;
    };
    const consumers = [await start('orders'), await start('bills')];
    await cluster.waitForConsumers('billing', { members: 2, timeoutMs: 6_000 }).catch(() => undefined);
    const causes = (await cluster.rebalances('billing')).flatMap((each) => each.causes);
    await Promise.all(consumers.map((consumer) => consumer.disconnect()));
    assert.ok(causes.filter(({ kind }) => kind === 'evicted').length <= 1, JSON.stringify(causes));
  }));

test.run();
