/** `firstId: 0`: Kafka's clients see the ids of brokers from 0, and everything else keeps them from 1. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connectKafka } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import { ask, createTopics, describeConfigs, findCoordinator, metadata } from '../../../support/kafka/kafka-client.ts';

const THROTTLED = 'leader.replication.throttled.replicas';

test('clients see and name ids from 0, and the library keeps its own', async () => {
  await withCluster('ids from 0', { nodes: 1, brokers: { count: 2, firstId: 0, strict: true } }, async (cluster) => {
    const [first] = cluster.bootstrapServers;
    const assignments = [{ partitionIndex: 0, brokerIds: [0, 1] }];
    const configs = [{ name: THROTTLED, value: '0:0,0:1' }];
    const topics = [{ name: 'orders', numPartitions: -1, replicationFactor: -1, assignments, configs }];
    const created = await ask(first, createTopics, { topics, timeoutMs: 30_000 });
    assert.is(created.topics[0]?.errorCode, 0);
    const stored = await cluster.store().getTopic('orders');
    assert.is(stored?.config.extra[THROTTLED], '0:1,0:2');

    const { brokers, controllerId, topics: listed } = await ask(first, metadata, { topics: null });
    const { leaderId, replicaNodes, isrNodes } = listed[0]?.partitions[0] ?? {};
    assert.equal([brokers.map(({ nodeId }) => nodeId), controllerId], [[0, 1], 0]);
    assert.equal([leaderId, replicaNodes, isrNodes], [0, [0, 1], [0, 1]]);
    const unknown = await ask(first, findCoordinator, { key: 'billing', keyType: 9, coordinatorKeys: [] }, 3);
    assert.is(unknown.nodeId, -1);

    const resources = [
      { resourceType: 4, resourceName: '0', configurationKeys: ['node.id'] },
      { resourceType: 2, resourceName: 'orders', configurationKeys: [THROTTLED] },
    ];
    const { results } = await ask(first, describeConfigs, { resources });
    assert.equal(
      results.map(({ resourceName, configs: [only] }) => `${resourceName} ${only?.value ?? ''}`),
      ['0 0', 'orders 0:0,0:1'],
    );

    await cluster.topic('orders').send({ value: 'own' });
    const other = await connectKafka({ bootstrapServers: cluster.bootstrapServers });
    try {
      await other.topic('orders').send({ value: 'over a socket' });
      assert.is((await other.topic('orders').messages()).length, 2);
    } finally {
      await other.close();
    }
  });
});

test.run();
