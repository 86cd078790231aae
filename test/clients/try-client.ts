/** What every tested client does. The leading broker is killed while it writes and reads. */
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { Cluster } from '../../src/index.ts';
import { eventually } from '../support/deadline.ts';
import type { KafkaClient } from './clients.ts';
import { startLines, type Words } from './line-process.ts';

const run = (words: Words): Promise<readonly string[]> => startLines(words).end();

/** Kills the leader of the topic's partition. Once another broker leads it, the killed one restarts and follows. */
async function killLeader(cluster: Cluster, topic: string): Promise<void> {
  const { leader } = must(await cluster.store().getPartition(topic, 0), 'a partition');
  await cluster.broker(leader).kill();
  await cluster.broker(leader).restart();
}

async function isWhole(cluster: Cluster, topic: string): Promise<boolean> {
  return (await cluster.store().listPartitions(topic)).every(({ isr }) => isr.length === 3);
}

export async function tryClient(cluster: Cluster, client: KafkaClient, topic: string): Promise<void> {
  await run(client.create(topic));
  const consumer = startLines(client.consume(topic, `${topic}-readers`, 4));
  const producer = startLines(client.produce(topic));
  producer.write('one', 'two');
  await consumer.haveCome(2);
  await killLeader(cluster, topic);
  producer.write('three', 'four');
  assert.equal([...(await consumer.end())].sort(), ['four', 'one', 'three', 'two']);
  await producer.end();
  await eventually(() => isWhole(cluster, topic), 'all replicas to be in sync');

  const later = startLines(client.produce(topic));
  later.write('five');
  await later.end();
  assert.equal(await run(client.consume(topic, `${topic}-readers`, 1)), ['five'], 'from where the group was');

  const removal = client.remove(topic);
  if (removal === null) return;
  await run(removal);
  assert.is(await cluster.store().getTopic(topic), undefined);
}
