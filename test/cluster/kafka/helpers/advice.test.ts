/**
 * The findings of the option `advice`: each habit is found, and what only resembles it is not.
 * @long It starts several clusters.
 */
import { CompressionTypes, Kafka, logLevel, Partitioners, type ProducerConfig, type ProducerRecord } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const test = suite('advice');

function withAdvice(name: string, work: (cluster: Cluster) => Promise<void>, brokers = {}): Promise<void> {
  const options = { count: 3, advice: true, initialRebalanceDelayMs: 0, ...brokers };
  return withCluster(name, { nodes: 1, brokers: options }, async (cluster) => {
    await cluster.store().createTopic('t', { partitions: 3, replicationFactor: options.count });
    await work(cluster);
  });
}

const rules = (cluster: Cluster): string[] => cluster.findings().map(({ rule }) => rule);

/** Each call has a new producer. */
async function write(
  cluster: Cluster,
  clientId: string,
  records: readonly Omit<ProducerRecord, 'topic'>[],
  config: ProducerConfig = {},
): Promise<void> {
  const client = new Kafka({ clientId, brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...config });
  await producer.connect();
  for (const record of records) await producer.send({ topic: 't', ...record });
  await producer.disconnect();
}

const to = (partition: number, key: string | Buffer | null = null): Omit<ProducerRecord, 'topic'> => ({
  messages: [{ key, value: 'v', partition }],
});

/** Joins with the consumer protocol, and returns the function that leaves. */
async function join(cluster: Cluster, groupId: string, memberId: string, topic = 't'): Promise<() => Promise<unknown>> {
  const beat = (fields: { memberEpoch: number }): Promise<{ errorCode: number }> =>
    kafka.ask(cluster.bootstrapServers[0], kafka.consumerGroupHeartbeat, { groupId, memberId, ...fields });
  const first = { memberEpoch: 0, rebalanceTimeoutMs: 120_000, subscribedTopicNames: [topic], topicPartitions: [] };
  assert.is((await beat(first)).errorCode, 0);
  return () => beat({ memberEpoch: -1 });
}

/** The same with the classic protocol, for a topic whose name is one letter. */
async function joinClassic(cluster: Cluster, groupId: string, topic: string, memberId = ''): Promise<string> {
  const metadata = Buffer.from([0, 0, 0, 0, 0, 1, 0, 1, topic.charCodeAt(0), 0, 0, 0, 0]);
  const protocol = { protocolType: 'consumer', protocols: [{ name: 'range', metadata }] };
  const request = { groupId, memberId, sessionTimeoutMs: 120_000, rebalanceTimeoutMs: 120_000, ...protocol };
  return (await kafka.ask(cluster.bootstrapServers[0], kafka.joinGroup, request, 3)).memberId;
}

test('a cluster that has not asked has no such findings', () =>
  withAdvice(
    'not asked',
    async (cluster) => {
      await write(cluster, 'a', [to(0, 'k'), { ...to(1, 'k'), acks: 1 }]);
      await join(cluster, 'g', 'a');
      await join(cluster, 'g', 'b', 'u');
      assert.equal(cluster.findings(), []);
    },
    { advice: undefined, count: 1 },
  ));

test('a key is split across brokers and compressions, but not by new partitions or helpers', () =>
  withAdvice('keys', async (cluster) => {
    const long = 'x'.repeat(100);
    await write(cluster, 'a', [to(0, 'k'), to(0, 'k'), to(0), to(1), to(0, `${long}1`), to(1, `${long}2`)]);
    await cluster.topic('t').send({ key: 'k', value: 'v', partition: 2 });
    assert.equal(rules(cluster), []);
    await write(cluster, 'b', [{ ...to(1, 'k'), compression: CompressionTypes.GZIP }, to(2, 'k')]);
    const [found, ...others] = cluster.findings();
    assert.equal([found?.rule, found?.clientId, others], ['split-key', 'b', []]);
    assert.match(
      found?.message ?? '',
      'client a wrote key "k" to partition 0 of topic t, and client b wrote it to partition 1',
    );

    await cluster.reset();
    await cluster.store().createTopic('t', { partitions: 2, replicationFactor: 3 });
    await write(cluster, 'a', [to(0, 'k')]);
    await cluster.store().addPartitions('t', 3);
    await write(cluster, 'a', [to(2, 'k')]);
    assert.equal(rules(cluster), []);
    await write(cluster, 'a', [to(0, Buffer.from([27, 255])), to(1, Buffer.from([27, 255]))]);
    assert.match(cluster.findings()[0]?.message ?? '', 'key 0x1bff to partition 0 of topic t, and to partition 1');
  }));

