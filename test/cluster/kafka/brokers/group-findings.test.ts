/** Requests about groups that Kafka refuses. Without `strict` they still work, and each is a finding. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withSharedCluster } from '../../../support/clusters.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const test = suite('findings about groups');
const partitions = [{ partitionIndex: 0, committedOffset: 1 }];
const topics = [{ name: 't', topicId: kafka.NO_UUID, partitions }];

test('wrong claims of a classic member are accepted, and its host is described', () =>
  withSharedCluster('classic', { nodes: 1, brokers: { count: 1, strict: false } }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    await cluster.store().createTopic('t', { partitions: 1, replicationFactor: 1 });
    const protocols = [{ name: 'own', metadata: Buffer.alloc(100_000) }];
    const joining = { groupId: 'g', memberId: '', sessionTimeoutMs: 120_000, protocolType: 'connect', protocols };
    const { memberId, generationId } = await kafka.ask(address, kafka.joinGroup, joining, 3);
    const member = { groupId: 'g', memberId, generationId, assignments: [] };
    const responses = [
      await kafka.ask(address, kafka.syncGroup, member),
      await kafka.ask(address, kafka.syncGroup, { ...member, protocolType: 'connect', protocolName: 'other' }),
      await kafka.ask(address, kafka.heartbeat, { ...member, groupInstanceId: 'other' }),
      await kafka.ask(address, kafka.offsetDelete, { groupId: 'g', topics }),
    ];
    assert.equal(
      responses.map(({ errorCode }) => errorCode),
      [0, 0, 0, 0],
    );
    assert.equal(
      cluster.findings().map(({ rule }) => rule),
      ['sync-without-protocol', 'wrong-group-protocol', 'wrong-instance-id', 'offsets-of-active-group'],
    );
    const { groups } = await kafka.ask(address, kafka.describeGroups, { groups: ['g'] });
    assert.is(groups[0]?.members[0]?.clientHost, '/127.0.0.1');
  }));

test('a consumer may join twice, commit with an old version, and use a lenient expression', () =>
  withSharedCluster('consumer', { nodes: 1, brokers: { count: 1, strict: false } }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    await cluster.store().createTopic('t', { partitions: 1, replicationFactor: 1 });
    const member = { groupId: 'g', memberId: 'm', instanceId: 'i', memberEpoch: 0, rebalanceTimeoutMs: 120_000 };
    const joining = { ...member, subscribedTopicRegex: 't|{2}', topicPartitions: [] };
    await kafka.ask(address, kafka.consumerGroupHeartbeat, joining);
    const { errorCode, memberEpoch } = await kafka.ask(address, kafka.consumerGroupHeartbeat, joining);
    const commit = { ...member, generationIdOrMemberEpoch: memberEpoch, topics };
    const committed = await kafka.ask(address, kafka.offsetCommit, commit, 8);
    assert.equal([errorCode, committed.topics[0]?.partitions[0]?.errorCode], [0, 0]);
    assert.equal(
      cluster.findings().map(({ rule }) => rule),
      ['invalid-pattern', 'unreleased-instance-id', 'old-offset-commit'],
    );
  }));

test('a group of the other protocol is not described as missing', () =>
  withSharedCluster(
    'other protocol',
    { nodes: 1, brokers: { count: 1, strict: false } },
    async ({ bootstrapServers: [address] }) => {
      const beat = { memberId: 'm', rebalanceTimeoutMs: 120_000, subscribedTopicNames: ['t'], topicPartitions: [] };
      await kafka.ask(address, kafka.consumerGroupHeartbeat, { ...beat, groupId: 'new', memberEpoch: 0 });
      const { groups } = await kafka.ask(address, kafka.describeGroups, { groups: ['new', 'none'] });
      assert.equal(
        groups.map(({ errorMessage }) => errorMessage),
        ['Group new is not a classic group.', 'Group none not found.'],
      );
      const protocols = [{ name: 'own', metadata: Buffer.alloc(0) }];
      const joining = { groupId: 'old', memberId: '', sessionTimeoutMs: 120_000, protocolType: 'connect', protocols };
      await kafka.ask(address, kafka.joinGroup, joining, 3);
      const refused = await kafka.ask(address, kafka.consumerGroupHeartbeat, {
        ...beat,
        groupId: 'old',
        memberEpoch: 1,
      });
      assert.match(refused.errorMessage ?? '', 'uses the classic protocol');
    },
  ));

test.run();
