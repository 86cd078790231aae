/**
 * Kafka's own settings in `brokers.config`: each takes effect, is named as not needed, or is refused.
 * @long It starts a cluster for each test.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import kafkajs, { Partitioners } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster, type ClusterOptions } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import { ask, fetch, NO_UUID } from '../../../support/kafka/kafka-client.ts';
import { clientOf } from '../../../support/kafka/listeners.ts';

const test = suite("Kafka's settings");
const folder = mkdtempSync(join(tmpdir(), 'conclave-settings-'));
test.after(() => rmSync(folder, { recursive: true }));

type Brokers = Exclude<ClusterOptions['brokers'], number | undefined>;
const { TOPIC, BROKER } = kafkajs.ConfigResourceTypes;
const STATIC = 4;

test('settings take effect, tools see them, and the others are named in one line', () => {
  const warnings: string[] = [];
  const config = {
    'node.id': 7,
    'broker.rack': 'west',
    'cluster.id': 'a-cluster-of-a-test',
    'num.partitions': '3',
    'log.retention.hours': 2,
    'log.retention.minutes': 5,
    'message.max.bytes': 1_000,
    'delete.topic.enable': false,
    'zookeeper.connect': 'zookeeper:2181',
    'ssl.keystore.password': 'hidden',
  };
  return withCluster(
    'effects',
    { nodes: 1, brokers: { config, onWarning: (line) => warnings.push(line) } },
    async (cluster) => {
      const unneeded = 'log.retention.hours, ssl.keystore.password, zookeeper.connect';
      assert.equal(warnings, [`settings that are not needed here: ${unneeded}`]);
      assert.equal(
        (await cluster.store().listBrokers()).map(({ id, rack }) => [id, rack]),
        [[7, 'west']],
      );
      const large = { value: 'x'.repeat(2_000) };
      await cluster.store().createTopic('own', {
        partitions: 1,
        replicationFactor: 1,
        config: { extra: { 'max.message.bytes': '5000' } },
      });
      await cluster.topic('own').send(large);
      assert.match(await cluster.topic('usual').send(large).then(String, String), /MESSAGE_TOO_LARGE/);
      assert.is((await cluster.store().getTopic('usual'))?.numPartitions, 3);

      const admin = clientOf(cluster.broker(7).address).admin();
      const describe = async (
        type: kafkajs.ConfigResourceTypes,
        name: string,
        configNames: string[],
      ): Promise<unknown> => {
        const { resources } = await admin.describeConfigs({
          resources: [{ type, name, configNames }],
          includeSynonyms: false,
        });
        return Object.fromEntries(
          resources[0]?.configEntries.map((each) => [each.configName, [each.configValue, each.configSource]]) ?? [],
        );
      };
      try {
        assert.is((await admin.describeCluster()).clusterId, 'a-cluster-of-a-test');
        assert.equal(await describe(TOPIC, 'own', ['retention.ms', 'max.message.bytes']), {
          'retention.ms': ['300000', STATIC],
          'max.message.bytes': ['5000', 1],
        });
        const shown = {
          'advertised.listeners': [`PLAINTEXT://${cluster.broker(7).address}`, STATIC],
          'delete.topic.enable': ['false', STATIC],
          'log.retention.hours': ['2', STATIC],
          'log.retention.ms': [null, 5],
          'message.max.bytes': ['1000', STATIC],
          'offsets.retention.minutes': ['10080', 5],
          'ssl.keystore.password': [null, STATIC],
        };
        assert.equal(await describe(BROKER, '7', Object.keys(shown)), shown);
        assert.match(await admin.deleteTopics({ topics: ['own'] }).then(String, String), /KafkaJSProtocolError/);
        assert.ok(await cluster.store().getTopic('own'));
      } finally {
        await admin.disconnect();
      }
    },
  );
});

test('replica.lag.time.max.ms shortens the wait for a follower, and min.insync.replicas holds for topics without their own', () => {
  const config = { 'replica.lag.time.max.ms': 1_000, 'min.insync.replicas': 2 };
  return withCluster('lag', { nodes: 1, brokers: { count: 2, config } }, async (cluster) => {
    await cluster.store().createTopic('own', {
      partitions: 1,
      replicationFactor: 2,
      assignment: [[1, 2]],
      config: { minInsyncReplicas: 1 },
    });
    for (const topic of ['own', 'usual']) await cluster.topic(topic).send({ value: 'first' });
    await cluster.brokerLink(1, 2).cut();
    await cluster.topic('own').send({ value: 'second' }, { timeoutMs: 25_000 }); // less than Kafka's default
    await cluster.broker(2).kill();
    await cluster.topic('own').send({ value: 'third' });
    const producer = clientOf(cluster.broker(1).address).producer({
      createPartitioner: Partitioners.DefaultPartitioner,
    });
    await producer.connect();
    const outcome = await producer.send({ topic: 'usual', messages: [{ value: 'second' }] }).then(String, String);
    await producer.disconnect();
    assert.match(outcome, /fewer in-sync replicas/, outcome);
  });
});

test('connections end after connections.max.idle.ms', () =>
  withCluster(
    'idle',
    { nodes: 1, brokers: { count: 1, config: { 'connections.max.idle.ms': 50 } } },
    async (cluster) => {
      const { hostname: host, port } = new URL(`tcp://${cluster.broker(1).address}`);
      assert.equal(await once(connect(Number(port), host).resume(), 'close'), [false]);
    },
  ));

test('fetch.max.bytes limits a response, whatever the client asks for', () =>
  withCluster('fetch', { nodes: 1, brokers: { count: 1, config: { 'fetch.max.bytes': 2_000 } } }, async (cluster) => {
    for (const letter of 'abc') await cluster.topic('large').send(letter.repeat(1_500));
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }];
    const topics = [{ topic: 'large', topicId: NO_UUID, partitions }];
    const request = { maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData: [] };
    const { responses } = await ask(cluster.bootstrapServers[0], fetch, request, 11);
    const bytes = responses[0]?.partitions[0]?.records?.length ?? 0;
    assert.ok(bytes > 1_500 && bytes <= 2_000, `${bytes} bytes`);
  }));

test('what cannot take effect is refused with its name, and without a secret', async () => {
  writeFileSync(join(folder, 'meta.properties'), 'version=1');
  writeFileSync(join(folder, 'old.jks'), Uint8Array.of(0xfe, 0xed, 0xfe, 0xed));
  const sasl = { listeners: 'SASL_PLAINTEXT://127.0.0.1:0', 'sasl.enabled.mechanisms': 'PLAIN' };
  const withUser = { ...sasl, 'sasl.jaas.config': 'user_a="hidden"' };
  const ssl = { listeners: 'SSL://127.0.0.1:0' };
  const two = {
    listeners: 'PLAINTEXT://127.0.0.1:9092,B://127.0.0.1:9093',
    'listener.security.protocol.map': 'B:PLAINTEXT',
  };
  const cases: readonly (readonly [Brokers, RegExp])[] = [
    [{ config: { 'num.partition': 3 } }, /Did you mean "num\.partitions"/],
    [{ config: { 'log.retention.hours': 'week' } }, /log\.retention\.hours must be an integer/],
    [{ config: { 'compression.type': 'rar' } }, /compression\.type must be one of/],
    [{ config: { 'num.partitions': 3 }, defaultPartitions: 2 }, /differs from the defaultPartitions option/],
    [{ config: { 'offsets.retention.minutes': 0 } }, /must be an integer from 1/],
    [{ config: { 'remote.log.storage.system.enable': true } }, /is always false in Conclave/],
    [{ config: { 'group.consumer.assignors': 'range,com.example.Own' } }, /cannot load Java classes/],
    [{ config: { 'max.connections.per.ip': 0 } }, /must name a host/],
    [{ config: { 'max.connections.per.ip.overrides': '127.0.0.1' } }, /must be a list of HOST:COUNT/],
    [{ config: { 'config.providers': 'file', 'super.users': '${file:/hidden:a}' } }, /Set the value directly/],
    [{ config: { 'process.roles': 'controller' } }, /does not include the broker role/],
    [{ config: { 'log.dirs': folder } }, /holds Apache Kafka's files/],
    [{ config: { 'authorizer.class.name': 'com.example.Own' } }, /cannot load Java classes/],
    [{ config: { listeners: 'localhost:9092' } }, /must be a list of NAME:\/\/HOST:PORT/],
    [{ config: { listeners: 'INSIDE://:9092' } }, /must name the protocol of the listener INSIDE/],
    [{ config: { 'advertised.listeners': 'PLAINTEXT://0.0.0.0:9092' } }, /cannot advertise 0\.0\.0\.0/],
    [{ config: { 'advertised.listeners': 'PLAINTEXT://[::]:9092' } }, /cannot advertise ::/],
    [{ config: { ...ssl, 'advertised.listeners': 'PLAINTEXT://a:1' } }, /has PLAINTEXT, which is not in listeners/],
    [{ config: two, count: 2 }, /would use 127\.0\.0\.1:9093 twice/],
    [{ config: two, sasl: { users: { a: 'hidden' } } }, /would protect nothing/],
    [
      { config: [{ 'num.partitions': 1 }, { 'num.partitions': 2 }] },
      /num\.partitions must be the same for all brokers/,
    ],
    [{ config: ssl }, /needs a certificate/],
    [
      { config: { ...ssl, 'ssl.keystore.location': join(folder, 'old.jks') } },
      /old.jks, which is damaged: it begins as JKS/,
    ],
    [{ config: { ...ssl, 'ssl.client.auth': 'required' }, tls: true }, /requires the clients' CA certificates/],
    [{ config: sasl }, /nobody can log in/],
    [{ config: { ...withUser, 'sasl.enabled.mechanisms': 'GSSAPI' } }, /Kerberos is not supported/],
    [
      { config: { ...withUser, 'listener.name.sasl_plaintext.plain.sasl.server.callback.handler.class': 'Ldap' } },
      /less secure/,
    ],
    [
      {
        config: {
          ...sasl,
          'sasl.enabled.mechanisms': 'OAUTHBEARER',
          'sasl.oauthbearer.expected.issuer': 'shop',
        },
      },
      /tokens would not be verified/,
    ],
  ];
  for (const [brokers, expected] of cases) {
    // With the aborted signal, settings that are wrongly accepted start nothing.
    const refusal = await startCluster({ brokers, signal: AbortSignal.abort() }).then(String, String);
    assert.match(refusal, expected, refusal);
    assert.not.match(refusal, 'hidden');
  }
});

test.run();
