/**
 * `cluster.age()` and `topic.compact()`.
 * @long It restarts brokers and a cluster.
 */
import kafkajs from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { restoreSnapshot, type Cluster } from '../../../../src/index.ts';
import { codeOf, withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { eventually } from '../../../support/deadline.ts';
import { PartitionClient } from '../../../support/kafka/partition-client.ts';
import { isInFull } from '../../../support/in-full.ts';

const test = suite('cluster: ageing');
const HOUR = 3_600_000;
const DAY = 86_400_000;
const COMPACT = { extra: { 'cleanup.policy': 'compact' } };

function shared(name: string, body: (cluster: Cluster) => Promise<void>): void {
  test(name, () => withSharedCluster(name, { nodes: 1, brokers: 2, proposalTimeoutMs: 60_000 }, body));
}

async function create(cluster: Cluster, name: string, config: object, replicas = [1, 2]): Promise<void> {
  const shape = { partitions: 1, replicationFactor: replicas.length, assignment: [replicas] };
  await cluster.store().createTopic(name, { ...shape, config });
}

const valuesIn = async (cluster: Cluster, name: string): Promise<unknown[]> =>
  (await cluster.topic(name).messages()).map(({ value }) => value);

shared('ages add up, timestamps stay, and later messages are young', async (cluster) => {
  await create(cluster, 't', { retentionMs: 3 * HOUR, segmentMs: HOUR });
  await cluster.topic('t').send('old');
  const before = await cluster.topic('t').messages();
  await cluster.age(2 * HOUR);
  assert.equal(await cluster.topic('t').messages(), before);
  await cluster.topic('t').send('young');
  await cluster.age(HOUR);
  assert.equal(await valuesIn(cluster, 't'), ['young']);
  await cluster.age(2 * HOUR);
  assert.equal(await valuesIn(cluster, 't'), []);
  await cluster.topic('t').send('new');
  await cluster.age(1);
  assert.equal(await valuesIn(cluster, 't'), ['new']);
});

shared('every replica compacts at once, and a tombstone goes when it is old', async (cluster) => {
  await create(cluster, 't', COMPACT);
  const topic = cluster.topic('t');
  for (const [key, value] of [
    ['a', '1'],
    ['b', '2'],
    ['a', null],
    ['b', '3'],
  ] as const)
    await topic.send({ key, value });
  await topic.compact();
  assert.equal(await valuesIn(cluster, 't'), [null, '3']);
  await cluster.moveLeader({ topic: 't', partition: 0 }, 2);
  await cluster.age(HOUR);
  assert.equal(await valuesIn(cluster, 't'), [null, '3']);
  await cluster.age(DAY);
  assert.equal(await valuesIn(cluster, 't'), ['3']);
  await topic.send({ key: 'b', value: '4' });
  await topic.compact();
  assert.equal(await valuesIn(cluster, 't'), ['4']);
});

shared('compaction keeps its lag, and ageing closes the newest segment', async (cluster) => {
  await create(cluster, 'lagging', { extra: { ...COMPACT.extra, 'min.compaction.lag.ms': String(HOUR) } });
  await create(cluster, 'plain', COMPACT);
  for (const name of ['lagging', 'plain'])
    await cluster.topic(name).send(['1', '2'].map((value) => ({ key: 'k', value })));
  await cluster.topic('lagging').compact();
  assert.equal(await valuesIn(cluster, 'lagging'), ['1', '2']);
  await cluster.age(2 * HOUR);
  assert.equal([await valuesIn(cluster, 'lagging'), await valuesIn(cluster, 'plain')], [['2'], ['1', '2']]);
  await cluster.age(7 * DAY);
  assert.equal(await valuesIn(cluster, 'plain'), ['2']);
});

shared('unused offsets expire, and members keep their sessions and offsets', async (cluster) => {
  await create(cluster, 't', {});
  const { groups } = cluster.store();
  const offsets = [{ topic: 't', partition: 0, offset: 0 }];
  for (const groupId of ['idle', 'busy']) await groups.commitOffsets({ groupId, offsets });
  const member = { groupId: 'busy', memberId: 'm', rebalanceTimeoutMs: 60_000, sessionTimeoutMs: 600_000 };
  await groups.consumerHeartbeat({ ...member, memberEpoch: 0, topics: ['t'] });
  await cluster.age(4 * DAY);
  await groups.commitOffsets({ groupId: 'later', offsets });
  await cluster.age(4 * DAY);
  assert.equal(
    (await groups.list()).map(({ groupId }) => groupId),
    ['busy', 'later'],
  );
  assert.equal([(await groups.describe('busy'))?.members.length, (await groups.fetchOffsets('busy')).length], [1, 1]);
});

shared('an open transaction is aborted once it is older than its timeout', async (cluster) => {
  await create(cluster, 't', {});
  const kafka = new kafkajs.Kafka({ brokers: cluster.bootstrapServers, logLevel: kafkajs.logLevel.NOTHING });
  const producer = kafka.producer({ transactionalId: 'p', maxInFlightRequests: 1, transactionTimeout: 900_000 });
  await producer.connect();
  try {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 't', messages: [{ value: 'open' }] });
    await cluster.topic('t').send('behind it');
    await cluster.age(300_000);
    assert.equal(await valuesIn(cluster, 't'), []);
    await cluster.age(600_000);
    assert.equal(await valuesIn(cluster, 't'), ['behind it']);
    assert.ok(
      await transaction.commit().then(
        () => false,
        () => true,
      ),
    );
  } finally {
    await producer.disconnect();
  }
});

