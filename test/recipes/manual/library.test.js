/** The examples of the guides to the metadata store, security and the console, which use `startCluster()`. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { prometheusText, startCluster } from 'conclave';
import { Kafka } from 'kafkajs';

const shared = await startCluster({ nodes: 3 });
const store = shared.store();
after(() => shared.stop());

/** Resolves with the names of the topics, and so shows that the client has got in. */
async function listTopics(kafka) {
  const admin = kafka.admin();
  await admin.connect();
  return admin.listTopics().finally(() => admin.disconnect());
}

test('metrics', async () => {
  const cluster = shared;
  const metrics = await cluster.metrics();
  assert.equal(metrics.nodes.length, 3);
  assert.match(prometheusText(metrics), /conclave_server_commit_index/);
});

test('logs', async () => {
  const lines = [];
  const logger = { level: 'info', write: (line) => lines.push(JSON.parse(line)) };
  const cluster = await startCluster({ nodes: 1, logger });
  await cluster.stop();
  assert.equal(lines[0].level, 30);
});

test('place partitions', async () => {
  for (const id of [1, 2]) await store.registerBroker({ id, addr: `broker-${id}:9092` });
  await store.createTopic('orders', { partitions: 3, replicationFactor: 2, assignment: 'none' });
  const planned = await store.allocatePartitions('orders', 3, 2);
  await store.createPartitions(planned);
  assert.equal((await store.listPartitions('orders')).length, 3);
});

test('change a leader', async () => {
  const partition = await store.getPartition('orders', 0);
  assert.ok(partition);
  const { leader, leaderEpoch, isr } = partition;
  const successor = isr.find((id) => id !== leader) ?? leader;
  await store.updateLeader('orders', 0, successor, leaderEpoch + 1);
  assert.equal((await store.getPartition('orders', 0)).leader, successor);
});

test('two controllers', async () => {
  for (const id of [11, 12, 13]) await store.registerBroker({ id, addr: `broker-${id}:9092` });
  await store.createTopic('events', { partitions: 1, replicationFactor: 1, assignment: [[11]] });

  async function addReplica(id) {
    let { replicas } = await store.getPartition('events', 0);
    for (;;) {
      try {
        return await store.updateReplicas('events', 0, [...replicas, id], { expect: { replicas } });
      } catch (error) {
        if (error.code !== 'StaleEpoch') throw error;
        ({ replicas } = error.details.current);
      }
    }
  }
  await Promise.all([addReplica(12), addReplica(13)]);
  assert.deepEqual((await store.getPartition('events', 0)).replicas, [11, 12, 13]);
});

test('a refusal', async () => {
  await assert.rejects(store.deleteTopic('missing'), { code: 'TopicNotFound' });
});

test('change the members', async () => {
  const cluster = shared;
  const added = await cluster.addNode(); // resolves once it votes
  await cluster.transferLeadership(added.id);
  await cluster.removeNode(1);
  assert.deepEqual(cluster.nodeIds, [2, 3, 4]);
});

test('kill the leader', async () => {
  const cluster = shared;
  await (await cluster.waitForLeader()).kill();
  await store.createTopic('bills', { partitions: 1, replicationFactor: 1 });
});

test('a cluster for this test alone', async (t) => {
  const cluster = await startCluster({ nodes: 3, reuseThreads: true });
  t.after(() => cluster.stop());
  assert.deepEqual(await cluster.store().listBrokers(), []);
});

test('TLS', async (t) => {
  const cluster = await startCluster({ brokers: { count: 1, tls: true } });
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, ssl: { ca: cluster.caCertificate } });
  t.after(() => cluster.stop());
  assert.deepEqual(await listTopics(kafka), []);
});

test('passwords', async (t) => {
  const cluster = await startCluster({ brokers: { count: 1, sasl: { users: { alice: 'secret' } } } });
  const sasl = { mechanism: 'scram-sha-256', username: 'alice', password: 'secret' };
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, sasl });
  t.after(() => cluster.stop());
  assert.deepEqual(await listTopics(kafka), []);
});

test('tokens', async (t) => {
  const cluster = await startCluster({ brokers: { count: 1, sasl: { mechanisms: ['OAUTHBEARER'] } } });
  const encode = (part) => Buffer.from(JSON.stringify(part)).toString('base64url');
  const value = `${encode({ alg: 'none' })}.${encode({ sub: 'alice', exp: Date.now() / 1000 + 60 })}.`;
  const sasl = { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) };
  t.after(() => cluster.stop());
  assert.deepEqual(await listTopics(new Kafka({ brokers: cluster.bootstrapServers, sasl })), []);
});

test('access control lists', async (t) => {
  const users = { admin: 'secret', alice: 'secret' };
  const authorization = { superUsers: ['admin'] };
  const cluster = await startCluster({ brokers: { count: 1, sasl: { users }, authorization } });
  await cluster.topic('orders').send('tea');

  const sasl = { mechanism: 'plain', username: 'alice', password: 'secret' };
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, sasl }); // alice does not see the topic
  t.after(() => cluster.stop());
  assert.deepEqual(await listTopics(kafka), []);
});

test('listeners', async (t) => {
  const config = {
    listeners: 'INSIDE://127.0.0.1:0,OUTSIDE://127.0.0.1:0',
    'advertised.listeners': 'INSIDE://kafka:0,OUTSIDE://localhost:0',
    'listener.security.protocol.map': 'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT',
  };
  const cluster = await startCluster({ brokers: { config } });
  const [inside, outside] = cluster.broker(1).listeners;
  t.after(() => cluster.stop());
  assert.match(`${inside.address} ${outside.address}`, /^kafka:\d+ localhost:\d+$/);
});

test('brokers are asked for', async (t) => {
  const cluster = await startCluster({ brokers: 1 });
  const kafka = new Kafka({ brokers: cluster.bootstrapServers });
  t.after(() => cluster.stop());
  assert.deepEqual(await listTopics(kafka), []);
});
