/** `cluster.clients()` with real connections. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster, type ClientError, type ClientInfo, type Cluster } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import {
  apiVersions,
  ask,
  batchOf,
  createTopics,
  joinGroup,
  metadata,
  NO_UUID,
  produce,
} from '../../../support/kafka/kafka-client.ts';

const test = suite('clients');

let cluster: Cluster;
test.before(async () => {
  cluster = await startCluster({ nodes: 1, proposalTimeoutMs: 60_000, brokers: 2, reuseThreads: true });
});
test.after.each(async () => {
  await eventually(async () => (await cluster.clients()).every(({ leftAt }) => leftAt !== null), 'all have left');
  await cluster.reset();
});
test.after(() => cluster.stop());

function kafkaOf({ bootstrapServers: brokers }: Cluster, config: Omit<KafkaConfig, 'brokers'>): Kafka {
  return new Kafka({ brokers, logLevel: logLevel.NOTHING, ...config });
}

async function find(isWanted: (client: ClientInfo) => boolean, of = cluster): Promise<ClientInfo> {
  return (await eventually(async () => (await of.clients()).find(isWanted), 'the client')) as ClientInfo;
}

function brief({ kind, api, error, topic, partition, group, count }: ClientError): string {
  return [kind, api, error, topic, partition, group, count].filter((part) => part !== null).join(' ');
}

test('helpers and connections without a request are not clients', async () => {
  await cluster.topic('a').send('x');
  await cluster.topic('a').messages();
  const socket = connect(Number(cluster.bootstrapServers[0]?.split(':')[1]), '127.0.0.1');
  await once(socket.end().resume(), 'close');
  assert.equal(await cluster.clients(), []);
});

test('a client has its connections, topics, groups and errors, until a reset, and stays after it has left', async () => {
  await cluster.store().createTopic('orders', { partitions: 2, replicationFactor: 2 });
  const kafka = kafkaOf(cluster, { clientId: 'shop', retry: { initialRetryTime: 5 } });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 });
  try {
    await Promise.all([producer.connect(), consumer.connect()]);
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ eachMessage: () => Promise.resolve() });
    await cluster.waitForConsumers('billing');
    await cluster.topic('bills').send('first');
    await cluster.disturbRequests({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', count: 2 });
    await producer.send({ topic: 'bills', messages: [{ value: 'x' }] });
    const shop = await find(({ reads }) => reads.length > 0);
    assert.equal(
      [shop.clientId, shop.host, shop.principal, shop.leftAt, shop.writes, shop.reads, shop.groups],
      ['shop', '127.0.0.1', 'User:ANONYMOUS', null, ['bills'], ['orders'], ['billing']],
    );
    assert.equal([(await cluster.clients()).length, ...shop.connections.map(({ broker }) => broker)], [1, 1, 2]);
    assert.equal(shop.errors.map(brief), ['refused Produce NOT_ENOUGH_REPLICAS bills 0 2']);
    await consumer.disconnect();
    await cluster.reset();
    const [after] = await cluster.clients();
    assert.equal([after?.leftAt, after?.writes, after?.errors], [null, [], []]);
  } finally {
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
  }
  assert.equal((await find(({ leftAt }) => leftAt !== null)).connections, []);
});

test('connections that name no software belong to the client that does, and routine answers are left out', async () => {
  const [address] = cluster.bootstrapServers;
  await ask(address, apiVersions, { clientSoftwareName: 'probe', clientSoftwareVersion: '1.2' }, 3);
  const protocols = [{ name: 'range', metadata: new Uint8Array(0) }];
  const join = { groupId: 'g', memberId: '', protocolType: 'consumer', protocols, rebalanceTimeoutMs: 10_000 };
  await ask(address, joinGroup, { ...join, sessionTimeoutMs: 10_000 });
  await ask(address, joinGroup, { ...join, sessionTimeoutMs: 2_000_000_000 });
  const [client, ...others] = await cluster.clients();
  assert.equal(
    [client?.software, client?.errors.map(brief), others],
    [{ name: 'probe', version: '1.2' }, ['refused JoinGroup INVALID_SESSION_TIMEOUT g 1'], []],
  );
});

test('one response adds at most 5 errors, a client keeps 20, and long names are cut', async () => {
  const [address] = cluster.bootstrapServers;
  const records = batchOf(['x']);
  const partitionData = Array.from({ length: 50 }, (_, index) => ({ index, records }));
  const write = { acks: 1, timeoutMs: 1_000, topicData: [{ name: 'missing', topicId: NO_UUID, partitionData }] };
  await ask(address, produce, write, 9);
  assert.is((await find(() => true)).errors.length, 5);
  for (let count = 0; count < 21; count += 1) {
    const topic = { name: `${count}!`.padEnd(1_000), numPartitions: 1, replicationFactor: 1 };
    await ask(address, createTopics, { topics: [{ ...topic, assignments: [], configs: [] }], timeoutMs: 1_000 }, 4);
  }
  const { errors, writes } = await find(() => true);
  assert.equal(
    [errors.length, errors[0]?.topic?.length, errors[0]?.error, writes],
    [20, 255, 'INVALID_TOPIC_EXCEPTION', []],
  );
});

test('a connection that the broker closes has the reason', async () => {
  await cluster.disturbRequests({ api: 'ApiVersions', disconnect: true });
  await ask(cluster.bootstrapServers[0], apiVersions, { clientSoftwareName: '', clientSoftwareVersion: '' }, 2).catch(
    String,
  );
  const { errors } = await find(({ leftAt }) => leftAt !== null);
  assert.equal([errors.map(brief), errors[0]?.message], [['closed 1'], 'a fault has closed it']);
});

test('a failed login is listed beside the user who has logged in', async () => {
  const secured = await startCluster({
    nodes: 1,
    brokers: { count: 1, sasl: { users: { alice: 'secret' } } },
    reuseThreads: true,
  });
  const producerWith = (password: string) =>
    kafkaOf(secured, {
      clientId: 'shop',
      retry: { retries: 0 },
      sasl: { mechanism: 'plain', username: 'alice', password },
    }).producer();
  const producer = producerWith('secret');
  try {
    await producerWith('guess').connect().catch(String);
    await producer.connect();
    const { principal, clientId, errors } = await find(({ leftAt }) => leftAt !== null, secured);
    assert.equal(
      [clientId, principal, errors.map(brief)],
      ['shop', null, ['login SaslAuthenticate SASL_AUTHENTICATION_FAILED 1']],
    );
    assert.match(errors[0]?.message ?? '', /password of user "alice" is wrong/);
    assert.equal((await find((client) => client.principal === 'User:alice', secured)).errors, []);
  } finally {
    await producer.disconnect();
    await secured.stop();
  }
});

test('that there has been a client outlasts a reset and its broker, and helpers do not count', () =>
  withCluster('ever', { nodes: 1, brokers: 1, proposalTimeoutMs: 60_000 }, async (cluster) => {
    await cluster.topic('orders').send('first');
    assert.is(cluster.hasHadClients(), false);
    await ask(cluster.broker(1).address, metadata, { topics: null, allowAutoTopicCreation: false });
    await cluster.broker(1).kill();
    await cluster.reset();
    assert.equal([cluster.hasHadClients(), await cluster.clients()], [true, []]);
  }));

test.run();