shared('a message is young although it has the offset of an aged one', async (cluster) => {
  await create(cluster, 'unclean', {});
  await create(cluster, 'wiped', {}, [1]);
  await cluster.broker(2).kill();
  for (const name of ['unclean', 'wiped']) await cluster.topic(name).send(['a', 'b']);
  await cluster.age(6 * DAY);
  await cluster.broker(1).kill();
  await cluster.broker(2).restart();
  await cluster.store().electLeaders('unclean');
  await cluster.broker(1).restart({ wipe: true });
  await cluster.store().electLeaders('unclean');
  for (const name of ['unclean', 'wiped']) await cluster.topic(name).send('young');
  await cluster.age(2 * DAY);
  assert.equal([await valuesIn(cluster, 'unclean'), await valuesIn(cluster, 'wiped')], [['young'], ['young']]);
});

if (isInFull)
  test('so is one in a cluster that was restored from a snapshot, without the messages', () =>
    withDataDir(async (folder) => {
      const options = { nodes: 1, brokers: 1, proposalTimeoutMs: 60_000 };
      await withCluster('aged', { ...options, dataDir: `${folder}/first` }, async (cluster) => {
        await cluster.topic('t').send('old');
        await cluster.age(6 * DAY);
        await cluster.saveSnapshot(`${folder}/saved`);
      });
      await restoreSnapshot(`${folder}/saved`, `${folder}/second`, { nodes: 1 });
      await withCluster('restored', { ...options, dataDir: `${folder}/second` }, async (cluster) => {
        await cluster.store().electLeaders('unclean');
        await cluster.topic('t').send('young');
        await cluster.age(2 * DAY);
        assert.equal(await valuesIn(cluster, 't'), ['young']);
      });
    }));

shared('ageing adds to an old timestamp, and a moment of it leaves an old fixture readable', async (cluster) => {
  for (const [name, days] of [
    ['recent', 6],
    ['fixture', 30],
  ] as const) {
    await create(cluster, name, {});
    await cluster.topic(name).send({ value: 'old', timestamp: Date.now() - days * DAY });
  }
  await cluster.age(1_000);
  assert.equal([await valuesIn(cluster, 'recent'), await valuesIn(cluster, 'fixture')], [['old'], ['old']]);
  await cluster.age(2 * DAY);
  assert.equal([await valuesIn(cluster, 'recent'), await valuesIn(cluster, 'fixture')], [[], []]);
});

