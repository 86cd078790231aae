/** Where a repeated run continues if the source has removed messages since they were copied. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { KafkaClient } from '../../../src/kafka/client/client.ts';
import { Network } from '../../../src/kafka/client/network.ts';
import { createProducer, createWriter } from '../../../src/kafka/client/writing.ts';
import { findRemaining } from '../../../src/kafka/migration/continuing.ts';
import { deleteRecords } from '../../../src/kafka/protocol/schemas/records.ts';
import { withCluster } from '../../support/clusters.ts';
import { ask } from '../../support/kafka/kafka-client.ts';

const test = suite('continuing a migration');
const PLACE = { topic: 'orders', partition: 0 };
const TERMS = { nodes: 1, brokers: 1 } as const;

/** Creates the topic with so many messages. */
async function fill(cluster: Cluster, count: number): Promise<Network> {
  await cluster.store().createTopic(PLACE.topic, { partitions: 1, replicationFactor: 1 });
  const signal = new AbortController().signal;
  const network = new Network({ servers: cluster.bootstrapServers, tls: null, credentials: null, signal });
  const client = new KafkaClient(network);
  await client.describe();
  const write = createWriter(client, PLACE, await createProducer(client));
  for (let number = 0; number < count; number += 1) {
    await write([{ key: null, value: Buffer.from(`order ${number}`), timestamp: 1_700_000_000_000 }]);
  }
  return network;
}

test('copied messages may have expired in the source', () =>
  withCluster('source', TERMS, (here) =>
    withCluster('target', TERMS, async (there) => {
      const networks = [await fill(here, 10), await fill(there, 6)] as const;
      const clusters = { source: new KafkaClient(networks[0]), target: new KafkaClient(networks[1]) };
      const note = { ...PLACE, ids: { source: '', target: '' }, position: { source: 2, target: 2 } };
      for (const [start, next] of [
        [0, 6],
        [4, 6],
        [8, 8],
      ] as const) {
        const partitions = [{ partitionIndex: 0, offset: start }];
        const topics = [{ name: PLACE.topic, partitions }];
        await ask(here.bootstrapServers[0], deleteRecords, { topics, timeoutMs: 10_000 });
        const remaining = await findRemaining(clusters, PLACE, { note, isCompacted: false });
        assert.equal(remaining, { position: { source: next, target: 6 }, end: 10 }, `from ${start} on`);
      }
      for (const network of networks) network.close();
    }),
  ));

test.run();
