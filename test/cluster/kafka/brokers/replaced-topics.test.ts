/** The first leader epoch of a topic that a client has replaced. librdkafka stalls if it is lower than before. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../../support/clusters.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const test = suite('replaced topics');
const timeoutMs = 60_000;

test("a client's topic begins at epoch 1 only if it replaces one that did", () =>
  withCluster('epochs', { nodes: 1, brokers: 2 }, async (cluster) => {
    const store = cluster.store();
    const [one, other] = cluster.bootstrapServers;
    const remove = (name: string) =>
      kafka.ask(one, kafka.deleteTopics, { topics: [{ name, topicId: kafka.NO_UUID }], topicNames: [], timeoutMs });
    const create = (name: string) =>
      kafka.ask(other, kafka.createTopics, {
        topics: [{ name, numPartitions: 1, replicationFactor: 2, assignments: [], configs: [] }],
        timeoutMs,
      });
    const epochsOf = async (name: string) => (await store.listPartitions(name)).map(({ leaderEpoch }) => leaderEpoch);
    await store.createTopic('declared', { partitions: 2, replicationFactor: 2 });
    await create('own');
    await cluster.moveLeader({ topic: 'own', partition: 0 });
    for (const name of ['declared', 'own']) {
      await remove(name);
      await create(name);
      await kafka.ask(other, kafka.createPartitions, {
        topics: [{ name, count: 2, assignments: null }],
        timeoutMs,
        validateOnly: false,
      });
    }
    assert.equal(await epochsOf('declared'), [1, 1]);
    assert.equal(await epochsOf('own'), [0, 0]);
    await remove('declared');
    await kafka.ask(other, kafka.metadata, {
      topics: [{ name: 'declared', topicId: kafka.NO_UUID }],
      allowAutoTopicCreation: true,
    });
    assert.equal(await epochsOf('declared'), [1]);
  }));

test.run();
