/** How an import fills a store: each topic in one call, or in steps where the store refuses that. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { WantedTopic } from '../../../src/cli/input/import-file.ts';
import { fill, type FilledStore } from '../../../src/cli/up/provision.ts';
import { ClusterError, readKafkaTopics, startCluster, type NewTopic } from '../../../src/index.ts';
import { registerBrokers } from '../../support/clusters.ts';
import { topic } from '../../support/kafka/import-files.ts';

const test = suite('provision');

/** A reassignment as kcat shows it: the last partition has one replica more, and one was never created. */
const TOPIC: WantedTopic = {
  name: 'moving',
  partitions: 3,
  replicationFactor: 2,
  config: {},
  placed: [
    { topic: 'moving', partition: 0, replicas: [1, 2], leader: 2, isr: [2] },
    { topic: 'moving', partition: 2, replicas: [2, 3, 1], leader: 0, isr: [3] },
  ],
};

const MISSING = { brokers: [], fenced: [], topics: [TOPIC], incomplete: [] };

test('a topic is created with all its partitions in one call, whether they are described or not', async () => {
  await using cluster = await startCluster({ nodes: 1, reuseThreads: true });
  const store = cluster.store();
  await registerBrokers(store, 3);
  const { version } = await store.metadata();
  await fill(store, MISSING, {});
  const { version: after, topics, partitions } = await store.metadata();
  assert.is(after, version + 1);
  assert.is(topics['moving']?.numPartitions, 3);
  assert.equal(
    Object.values(partitions).map(({ partition, replicas, leader, isr }) => [partition, replicas, leader, isr]),
    [
      [0, [1, 2], 2, [2]],
      [2, [2, 3, 1], 0, [3]],
    ],
  );
});

test("a KafkaTopic without replicas gets one replica, Kafka's default", async () => {
  await using cluster = await startCluster({ nodes: 1, reuseThreads: true });
  const store = cluster.store();
  await registerBrokers(store, 3);
  const topics = (await readKafkaTopics(topic('usual', '{partitions: 2}'))).map((each) => ({ ...each, placed: null }));
  await fill(store, { ...MISSING, topics }, {});
  assert.is((await store.getTopic('usual'))?.replicationFactor, 1);
  assert.equal(
    (await store.listPartitions('usual')).map(({ replicas }) => replicas.length),
    [1, 1],
  );
});

test('a cluster with older rules, which refuse such a topic, gets it in steps', async () => {
  await using cluster = await startCluster({ nodes: 1, reuseThreads: true });
  const store = cluster.store();
  await registerBrokers(store, 3);
  const older: FilledStore = {
    registerBroker: (...call) => store.registerBroker(...call),
    updateBroker: (...call) => store.updateBroker(...call),
    createTopic: (name: string, topic: NewTopic, options) =>
      typeof topic.assignment === 'object'
        ? Promise.reject(new ClusterError('InvalidArgument', 'assignment must be a list of lists, not an object'))
        : store.createTopic(name, topic, options),
    createPartitions: (...call) => store.createPartitions(...call),
    deleteTopic: (...call) => store.deleteTopic(...call),
    alterReassignments: (...call) => store.alterReassignments(...call),
  };
  await fill(older, MISSING, {});
  const [first, last, ...others] = await store.listPartitions('moving');
  assert.equal([first?.replicas, first?.leader, last?.replicas, last?.isr, others], [[1, 2], 2, [2, 3, 1], [3], []]);
});

test.run();
