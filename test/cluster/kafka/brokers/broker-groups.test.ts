/**
 * Consumer groups as Kafka's clients need them: when members join, which ids they get, and how one replaces another.
 * @long It starts a cluster for each test.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const { ErrorCode } = kafka;
const test = suite('groups of Kafka clients');
const GROUP = 'readers';

type JoinAnswer = Awaited<ReturnType<typeof join>>;

function join(
  cluster: Cluster,
  memberId: string,
  groupInstanceId: string | null = null,
  metadata: Uint8Array = Buffer.from('topics'),
) {
  const protocols = [{ name: 'range', metadata }];
  const times = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000 };
  const request = { groupId: GROUP, memberId, groupInstanceId, ...times, protocolType: 'consumer', protocols };
  return kafka.ask(cluster.bootstrapServers[0], kafka.joinGroup, request);
}

async function sync(
  cluster: Cluster,
  { memberId, generationId }: JoinAnswer,
  assigned: string | null,
): Promise<string> {
  const assignments = assigned === null ? [] : [{ memberId, assignment: Buffer.from(assigned) }];
  const request = { groupId: GROUP, memberId, groupInstanceId: 'one', generationId, assignments };
  const { errorCode, assignment } = await kafka.ask(cluster.bootstrapServers[0], kafka.syncGroup, request);
  return errorCode === 0 ? Buffer.from(assignment).toString() : `error ${errorCode}`;
}

test('two consumers that start together share the partitions from the first assignment on', () =>
  withSharedCluster('together', { nodes: 1, brokers: { count: 1, strict: false } }, async (cluster) => {
    await cluster.store().createTopic('t', { partitions: 4, replicationFactor: 1 });
    const client = new Kafka({ brokers: [...cluster.bootstrapServers], logLevel: logLevel.NOTHING });
    const shares: number[] = [];
    const consumers = [1, 2].map(() => client.consumer({ groupId: GROUP, maxWaitTimeInMs: 100 }));
    for (const consumer of consumers) {
      consumer.on('consumer.group_join', ({ payload }) => shares.push(payload.memberAssignment['t']?.length ?? 0));
      await consumer.connect();
      await consumer.subscribe({ topics: ['t'] });
    }
    await Promise.all(consumers.map((consumer) => consumer.run({ eachMessage: () => Promise.resolve() })));
    await eventually(() => shares.length >= 2, 'both to be assigned something');
    assert.equal(shares, [2, 2]);
    await Promise.all(consumers.map((consumer) => consumer.disconnect()));
  }));

test('a new member first gets its id, and is forgotten if it never returns', () =>
  withSharedCluster('ids', { nodes: 1, brokers: { count: 1, strict: false } }, async (cluster) => {
    const first = await join(cluster, '');
    assert.is(first.errorCode, ErrorCode.MEMBER_ID_REQUIRED);
    assert.equal((await cluster.store().groups.describe(GROUP))?.members, []);
    const joined = await join(cluster, first.memberId);
    assert.equal([joined.errorCode, joined.memberId, joined.leader], [0, first.memberId, first.memberId]);
    assert.is((await join(cluster, 'unknown')).errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
  }));

test('a restarted static member gets its old place, and its predecessor is fenced', () =>
  withSharedCluster('static', { nodes: 1, brokers: { count: 1, strict: false } }, async (cluster) => {
    const before = await join(cluster, '', 'one');
    assert.equal([before.errorCode, before.generationId], [0, 1]);
    assert.is(await sync(cluster, before, 'mine'), 'mine');
    const after = await join(cluster, '', 'one');
    assert.is.not(after.memberId, before.memberId);
    assert.equal([after.errorCode, after.generationId, after.members[0]?.groupInstanceId], [0, 1, 'one']);
    assert.is(await sync(cluster, after, null), 'mine');
    assert.is(await sync(cluster, before, null), `error ${ErrorCode.FENCED_INSTANCE_ID}`);
    assert.is((await join(cluster, before.memberId, 'one')).errorCode, ErrorCode.FENCED_INSTANCE_ID);
    const leave = async (): Promise<unknown> => {
      const request = { groupId: GROUP, memberId: '', members: [{ memberId: '', groupInstanceId: 'one' }] };
      const answer = await kafka.ask(cluster.bootstrapServers[0], kafka.leaveGroup, request);
      return answer.members[0]?.errorCode;
    };
    assert.equal([await leave(), await leave()], [ErrorCode.NONE, ErrorCode.UNKNOWN_MEMBER_ID]);
    assert.is((await cluster.store().groups.describe(GROUP))?.state, 'Empty');
  }));

/** Kafka's `ConsumerProtocolSubscription` of one topic. */
function subscriptionTo(topic: string): Buffer {
  return Buffer.concat([Buffer.from([0, 0, 0, 0, 0, 1, 0, topic.length]), Buffer.from(topic), Buffer.alloc(4)]);
}

