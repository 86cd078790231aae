/** Brokers as a Kafka client sees them: unmodified kafkajs against a cluster in the same process. */
import kafkajs, { Kafka, logLevel, type Consumer } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { recover, type BrokerInfo, type Cluster, type PartitionInfo } from '../../../../src/index.ts';
import { must } from '../../../../src/base/errors/assert.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { codeOf, startTestCluster, withCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import { ask, deleteRecords } from '../../../support/kafka/kafka-client.ts';

/** The fault that this looks for showed itself in one life of five. */
const LIVES = 20;

const test = suite('brokers');

function clientOf(cluster: Cluster): Kafka {
  // kafkajs warns about its partitioner, and about each connection that a killed broker closes.
  return new Kafka({ brokers: [...cluster.bootstrapServers], logLevel: logLevel.NOTHING });
}

/** Reads all messages of a topic, as a new group. */
async function readAll(kafka: Kafka, groupId: string, topic: string, count: number): Promise<string[]> {
  // Disconnecting waits until its last fetch has ended.
  const consumer: Consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100 });
  const read: string[] = [];
  await consumer.connect();
  try {
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    await consumer.run({
      eachMessage: ({ message }) => {
        read.push(String(message.value));
        return Promise.resolve();
      },
    });
    await eventually(() => read.length >= count, `${count} messages`);
  } finally {
    await consumer.disconnect();
  }
  return read;
}

test('a program continues to write and read while the leading broker is killed and returns', () =>
  withCluster('kafkajs', { brokers: 3 }, async (cluster) => {
    assert.equal(cluster.brokerIds, [1, 2, 3]);
    const kafka = clientOf(cluster);
    const producer = kafka.producer();
    await producer.connect();
    const write = (...values: string[]): Promise<unknown> =>
      producer.send({ topic: 'orders', acks: -1, messages: values.map((value) => ({ value })) });
    await write('one', 'two');
    const leaderOf = async (): Promise<number> =>
      must(await cluster.store().getPartition('orders', 0), 'a partition').leader;
    const first = await leaderOf();
    await cluster.broker(first).kill();
    assert.is.not(await leaderOf(), first);
    await write('three');
    await cluster.broker(first).restart();
    const isWhole = async (): Promise<boolean> => (await cluster.store().getPartition('orders', 0))?.isr.length === 3;
    await eventually(isWhole, 'all replicas to be in sync');
    await cluster.broker(await leaderOf()).kill();
    await write('four');
    assert.equal(await readAll(kafka, 'readers', 'orders', 4), ['one', 'two', 'three', 'four']);
    await producer.disconnect();
  }));

test('with a data folder, messages and offsets survive a restart', () =>
  withDataDir(async (dataDir) => {
    await withCluster('first', { nodes: 1, brokers: 2, dataDir }, async (cluster) => {
      const producer = clientOf(cluster).producer();
      await producer.connect();
      await producer.send({ topic: 'kept', messages: [{ value: 'one' }, { value: 'two' }] });
      await producer.disconnect();
      assert.equal(await readAll(clientOf(cluster), 'readers', 'kept', 2), ['one', 'two']);
    });
    await withCluster('second', { brokers: 2, dataDir }, async (cluster) => {
      const producer = clientOf(cluster).producer();
      await producer.connect();
      await producer.send({ topic: 'kept', messages: [{ value: 'three' }] });
      await producer.disconnect();
      assert.equal(await readAll(clientOf(cluster), 'others', 'kept', 3), ['one', 'two', 'three']);
      assert.equal(await readAll(clientOf(cluster), 'readers', 'kept', 1), ['three'], 'from where it was');
    });
  }));

