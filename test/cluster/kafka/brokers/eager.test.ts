/** What eager brokers spare their clients, and what takes precedence. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const { ask, ErrorCode, NO_UUID } = kafka;
const test = suite('eager brokers');
const EAGER = { nodes: 1, brokers: { count: 2, strict: false, eager: true }, brokerSessionTimeoutMs: 60_000 };

async function settingOf(cluster: Cluster, name: string): Promise<string | null | undefined> {
  return (await cluster.broker(1).settings()).find(({ key }) => key === name)?.value;
}

async function firstIntervals(cluster: Cluster, clientSoftwareName: string): Promise<number[]> {
  await cluster.topic('t').send('one');
  const connection = await kafka.Connection.open(cluster.broker(1).address);
  const member = { memberId: clientSoftwareName, memberEpoch: 0, subscribedTopicNames: ['t'] };
  const first = { ...member, groupId: 'consumers', rebalanceTimeoutMs: 60_000, topicPartitions: [] };
  await connection.ask(kafka.apiVersions, { clientSoftwareName, clientSoftwareVersion: '1' }, 3);
  const responses = [
    await connection.ask(kafka.consumerGroupHeartbeat, first),
    await connection.ask(kafka.shareGroupHeartbeat, { ...member, groupId: 'workers' }),
  ];
  connection.close();
  return responses.map(({ heartbeatIntervalMs }) => heartbeatIntervalMs);
}

test('a first group forms at once, and members that derive no timeout from the interval are asked back soon', () =>
  withSharedCluster('groups', EAGER, async (cluster) => {
    assert.is(await settingOf(cluster, 'group.initial.rebalance.delay.ms'), '0');
    assert.equal(await firstIntervals(cluster, 'apache-kafka-java'), [10, 10]);
    assert.equal(await firstIntervals(cluster, 'librdkafka'), [500, 500]);
    assert.equal(await firstIntervals(cluster, 'unknown'), [500, 500]);
  }));

test('a second member that would have been there from the start in Kafka is advice', () =>
  withCluster('lone start', { nodes: 1, brokers: { count: 1, eager: true, advice: true } }, async (cluster) => {
    const address = cluster.broker(1).address;
    const protocols = [{ name: 'any', metadata: new Uint8Array(0) }];
    const join = { groupId: 'g', memberId: '', sessionTimeoutMs: 60_000, protocolType: 'test', protocols };
    const first = await kafka.Connection.open(address);
    await first.ask(kafka.joinGroup, join, 3);
    await ask(address, kafka.joinGroup, join);
    first.close();
    await eventually(() => cluster.findings().some(({ rule }) => rule === 'lone-start'), 'the finding');
  }));

async function openMember(cluster: Cluster, groupId: string, topic: string, name = 'range') {
  const connection = await kafka.Connection.open(cluster.broker(1).address);
  await connection.ask(kafka.apiVersions, { clientSoftwareName: 'test', clientSoftwareVersion: '1' }, 3);
  const protocols = [{ name, metadata: kafka.subscriptionTo(topic) }];
  const times = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 };
  const request = { groupId, memberId: '', ...times, protocolType: 'consumer', protocols };
  /** Resolves with the milliseconds until the response. */
  return async (): Promise<number> => {
    const begunAt = performance.now();
    assert.is((await connection.ask(kafka.joinGroup, request, 3)).errorCode, ErrorCode.NONE);
    connection.close();
    return performance.now() - begunAt;
  };
}

test("a new group waits for a missing topic as long as Kafka's first delay, and no longer than it is missing", () =>
  withSharedCluster('missing topic', EAGER, async (cluster) => {
    const living = await openMember(cluster, 'living', 'never');
    await cluster.reset();
    const joins = [
      living,
      await openMember(cluster, 'streams', 'streams-counts-repartition', 'stream'),
      await openMember(cluster, 'late', 'late'),
      await openMember(cluster, 'never', 'never'),
    ];
    const order: number[] = [];
    const waits = joins.map((join, place) => join().finally(() => order.push(place)));
    await Promise.all(waits.slice(0, 2));
    await cluster.topic('other').send('one');
    assert.is(order.length, 2);
    await cluster.topic('late').send('one');
    const [lateMs = 0, neverMs = 0] = await Promise.all(waits.slice(2));
    assert.ok(lateMs < neverMs && neverMs > 2_900, `${lateMs} and ${neverMs} ms`);
  }));