test('offsets keep the leader epoch, and are deleted unless members read their topic', () =>
  withSharedCluster('offsets', { nodes: 1, brokers: { count: 1, strict: false } }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    const store = cluster.store();
    const offsets = ['read', 'left'].map((topic) => ({ topic, partition: 0, offset: 5, leaderEpoch: 3 }));
    for (const { topic } of offsets) await store.createTopic(topic, { partitions: 1, replicationFactor: 1 });
    await store.groups.commitOffsets({ groupId: GROUP, offsets });
    const fetched = async (): Promise<unknown> => {
      const { topics } = await kafka.ask(address, kafka.offsetFetch, { groupId: GROUP, topics: null, groups: [] }, 7);
      return topics.map(({ name, partitions: [first] }) => [name, first?.committedOffset, first?.committedLeaderEpoch]);
    };
    assert.equal(await fetched(), [
      ['left', 5, 3],
      ['read', 5, 3],
    ]);
    const { memberId } = await join(cluster, '');
    const joined = await join(cluster, memberId, null, subscriptionTo('read'));
    assert.is(joined.errorCode, 0);
    const remove = async (groupId: string): Promise<unknown> => {
      const topics = ['read', 'left', 'none'].map((name) => ({ name, partitions: [{ partitionIndex: 0 }] }));
      const answer = await kafka.ask(address, kafka.offsetDelete, { groupId, topics });
      return [answer.errorCode, ...answer.topics.map(({ partitions }) => partitions[0]?.errorCode)];
    };
    const { GROUP_SUBSCRIBED_TO_TOPIC, UNKNOWN_TOPIC_OR_PARTITION, GROUP_ID_NOT_FOUND } = ErrorCode;
    assert.equal(await remove(GROUP), [0, GROUP_SUBSCRIBED_TO_TOPIC, 0, UNKNOWN_TOPIC_OR_PARTITION]);
    assert.equal(await fetched(), [['read', 5, 3]]);
    assert.equal(await remove('nobody'), [GROUP_ID_NOT_FOUND]);
  }));

test('each group is in the list of one broker, since clients join the lists of all', () =>
  withCluster('lists', { nodes: 1, brokers: 3 }, async (cluster) => {
    const names = Array.from({ length: 9 }, (_, number) => `group-${number}`);
    await cluster.store().createTopic('t', { partitions: 1, replicationFactor: 1 });
    const offsets = [{ topic: 't', partition: 0, offset: 1 }];
    for (const groupId of names) await cluster.store().groups.commitOffsets({ groupId, offsets });
    const lists = cluster.bootstrapServers.map(async (address) => {
      const { groups } = await kafka.ask(address, kafka.listGroups, { statesFilter: [], typesFilter: [] });
      return groups.map(({ groupId }) => groupId);
    });
    assert.equal((await Promise.all(lists)).flat().sort(), names);
  }));

test.run();