test('a recovery from older metadata keeps the messages, and never assigns an epoch or producer id again', () =>
  withDataDir(async (dataDir) => {
    const write = async (cluster: Cluster, value: string): Promise<BrokerInfo & PartitionInfo> => {
      const producer = clientOf(cluster).producer({ idempotent: true });
      await producer.connect();
      await producer.send({ topic: 'kept', messages: [{ value }] });
      await producer.disconnect();
      const store = cluster.store();
      const broker = must(await store.getBroker(1), 'the broker');
      return { ...broker, ...must(await store.getPartition('kept', 0), 'the partition') };
    };
    const found: (BrokerInfo & PartitionInfo)[] = [];
    await withCluster('first', { nodes: 1, brokers: 1, dataDir }, async (cluster) => {
      found.push(await write(cluster, 'one'));
    });
    await recover(dataDir, { fromNode: 1, acceptDataLoss: true });
    await withCluster('second', { brokers: 1, dataDir }, async (cluster) => {
      found.push(await write(cluster, 'two'));
      assert.equal(await readAll(clientOf(cluster), 'readers', 'kept', 2), ['one', 'two']);
    });
    const [before, after] = found.map(({ brokerEpoch, leaderEpoch }) => [brokerEpoch, leaderEpoch] as const);
    assert.ok(must(after, 'second')[0] - must(before, 'first')[0] > 1_000_000, 'broker epochs');
    assert.ok(must(after, 'second')[1] - must(before, 'first')[1] > 1_000, 'leader epochs');
  }));

test('an admin client creates, grows, configures and deletes topics', () =>
  withCluster(
    'admin',
    { nodes: 1, brokers: { count: 2, racks: ['a', 'b'], autoCreateTopics: false } },
    async (cluster) => {
      const admin = clientOf(cluster).admin();
      await admin.connect();
      const topic = 'made';
      const configEntries = [
        { name: 'retention.ms', value: '60000' },
        { name: 'segment.ms', value: '604800000' },
      ];
      assert.ok(
        await admin.createTopics({ topics: [{ topic, numPartitions: 2, replicationFactor: 2, configEntries }] }),
      );
      assert.not(await admin.createTopics({ topics: [{ topic }] }), 'it exists');
      await admin.createPartitions({ topicPartitions: [{ topic, count: 3 }] });
      const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
      assert.is(topics[0]?.partitions.length, 3);
      const { resources } = await admin.describeConfigs({
        includeSynonyms: false,
        resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: topic }],
      });
      const described = new Map(resources[0]?.configEntries.map((entry) => [entry.configName, entry]));
      assert.is(described.get('retention.ms')?.configValue, '60000');
      assert.is(described.get('compression.type')?.configValue, 'producer');
      const set = [...described.values()].filter(
        ({ configSource }) => configSource === kafkajs.ConfigSource.TOPIC_CONFIG,
      );
      assert.equal(
        set.map(({ configName }) => configName).sort(),
        ['retention.ms', 'segment.ms'],
        'also to the default',
      );
      await admin.deleteTopics({ topics: [topic] });
      assert.equal(await admin.listTopics(), []);
      await admin.disconnect();
    },
  ));

test('a wiped broker is filled again, and if it was the last in sync, its partition waits for an election', () =>
  withCluster('wiped', { nodes: 1, brokers: 2 }, async (cluster) => {
    const store = cluster.store();
    await store.createTopic('both', { partitions: 1, replicationFactor: 2 });
    await store.createTopic('alone', { partitions: 1, replicationFactor: 1, assignment: [[1]] });
    const producer = clientOf(cluster).producer();
    await producer.connect();
    for (const topic of ['both', 'alone']) await producer.send({ topic, messages: [{ value: 'kept' }] });
    await cluster.broker(1).kill();
    await cluster.broker(1).restart({ wipe: true });
    assert.is((await store.getPartition('alone', 0))?.leader, 0, 'its messages are gone');
    await eventually(async () => (await store.getPartition('both', 0))?.isr.length === 2, 'broker 1 to be in sync');
    await cluster.broker(2).kill();
    assert.equal(await readAll(clientOf(cluster), 'readers', 'both', 1), ['kept']);
    await producer.disconnect();
  }));