shared('consumers get no batch without messages, and still reach the end', async (cluster) => {
  await create(cluster, 't', COMPACT);
  for (const [key, value] of [
    ['a', '1'],
    ['b', '2'],
    ['b', null],
  ] as const)
    await cluster.topic('t').send({ key, value });
  await cluster.topic('t').compact();
  await cluster.age(2 * DAY);
  const client = await PartitionClient.open(cluster, 't');
  assert.equal([await client.fetch(0), await client.fetch(1), await client.fetch(3)], ['0+1..2', '0+1..2', '']);
  client.connection.close();
});

test('with a given interval of retention, a message with an old timestamp goes at the next check', () => {
  const config = { 'log.retention.check.interval.ms': 100, 'log.initial.task.delay.ms': 0 };
  return withCluster(
    'interval',
    { nodes: 1, brokers: { count: 1, config }, proposalTimeoutMs: 60_000 },
    async (cluster) => {
      await cluster.topic('t').send({ value: 'old', timestamp: Date.now() - 30 * DAY });
      await eventually(async () => (await valuesIn(cluster, 't')).length === 0, 'the message is deleted');
    },
  );
});

shared('wrong calls are refused', async (cluster) => {
  await create(cluster, 't', {});
  for (const ms of [0, -1, 1.5, '1d', undefined, Infinity])
    assert.is(await codeOf(cluster.age(ms as number)), 'InvalidArgument');
  assert.is(await codeOf(cluster.topic('t').compact()), 'InvalidArgument');
  assert.is(await codeOf(cluster.topic('missing').compact()), 'TopicNotFound');
});

test('a login ends, and its client logs in again', () => {
  const brokers = { count: 1, sasl: { users: { alice: 'secret' } }, config: { 'connections.max.reauth.ms': HOUR } };
  return withCluster('logins', { nodes: 1, brokers }, async (cluster) => {
    const sasl = { mechanism: 'plain', username: 'alice', password: 'secret' } as const;
    const admin = new kafkajs.Kafka({ brokers: cluster.bootstrapServers, sasl, logLevel: 0 }).admin();
    const count = async (): Promise<number> => {
      const seen = (await record.requests()).filter(({ api }) => api === 'ListGroups');
      return new Set(seen.map(({ connection }) => connection)).size;
    };
    const record = await cluster.recordRequests();
    try {
      await admin.listGroups();
      await cluster.age(HOUR / 2);
      await admin.listGroups();
      assert.is(await count(), 1);
      await cluster.age(HOUR);
      await eventually(() => admin.listGroups().then(Boolean, () => false), 'a new login');
      assert.is(await count(), 2);
    } finally {
      await admin.disconnect();
    }
  });
});

if (isInFull)
  test('ages hold for a broker that was down, after a failover, and after a restart', () =>
    withDataDir(async (dataDir) => {
      const options = { nodes: 1, brokers: 2, dataDir, snapshotEntries: 5, proposalTimeoutMs: 60_000 };
      const config = { retentionMs: 3 * HOUR, segmentMs: HOUR };
      const both = (cluster: Cluster): Promise<unknown> =>
        Promise.all(['copied', 'alone'].map((name) => valuesIn(cluster, name)));
      await withCluster('first life', options, async (cluster) => {
        await create(cluster, 'copied', config);
        await create(cluster, 'alone', config, [2]);
        await cluster.topic('alone').send('old');
        await cluster.broker(2).kill();
        await cluster.topic('copied').send('old');
        await cluster.age(2 * HOUR);
        await cluster.broker(2).restart();
        await cluster.waitForHealthy({ brokers: true });
        await cluster.broker(1).kill();
        for (const name of ['copied', 'alone']) await cluster.topic(name).send('young');
        assert.equal(await both(cluster), [
          ['old', 'young'],
          ['old', 'young'],
        ]);
      });
      await withCluster('second life', options, async (cluster) => {
        await cluster.age(2 * HOUR);
        assert.equal(await both(cluster), [['young'], ['young']]);
      });
    }));

test.run();
