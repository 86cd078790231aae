/**
 * Settings of brokers that clients change while the cluster runs, and those that limit clients from the start.
 * @long It restarts a cluster from its folder.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { effectiveSettingsOf, type Cluster } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';
import { clientOf } from '../../../support/kafka/listeners.ts';

const { ErrorCode } = kafka;
const dataDir = mkdtempSync(join(tmpdir(), 'conclave-changed-'));
test.after(() => rmSync(dataDir, { recursive: true }));

async function alter(cluster: Cluster, resourceName: string, values: Record<string, string | null>): Promise<unknown> {
  const configs = Object.entries(values).map(([name, value]) => ({
    name,
    value,
    configOperation: value === null ? 1 : 0,
  }));
  const request = { resources: [{ resourceType: 4, resourceName, configs }], validateOnly: false };
  return (await kafka.ask(cluster.bootstrapServers[0], kafka.incrementalAlterConfigs, request)).responses[0]?.errorCode;
}

async function shown(cluster: Cluster, name: string): Promise<string> {
  const { value, source } = (await cluster.broker(1).settings()).find(({ key }) => key === name) ?? {};
  return `${value ?? 'null'} ${source ?? ''}`;
}

const takes = (cluster: Cluster, bytes: number): Promise<boolean> =>
  cluster
    .topic('scans')
    .send('x'.repeat(bytes))
    .then(
      () => true,
      (error: unknown) => !String(error).includes('MESSAGE_TOO_LARGE') && Promise.reject(error as Error),
    );

test('a change holds for existing partitions and after a restart, and a reset undoes it', async () => {
  const config = { 'message.max.bytes': 1_000, 'log.retention.hours': 2 };
  const options = { nodes: 1, dataDir, durability: 'os', brokers: { count: 1, config } } as const;
  const first = { ...options, brokers: { count: 1, config: { ...config, 'group.max.size': 7 } } };
  await withCluster('change', first, async (cluster) => {
    assert.is(await takes(cluster, 2_000), false);
    assert.is(await alter(cluster, '', { 'message.max.bytes': '3000', 'log.retention.ms': '-5' }), ErrorCode.NONE);
    assert.equal(cluster.topicDefaults, {
      settings: { 'max.message.bytes': '3000', 'retention.ms': '-1' },
      changed: ['max.message.bytes', 'retention.ms'],
    });
    assert.is(await takes(cluster, 2_000), true);
    assert.is(await alter(cluster, '1', { 'message.max.bytes': '5000' }), ErrorCode.NONE);
    assert.is(await takes(cluster, 4_000), true);
    assert.is(await shown(cluster, 'message.max.bytes'), '5000 DYNAMIC_BROKER_CONFIG');
    assert.is(await alter(cluster, '1', { 'message.max.bytes': null }), ErrorCode.NONE);
    for (const refused of [
      { 'num.partitions': '2' },
      { 'message.max.bytes': '-1' },
      { 'listener.name.a.ssl.key.password': 'a' },
    ])
      assert.is(await alter(cluster, '1', refused), ErrorCode.INVALID_REQUEST);
    assert.is(await alter(cluster, 'static', { 'log.retention.ms': '5' }), ErrorCode.INVALID_REQUEST);
  });
  await withCluster('restart', options, async (cluster) => {
    assert.equal([await takes(cluster, 2_000), await takes(cluster, 4_000)], [true, false]);
    const topic = await cluster.store().getTopic('scans');
    assert.ok(topic);
    assert.equal(effectiveSettingsOf(topic.config, cluster.topicDefaults, { onlyGiven: true }), [
      { key: 'retention.ms', value: '-1', source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' },
      { key: 'max.message.bytes', value: '3000', source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' },
    ]);
    const stored = await cluster
      .store()
      .propose({ type: 'alter_settings', data: { kind: 'broker', name: 'static', changes: [] } });
    assert.equal(stored.value, { kind: 'broker', name: 'static', values: {} }, 'the last start has left nothing');
    await cluster.reset();
    assert.is(await takes(cluster, 2_000), false);
    assert.equal(cluster.topicDefaults, { settings: { 'max.message.bytes': '1000', 'retention.ms': '7200000' } });
    for (const name of [
      'default.replication.factor',
      'offsets.topic.replication.factor',
      'transaction.state.log.min.isr',
    ])
      assert.match(await shown(cluster, name), /^1 /);
  });
});

test('producers and transactional ids expire, the consumer protocol is off, and an address is turned away', () => {
  const config = { 'transactional.id.expiration.ms': 1, 'group.coordinator.rebalance.protocols': 'classic' };
  return withCluster('limits', { nodes: 1, brokers: { count: 1, config } }, async (cluster) => {
    const [address = ''] = cluster.bootstrapServers;
    const beat = await kafka.ask(address, kafka.consumerGroupHeartbeat, {
      groupId: 'g',
      memberId: 'm',
      memberEpoch: 0,
    });
    assert.is(beat.errorCode, ErrorCode.UNSUPPORTED_VERSION);

    const begun = await kafka.ask(address, kafka.initProducerId, { transactionalId: 't', transactionTimeoutMs: 1_000 });
    assert.is(begun.errorCode, ErrorCode.NONE);
    const listIds = async (): Promise<unknown> => (await cluster.store().query({ type: 'list_transactions' })).value;
    await eventually(async () => JSON.stringify(await listIds()) === '[]', 'the id expires');

    const producer = clientOf(address).producer({ idempotent: true });
    await producer.connect();
    await producer.send({ topic: 'scans', messages: [{ value: 'a' }] }).finally(() => producer.disconnect());
    const countProducers = async (): Promise<unknown> => {
      const { topics } = await kafka.ask(address, kafka.describeProducers, {
        topics: [{ name: 'scans', partitionIndexes: [0] }],
      });
      return topics[0]?.partitions[0]?.activeProducers.length;
    };
    assert.is(await countProducers(), 1);
    await alter(cluster, '', { 'producer.id.expiration.ms': '1' });
    await eventually(async () => (await countProducers()) === 0, 'the producer expires');

    await alter(cluster, '', { 'max.connections.per.ip.overrides': 'localhost:0' });
    await once(connect(Number(address.split(':')[1]), '127.0.0.1').resume(), 'close');
    await cluster.reset();
    assert.is((await kafka.ask(address, kafka.metadata, { topics: [] })).brokers.length, 1);
  });
});

test('kafkajs logs in again on the same connection', () => {
  const config = {
    'connections.max.reauth.ms': 0,
    'listener.name.sasl_plaintext.plain.connections.max.reauth.ms': 2_500,
  };
  const brokers = { count: 1, sasl: { users: { alice: 'secret' } }, config, onWarning: () => undefined };
  return withCluster('login', { nodes: 1, brokers }, async (cluster) => {
    let logins = 0;
    const sasl = {
      ...({ mechanism: 'plain', username: 'alice' } as const),
      get password() {
        logins += 1;
        return 'secret';
      },
    };
    const admin = clientOf(cluster.broker(1).address, { sasl, reauthenticationThreshold: 1_400 }).admin();
    await admin.connect();
    try {
      await admin.describeCluster();
      const before = logins;
      await eventually(
        async () => (await admin.describeCluster()).brokers.length > 0 && logins > before,
        'a second login',
      );
      assert.equal(
        (await cluster.clients()).map(({ errors }) => errors),
        [[]],
      );
    } finally {
      await admin.disconnect();
    }
  });
});

test.run();