test('a broker is added to a running cluster, and a reset returns the cluster to its initial state', () =>
  withCluster('added', { brokers: 1 }, async (cluster) => {
    const added = await cluster.addBroker({ rack: 'b' });
    assert.equal([added.id, cluster.brokerIds], [2, [1, 2]]);
    assert.is(await codeOf(cluster.addBroker({ id: 2 })), 'BrokerExists');
    const { address } = cluster.broker(1);
    const producer = clientOf(cluster).producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'old' }] });
    assert.equal(await readAll(clientOf(cluster), 'readers', 'orders', 1), ['old']);
    await cluster.broker(1).kill();
    await cluster.node(1).kill();
    await cluster.reset();
    assert.is(cluster.broker(1).address, address);
    assert.equal([await cluster.store().listTopics(), await cluster.store().groups.list()], [[], []]);
    await producer.send({ topic: 'orders', messages: [{ value: 'new' }] });
    assert.equal(await readAll(clientOf(cluster), 'readers', 'orders', 1), ['new']);
    await producer.disconnect();
  }));

test('written and read messages are counted, and the lag of a group is the number of unread ones', () =>
  withCluster('counted', { nodes: 1, brokers: 2 }, async (cluster) => {
    await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
    const producer = clientOf(cluster).producer();
    await producer.connect();
    const send = (count: number): Promise<unknown> =>
      producer.send({ topic: 'orders', messages: Array.from({ length: count }, () => ({ value: 'x' })) });
    await send(20);
    await readAll(clientOf(cluster), 'readers', 'orders', 20);
    await send(5);
    const [group] = await cluster.consumerGroups();
    const { offsets, partitions: _, ...readers } = must(group, 'a group');
    assert.equal(readers, {
      groupId: 'readers',
      state: 'Empty',
      protocolType: 'consumer',
      members: 0,
      lag: 5,
      waiting: 0,
    });
    assert.equal(
      offsets.map(({ topic, partition, offset, endOffset, lag }) => [topic, partition, offset, endOffset, lag]),
      [['orders', 0, 20, 25, 5]],
    );
    const [leader, follower] = (await cluster.metrics()).brokers.map(({ counts }) => must(counts, 'counts'));
    assert.equal([leader?.messagesIn, leader?.messagesOut, leader?.partitionsLed], [25, 20, 1]);
    assert.ok(must(leader, 'a leader').messagesInPerSecond > 0);
    assert.equal([follower?.messagesIn, follower?.messagesOut, follower?.partitionsLed], [0, 0, 0]);
    await producer.disconnect();
  }));

test('partitions that a group has not committed are listed with the messages that are kept', () =>
  withCluster('uncommitted', { nodes: 1, brokers: 1 }, async (cluster) => {
    const store = cluster.store();
    await store.createTopic('orders', { partitions: 3, replicationFactor: 1 });
    await cluster
      .topic('orders')
      .send(Array.from({ length: 12 }, (_, number) => ({ value: number, partition: number % 2 })));
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 1, offset: 4 }] }];
    await ask(cluster.bootstrapServers[0], deleteRecords, { topics, timeoutMs: 1_000 });
    await store.groups.commitOffsets({ groupId: 'g', offsets: [{ topic: 'orders', partition: 0, offset: 5 }] });
    assert.equal(await store.groups.listTopics('g'), [{ name: 'orders', partitions: 3 }]);
    const group = must((await cluster.consumerGroups())[0], 'a group');
    assert.is(group.lag, 1);
    assert.equal(
      group.partitions.map(({ partition, offset, endOffset, unread }) => [partition, offset, endOffset, unread]),
      [
        [0, 5, 6, 1],
        [1, null, 6, 2],
        [2, null, 0, 0],
      ],
    );
  }));

test('a broker reports whether it runs, and without a leader the lag is unknown', () =>
  withCluster('states', { nodes: 1, brokers: 1 }, async (cluster) => {
    const store = cluster.store();
    await store.createTopic('orders', { partitions: 1, replicationFactor: 1 });
    await store.groups.commitOffsets({ groupId: 'g', offsets: [{ topic: 'orders', partition: 0, offset: 0 }] });
    const broker = cluster.broker(1);
    const seen = async (): Promise<unknown[]> => {
      const { state, address, counts } = await broker.metrics();
      assert.is(address, broker.address);
      return [state, counts !== null, (await cluster.consumerGroups())[0]?.lag];
    };
    assert.equal(await seen(), ['running', true, 0]);
    await broker.pause();
    assert.equal(await seen(), ['paused', false, null]);
    await broker.resume();
    assert.equal(await seen(), ['running', true, 0]);
    await broker.kill();
    assert.equal(await seen(), ['killed', false, null]);
    await broker.restart();
    await broker.stop();
    assert.equal(await seen(), ['stopped', false, null]);
  }));

