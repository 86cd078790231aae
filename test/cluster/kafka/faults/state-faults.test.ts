/**
 * The calls that change the state of groups, transactions and partitions under running clients.
 * @long It starts a cluster for each test.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { codeOf, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';

const test = suite('faults of the state');
const STRICT = { nodes: 1, brokers: { count: 2, strict: true } };

const clientOf = (cluster: Cluster): Kafka =>
  new Kafka({
    clientId: 'billing',
    brokers: cluster.bootstrapServers,
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 10, retries: 9 },
  });

test('a member that is evicted before its commit gets its message again, and joins after a rebalance', () =>
  withSharedCluster('classic group', STRICT, async (cluster) => {
    await cluster.topic('orders').send('a');
    assert.is(await codeOf(cluster.evictMember('billing')), 'GroupNotFound');
    const record = await cluster.recordRequests();
    const hold = () => cluster.evictMember('billing', 'billing');
    await cluster.disturbRequests({ api: 'OffsetCommit', group: 'billing', offset: 0, hold });
    const consumer = clientOf(cluster).consumer({ groupId: 'billing', maxWaitTimeInMs: 20, heartbeatInterval: 20 });
    const seen: string[] = [];
    let joins = 0;
    consumer.on(consumer.events.GROUP_JOIN, () => (joins += 1));
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => void seen.push(String(message.value)) });
    await cluster.waitForGroup('billing', { timeoutMs: 30_000 });
    assert.equal(seen, ['a', 'a']);
    assert.is((await record.requests('OffsetCommit'))[0]?.error, 'UNKNOWN_MEMBER_ID');
    assert.is(await codeOf(cluster.evictMember('billing', 'nobody')), 'UnknownMember');

    const before = joins;
    await cluster.rebalanceGroup('billing');
    const group = await cluster.store().groups.describe('billing');
    assert.equal([group?.state, group?.members.length], ['Stable', 1]);
    await eventually(() => joins > before, 'it has joined again');
    await consumer.disconnect();
    assert.is(await codeOf(cluster.rebalanceGroup('billing')), 'UnknownMember');
  }));

test('under a cooperative assignor, the guest of a rebalance stays until partitions are assigned', () =>
  withSharedCluster('cooperative group', STRICT, async (cluster) => {
    const { groups } = cluster.store();
    // Version 0 of a subscription to the topic t.
    const protocols = [{ name: 'cooperative-sticky', metadata: 'base64:AAAAAAABAAF0/////w==' }];
    const member = { groupId: 'billing', memberId: 'one' };
    const timeouts = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 };
    const join = async (): Promise<string[]> => {
      const joined = await groups.join({ ...member, ...timeouts, isNew: true, protocolType: 'consumer', protocols });
      await groups.sync({ ...member, generation: joined.generation, assignments: [] }).catch(() => undefined);
      return joined.members.map(({ metadata }) => metadata);
    };
    const prepares = async (): Promise<boolean> => (await groups.describe('billing'))?.state === 'PreparingRebalance';
    await join();
    const rebalanced = cluster.rebalanceGroup('billing');
    await eventually(prepares, 'the guest joins');
    assert.is((await join())[1], 'base64:AAMAAAABAAF0AAAAAAAAAAD/////AAA=');
    await eventually(prepares, 'the guest leaves');
    assert.is((await join()).length, 1);
    await rebalanced;
  }));

test('a member of the consumer protocol gives up all partitions in a rebalance, and can be evicted', () =>
  withSharedCluster('consumer group', STRICT, async (cluster) => {
    const store = cluster.store();
    await store.createTopic('orders', { partitions: 3, replicationFactor: 1 });
    const member = { groupId: 'billing', memberId: 'one' };
    const joined = await store.groups.consumerHeartbeat({ ...member, topics: ['orders'] });
    let memberEpoch = joined.memberEpoch;
    let owned = joined.assignment ?? [];
    const sizes: number[] = [];
    const beat = async (): Promise<void> => {
      const answer = await store.groups.consumerHeartbeat({ ...member, memberEpoch, owned });
      memberEpoch = answer.memberEpoch;
      owned = answer.assignment ?? owned;
      sizes.push(owned.flatMap(({ partitions }) => partitions).length);
    };
    const rebalance = { isOver: false };
    const rebalanced = cluster.rebalanceGroup('billing').finally(() => (rebalance.isOver = true));
    while (!rebalance.isOver) await beat();
    await rebalanced;
    assert.equal([Math.min(...sizes), sizes.at(-1)], [0, 3]);

    assert.is(await codeOf(cluster.rebalanceGroup('billing', { timeoutMs: 50 })), 'Timeout');
    assert.is((await store.groups.describe('billing'))?.members.length, 1, 'the guests have left');
    assert.is(await cluster.evictMember('billing'), 'one');
    assert.is(await codeOf(beat()), 'UnknownMember');
  }));

test('an expired transaction is aborted, and its commit fails', () =>
  withSharedCluster('transaction', STRICT, async (cluster) => {
    assert.is(await codeOf(cluster.expireTransaction('pay')), 'InvalidArgument');
    const producer = clientOf(cluster).producer({ transactionalId: 'pay' });
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'bills', messages: [{ value: 'aborted' }] });
    const hold = () => cluster.expireTransaction('pay');
    const fault = await cluster.disturbRequests({ api: 'EndTxn', transactionalId: 'pay', hold });
    const refusal = await transaction.commit().catch((error: unknown) => (error as { type: string }).type);
    await fault.answered();
    assert.is(refusal, 'INVALID_PRODUCER_EPOCH');
    await producer.disconnect();
    await cluster.topic('bills').send('later');
    const values = (await cluster.topic('bills').messages()).map(({ value }) => value);
    assert.equal(values, ['later']);
    assert.is(await codeOf(cluster.expireTransaction('pay')), 'InvalidArgument');
  }));

test('a write that is held while its leader moves is refused, and repeated at the new leader', () =>
  withSharedCluster('leader', STRICT, async (cluster) => {
    await cluster.topic('bills').send('first');
    const place = { topic: 'bills', partition: 0 };
    const record = await cluster.recordRequests();
    await cluster.disturbRequests({ api: 'Produce', ...place, hold: () => cluster.moveLeader(place) });
    const producer = clientOf(cluster).producer();
    await producer.connect();
    await producer.send({ topic: 'bills', messages: [{ value: 'second' }] });
    await producer.disconnect();
    const [refused, written] = await record.requests('Produce');
    assert.equal([refused?.error, written?.error], ['NOT_LEADER_OR_FOLLOWER', null]);
    assert.is((await cluster.store().getPartition('bills', 0))?.leader, written?.broker);

    assert.is(await codeOf(cluster.moveLeader({ topic: 'bills', partition: 9 })), 'PartitionNotFound');
    await cluster.broker(refused?.broker ?? 0).kill();
    assert.is(await codeOf(cluster.moveLeader(place)), 'NotEnoughBrokers');
    assert.is(await codeOf(cluster.moveLeader(place, refused?.broker)), 'InvalidArgument');
  }));

test('a record that begins while another one runs has no earlier requests', () =>
  withSharedCluster('two records', STRICT, async (cluster) => {
    const first = await cluster.recordRequests();
    const admin = clientOf(cluster).admin();
    await admin.listGroups();
    await admin.disconnect();
    const second = await cluster.recordRequests();
    assert.equal([(await first.requests('ListGroups')).length > 0, await second.requests('ListGroups')], [true, []]);
  }));

test.run();