test('timers that the user has set take precedence', () => {
  const config = { 'group.initial.rebalance.delay.ms': 70, 'group.consumer.heartbeat.interval.ms': 700 };
  return withCluster('timers', { nodes: 1, brokers: { count: 1, eager: true, config } }, async (cluster) => {
    assert.is(await settingOf(cluster, 'group.initial.rebalance.delay.ms'), '70');
    assert.equal(await firstIntervals(cluster, 'kgo'), [700, 10]);
  });
});

test('an empty fetch of a member ends long before its limit, but not before an injected delay', () =>
  withSharedCluster('fetch', EAGER, async (cluster) => {
    await cluster.topic('t').send('one');
    const { address } = cluster.broker((await cluster.store().getPartition('t', 0))?.leader ?? 0);
    const partitions = [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1_000 }];
    const topics = [{ topic: 't', topicId: NO_UUID, partitions }];
    const member = { groupId: 'g', memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 60_000 };
    const heartbeats = await kafka.Connection.open(address);
    await heartbeats.ask(kafka.consumerGroupHeartbeat, { ...member, subscribedTopicNames: ['t'], topicPartitions: [] });
    await cluster.disturbRequests({ api: 'Fetch', delayMs: 300 });
    const begunAt = performance.now();
    await ask(address, kafka.fetch, { maxWaitMs: 20_000, minBytes: 1, topics, forgottenTopicsData: [] }, 12);
    const waitedMs = performance.now() - begunAt;
    heartbeats.close();
    assert.ok(waitedMs >= 300 && waitedMs < 20_000, `${waitedMs} ms`);
  }));

test('a topic that is created by use is reported only once every broker knows it', () =>
  withSharedCluster('creation', EAGER, async (cluster) => {
    await cluster.broker(2).pause();
    let isAnswered = false;
    const topics = [{ name: 'new', topicId: NO_UUID }];
    const asked = ask(cluster.broker(1).address, kafka.metadata, { topics, allowAutoTopicCreation: true });
    void asked.then(() => (isAnswered = true));
    const look = () => ask(cluster.broker(1).address, kafka.metadata, { topics, allowAutoTopicCreation: false });
    await eventually(async () => (await look()).topics[0]?.errorCode === ErrorCode.NONE, 'the topic at broker 1');
    assert.not(isAnswered);
    await cluster.broker(2).resume();
    assert.is((await asked).topics[0]?.errorCode, ErrorCode.NONE);
  }));

test('a producer that fences an open transaction gets its epoch with its first request', () =>
  withSharedCluster('fencing', EAGER, async (cluster) => {
    await cluster.topic('t').send('one');
    const [address] = cluster.bootstrapServers;
    const named = { transactionalId: 'x', transactionTimeoutMs: 60_000 };
    const first = { ...named, ...(await ask(address, kafka.initProducerId, named)) };
    await ask(address, kafka.addOffsetsToTxn, { ...first, groupId: 'g' }, 3);
    const second = await ask(address, kafka.initProducerId, named);
    assert.is(second.errorCode, ErrorCode.NONE);
    assert.ok(second.producerEpoch > first.producerEpoch);
    const ended = await ask(address, kafka.endTxn, { ...first, committed: true }, 4);
    assert.is(ended.errorCode, ErrorCode.PRODUCER_FENCED);
  }));

test('a strict broker tells that producer to try again, as Kafka does', () =>
  withCluster('strict fencing', { nodes: 1, brokers: { count: 1, eager: true, strict: true } }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    const named = { transactionalId: 'x', transactionTimeoutMs: 60_000 };
    const first = { ...named, ...(await ask(address, kafka.initProducerId, named)) };
    await ask(address, kafka.addOffsetsToTxn, { ...first, groupId: 'g' }, 3);
    assert.is((await ask(address, kafka.initProducerId, named)).errorCode, ErrorCode.CONCURRENT_TRANSACTIONS);
  }));

test.run();