test('a broker that is killed during its first heartbeats counts as unreachable, and stays so', () =>
  withCluster('killed early', { nodes: 3, brokers: 1 }, async (cluster) => {
    const broker = cluster.broker(1);
    const statuses = new Set<string>();
    for (let life = 1; life <= LIVES; life += 1) {
      await broker.kill();
      // Whatever the last life has sent is in the log before this write.
      await cluster.store().updateBroker(1, { rack: `rack-${life}` });
      statuses.add(must(await cluster.store().getBroker(1), 'its record').status);
      await broker.restart();
    }
    assert.equal([...statuses], ['unreachable']);
  }));

test('messages are placed only on running brokers, not on brokers that exist only as records', () =>
  withCluster('records', { nodes: 1, brokers: 2 }, async (cluster) => {
    const store = cluster.store();
    await store.registerBroker({ id: 7, addr: 'elsewhere:9092' });
    await store.createTopic('t', { partitions: 6, replicationFactor: 2 });
    await store.addPartitions('t', 9);
    const placed = (await store.listPartitions('t')).map(({ replicas }) => [...replicas].sort().join());
    assert.equal(
      placed,
      Array.from({ length: 9 }, () => '1,2'),
    );
    assert.is(await codeOf(store.createTopic('wide', { partitions: 1, replicationFactor: 3 })), 'NotEnoughBrokers');
  }));

test('a taken port is named in the error, and the record of its broker does not change', () =>
  withCluster('taken port', { nodes: 1, brokers: 1 }, async (cluster) => {
    const store = cluster.store();
    const record = await store.registerBroker({ id: 2, addr: '127.0.0.1:9092' });
    const port = Number(cluster.broker(1).address.split(':')[1]);
    const refused = await cluster.addBroker({ id: 2, port }).then(String, String);
    assert.match(refused, new RegExp(`Cannot listen on .*:${port} for broker 2: the port is in use\\.$`));
    assert.equal(await store.getBroker(2), record);
    assert.is((await cluster.addBroker({ id: 2 })).id, 2);
  }));

test('without the option no broker runs, and a wrong value is refused', async () => {
  await withCluster('none', { nodes: 1 }, async (cluster) => {
    assert.equal([cluster.brokerIds, cluster.bootstrapServers], [[], []]);
    assert.throws(() => cluster.broker(1), /Start the cluster with the brokers option/);
  });
  for (const brokers of [-1, 1.5, 'three', { count: 2, ports: 9092 }, { count: 1, host: '' }]) {
    assert.is(await codeOf(startTestCluster({ brokers } as never)), 'InvalidArgument');
  }
  for (const [brokers, message] of [
    [{ count: 1, ports: [0, 0] }, 'brokers.ports has length 2, but count is 1.'],
    [{ racks: ['a', 'b', 'c', 'd'] }, 'brokers.racks has length 4, but count is 3.'],
  ] as const) {
    assert.is(await startTestCluster({ brokers }).then(String, String), `ClusterError: ${message}`);
  }
});

test('the lag is known for an offset that was committed under an earlier leader', () =>
  withCluster('earlier leader', { nodes: 1, brokers: 2 }, async (cluster) => {
    const store = cluster.store();
    await store.createTopic('orders', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
    for (const value of ['tea', 'cake']) await cluster.topic('orders').send(value);
    const offsets = [{ topic: 'orders', partition: 0, offset: 1, leaderEpoch: 0 }];
    await store.groups.commitOffsets({ groupId: 'billing', offsets });
    await cluster.broker(1).kill();
    await cluster.topic('orders').send('milk');
    await eventually(async () => (await cluster.consumerGroups())[0]?.lag === 2, 'the lag', 20_000);
  }));

test.run();