test('weak acknowledgements are found once for each client', () =>
  withAdvice('acks', async (cluster) => {
    await write(cluster, 'all', [to(0)]);
    await write(
      cluster,
      'one',
      [0, 1].map((partition) => ({ ...to(partition), acks: 1 })),
    );
    await write(cluster, 'none', [{ ...to(0), acks: 0 }, to(0)]);
    assert.equal(
      cluster.findings().map(({ rule, clientId }) => `${rule} ${clientId}`),
      ['weak-acks one', 'weak-acks none'],
    );
  }));

test('ten producers with one message each are found, but not ten busy ones or the connections of a few', () =>
  withAdvice('producers', async (cluster) => {
    const times = (count: number, work: (at: number) => Promise<unknown>): Promise<unknown> =>
      Promise.all(Array.from({ length: count }, (_, at) => work(at)));
    await times(10, () => write(cluster, 'busy', [to(0), to(0), to(0)]));
    await times(4, () => write(cluster, 'few', [to(0), to(1), to(2)], { idempotent: true }));
    await times(10, () => cluster.topic('t').send({ value: 'v' }));
    await times(9, (at) => write(cluster, 'brief', [to(at % 3)]));
    assert.equal(rules(cluster), []);
    await write(cluster, 'brief', [to(0)]);
    assert.equal(
      cluster.findings().map(({ rule, clientId }) => `${rule} ${clientId}`),
      ['producer-per-message brief'],
    );
  }));

test('mixed subscriptions are found under both protocols', () =>
  withAdvice(
    'subscriptions',
    async (cluster) => {
      await join(cluster, 'new', 'a');
      await join(cluster, 'new', 'b');
      const leader = await joinClassic(cluster, 'old', 't');
      assert.equal(rules(cluster), []);
      await join(cluster, 'new', 'c', 'u');
      const second = joinClassic(cluster, 'old', 'u');
      await eventually(async () => (await cluster.store().groups.describe('old'))?.members.length === 2, 'two members');
      await Promise.all([second, joinClassic(cluster, 'old', 't', leader)]);
      assert.equal(
        cluster.findings().map(({ message }) => message.split(';')[0]),
        ['new', 'old'].map((group) => `one member of group ${group} subscribes to t, and another to u`),
      );
    },
    { count: 1 },
  ));

test('a group whose member comes and goes is found, but not one that grows and shuts down', () =>
  withAdvice(
    'rebalances',
    async (cluster) => {
      const leaving = [];
      for (const member of 'abcdefg') leaving.push(await join(cluster, 'growing', member));
      for (const leave of leaving) await leave();
      for (const member of 'abcd') await (await join(cluster, 'new', member))();
      assert.equal(rules(cluster), []);
      await join(cluster, 'new', 'e');
      for (let round = 0; round < 5; round += 1) {
        const memberId = await joinClassic(cluster, 'old', 't');
        await kafka.ask(cluster.bootstrapServers[0], kafka.leaveGroup, { groupId: 'old', memberId, members: [] }, 1);
      }
      assert.equal(
        cluster.findings().map(({ message }) => message.split(' within')[0]),
        ['group new rebalanced 5 times', 'group old rebalanced 5 times'],
      );
    },
    { count: 1 },
  ));

test('rebalances that injected faults cause are not found', () =>
  withAdvice(
    'faults',
    async (cluster) => {
      for (const member of 'abcdef') {
        await join(cluster, 'evicted', member);
        await cluster.evictMember('evicted');
      }
      await cluster.disturbRequests({ api: 'Heartbeat', error: 'REBALANCE_IN_PROGRESS', count: Infinity });
      for (let round = 0; round < 6; round += 1) {
        const member = { groupId: 'refused', memberId: await joinClassic(cluster, 'refused', 't') };
        await kafka.ask(cluster.bootstrapServers[0], kafka.heartbeat, { ...member, generationId: 1 });
        await kafka.ask(cluster.bootstrapServers[0], kafka.leaveGroup, { ...member, members: [] }, 1);
      }
      assert.equal(rules(cluster), []);
    },
    { count: 1 },
  ));

test.run();
