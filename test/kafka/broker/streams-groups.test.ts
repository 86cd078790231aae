/** What brokers add to streams groups: the internal topics, and the ways in which tests meet such a group. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { streamsGroupHeartbeat } from '../../../src/kafka/protocol/schemas/streams-groups.ts';
import { Status } from '../../../src/metadata/groups/streams/model.ts';
import type { Cluster } from '../../../src/index.ts';
import { codeOf, withSharedCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { ask, ErrorCode, offsetCommit } from '../../support/kafka/kafka-client.ts';

const test = suite('brokers: streams groups');
const OPTIONS = { nodes: 1, brokers: { count: 1, strict: false } };
const groupId = 'counting';

/** Returns a function that sends the next heartbeat of one member. */
async function startMember(cluster: Cluster, replicationFactor = 0) {
  await cluster.store().createTopic('lines', { partitions: 2, replicationFactor: 1 });
  const topicConfigs = [{ key: 'cleanup.policy', value: 'compact' }];
  const subtopology = {
    subtopologyId: '0',
    sourceTopics: ['lines'],
    sourceTopicRegex: [],
    copartitionGroups: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    stateChangelogTopics: [{ name: 'log', partitions: 0, replicationFactor, topicConfigs }],
  };
  const first = { rebalanceTimeoutMs: 60_000, topology: { epoch: 0, subtopologies: [subtopology] } };
  let memberEpoch = 0;
  return async () => {
    const request = {
      groupId,
      memberId: 'one',
      memberEpoch,
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
      ...(memberEpoch === 0 ? first : {}),
    };
    const response = await ask(cluster.bootstrapServers[0], streamsGroupHeartbeat, request);
    memberEpoch = response.memberEpoch;
    return response;
  };
}

test('the first heartbeat creates the changelog, the second brings tasks, and later ones write nothing', async () => {
  await withSharedCluster('streams', OPTIONS, async (cluster) => {
    const beat = await startMember(cluster);
    assert.equal((await beat()).status, [
      { statusCode: Status.MISSING_INTERNAL_TOPICS, statusDetail: 'Internal topics are missing: log' },
    ]);
    assert.equal((await beat()).activeTasks, [{ subtopologyId: '0', partitions: [0, 1] }]);
    const log = await cluster.store().getTopic('log');
    assert.equal([log?.numPartitions, log?.config.extra['cleanup.policy']], [2, 'compact']);
    const [group] = await cluster.consumerGroups();
    assert.equal([group?.groupId, group?.type, group?.state], [groupId, 'streams', 'Stable']);
    const heartbeat = { groupId, memberId: 'one', memberEpoch: (await beat()).memberEpoch };
    const { value: unwritten } = await cluster.store().query({ type: 'streams_heartbeat', ...heartbeat });
    assert.is.not(unwritten, null);
  });
});

test('a member learns why a topic cannot be created', async () => {
  await withSharedCluster('streams', OPTIONS, async (cluster) => {
    const beat = await startMember(cluster, 3);
    assert.match((await beat()).status?.[0]?.statusDetail ?? '', /missing: log; Creation failed: log \(.+\)\.$/);
  });
});

test('a rebalance takes all tasks for a moment, and a member joins again after an eviction or a reset', async () => {
  await withSharedCluster('streams', OPTIONS, async (cluster) => {
    const beat = await startMember(cluster);
    await beat();
    await beat();
    const counts: number[] = [];
    const rebalanced = cluster.rebalanceGroup(groupId);
    await eventually(async () => {
      const { activeTasks } = await beat();
      if (activeTasks !== null) counts.push(activeTasks.length);
      return counts.length === 2;
    }, 'the tasks to go and return');
    await rebalanced;
    assert.equal(counts, [0, 1]);
    for (const remove of [() => cluster.evictMember(groupId), () => cluster.reset()]) {
      await remove();
      assert.equal([(await beat()).errorCode, (await beat()).errorCode], [ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.NONE]);
    }
  });
});

test('the waits and the lag follow its commits, and its offsets outlive it until they are old', async () => {
  await withSharedCluster('streams', OPTIONS, async (cluster) => {
    const beat = await startMember(cluster);
    await beat();
    assert.is(await codeOf(cluster.waitForConsumers(groupId, { timeoutMs: 50 })), 'Timeout', 'it has no tasks yet');
    const { memberEpoch } = await beat();
    await cluster.topic('lines').send({ value: 'a', partition: 0 });
    assert.is(await codeOf(cluster.waitForGroup(groupId, { timeoutMs: 50 })), 'Timeout');
    const partitions = [1, 0].map((committedOffset, partitionIndex) => ({
      partitionIndex,
      committedOffset,
      committedMetadata: '',
    }));
    const commit = {
      groupId,
      memberId: 'one',
      generationIdOrMemberEpoch: memberEpoch,
      topics: [{ name: 'lines', topicId: NO_UUID, partitions }],
    };
    await ask(cluster.bootstrapServers[0], offsetCommit, commit, 9);
    await cluster.waitForGroup(groupId);
    await cluster.evictMember(groupId);
    const shown = async (): Promise<string[]> =>
      (await cluster.consumerGroups()).map(({ state, lag }) => `${state} ${lag}`);
    assert.equal(await shown(), ['Empty 0']);
    await cluster.age(8 * 86_400_000);
    assert.equal(await shown(), []);
  });
});

test('while a source topic is missing, a member gets the interval of Kafka, from which it derives its patience', async () => {
  await withSharedCluster('missing source', OPTIONS, async (cluster) => {
    const beat = await startMember(cluster);
    await cluster.store().deleteTopic('lines');
    assert.is((await beat()).heartbeatIntervalMs, 5_000);
    await cluster.store().createTopic('lines', { partitions: 2, replicationFactor: 1 });
    assert.is((await beat()).heartbeatIntervalMs, 500);
  });
});

test.run();
