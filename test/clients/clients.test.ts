/**
 * Kafka's clients as their users run them, against three brokers. Topics are created, and messages are written and read
 * by a group while the leading broker is killed. Offsets are committed, and topics deleted.
 * @long It starts some fifty programs, and fetches those that are missing.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { Cluster } from '../../src/index.ts';
import { casesOf } from '../support/in-full.ts';
import { startCluster } from './clusters.ts';
import { CLIENTS, fromPypi } from './clients.ts';
import { endAll, startLines } from './line-process.ts';
import { tryClient } from './try-client.ts';

const test = suite('Kafka clients');
let cluster: Cluster;

test.before(async () => {
  cluster = await startCluster({ brokers: 3, proposalTimeoutMs: 30_000 });
});
test.after.each(endAll);
test.after(async () => {
  await cluster.stop();
});

for (const [place, [name, find]] of casesOf(CLIENTS, 'kafkajs').entries()) {
  test(name, async () => {
    const client = await find(cluster.bootstrapServers.join(',')).catch(String);
    if (typeof client === 'string') console.log(`skipped: ${name}: ${client}`);
    else await tryClient(cluster, client, `client-${place}`);
  });
}

test('a current librdkafka that waits on an empty partition gets every message after a failover', async () => {
  const script = await fromPypi('confluent-kafka').catch(String);
  if (typeof script === 'string') {
    console.log(`skipped: confluent-kafka: ${script}`);
    return;
  }
  await cluster.store().createTopic('idle', { partitions: 1, replicationFactor: 3 });
  await cluster.topic('idle').messages();
  const consumer = startLines([...script, cluster.bootstrapServers.join(), 'follow', 'idle']);
  await consumer.haveCome(1);
  await cluster.broker(must(await cluster.store().getPartition('idle', 0), 'a partition').leader).kill();
  await cluster.topic('idle').send(['first', 'last']);
  assert.equal(await consumer.end(), ['waiting', 'first', 'last']);
});

test.run();
