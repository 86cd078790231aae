/** The helpers and faults for groups, with a share group. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isIdle, kindOf, textOf } from '../../../../src/drill/trace/events.ts';
import { KafkaClient } from '../../../../src/kafka/client/client.ts';
import { Network } from '../../../../src/kafka/client/network.ts';
import { readStartOffsets, setStartOffsets } from '../../../../src/kafka/client/share-groups.ts';
import type { Cluster } from '../../../../src/index.ts';
import { codeOf, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const { ErrorCode } = kafka;
const test = suite('helpers for share groups');
const groupId = 'workers';
const memberId = 'one';
const ACCEPT = 1;
const OPTIONS = { nodes: 1, brokers: { count: 1, strict: false }, proposalTimeoutMs: 60_000 };
const SHORTLY = { timeoutMs: 50 };

async function join(cluster: Cluster) {
  await cluster.store().createTopic('jobs', { partitions: 1, replicationFactor: 1 });
  const topicId = (await cluster.store().getTopic('jobs'))?.id ?? '';
  const connection = await kafka.Connection.open(cluster.bootstrapServers[0] ?? '');
  let memberEpoch = 0;
  let sessionEpoch = 0;
  const beat = async (): Promise<number> => {
    const request = { groupId, memberId, memberEpoch, subscribedTopicNames: ['jobs'] };
    const response = await connection.ask(kafka.shareGroupHeartbeat, request);
    ({ memberEpoch } = response);
    return response.errorCode;
  };
  const requestOf = (accepted: readonly number[]) => {
    const acknowledgementBatches = accepted.map((at) => ({
      firstOffset: at,
      lastOffset: at,
      acknowledgeTypes: [ACCEPT],
    }));
    const isNamed = sessionEpoch === 0 || accepted.length > 0;
    const topics = isNamed ? [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }] : [];
    sessionEpoch += 1;
    return { groupId, memberId, shareSessionEpoch: sessionEpoch - 1, topics };
  };
  const fetch = async (maxWaitMs = 50_000) => {
    const limits = { maxWaitMs, minBytes: 1, maxRecords: 500, batchSize: 500, forgottenTopicsData: [] };
    return (await connection.ask(kafka.shareFetch, { ...requestOf([]), ...limits })).responses[0]?.partitions[0];
  };
  const accept = async (...offsets: number[]) =>
    (await connection.ask(kafka.shareAcknowledge, requestOf(offsets))).responses[0]?.partitions[0]?.errorCode;
  await beat();
  return { beat, fetch, accept, [Symbol.dispose]: () => connection.close() };
}

test('the waits, the lag and faults by partition follow what a member fetches and accepts', () =>
  withSharedCluster('reading', OPTIONS, async (cluster) => {
    using member = await join(cluster);
    assert.is(await codeOf(cluster.waitForConsumers(groupId, SHORTLY)), 'Timeout');
    await member.fetch(0);
    await cluster.waitForConsumers(groupId);
    await cluster.topic('jobs').send([{ value: 'a' }, { value: 'b' }, { value: 'c' }]);
    const record = await cluster.recordRequests();
    const fault = { group: groupId, topic: 'jobs', partition: 0, error: 'KAFKA_STORAGE_ERROR' };
    await cluster.disturbRequests({ api: ['ShareFetch'], ...fault });
    assert.is((await member.fetch())?.errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
    assert.equal((await member.fetch())?.acquiredRecords, [{ firstOffset: 0, lastOffset: 2, deliveryCount: 1 }]);
    await cluster.disturbRequests({ api: ['ShareAcknowledge'], ...fault });
    assert.equal([await member.accept(1), await member.accept(1)], [ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.NONE]);
    const [group] = await cluster.consumerGroups();
    assert.equal(
      [group?.type, group?.lag, group?.offsets[0]?.offset, group?.offsets[0]?.metadata],
      ['share', 2, 0, ''],
    );
    const committed = await kafka.ask(
      cluster.bootstrapServers[0],
      kafka.offsetFetch,
      { groupId, topics: null, groups: [] },
      7,
    );
    assert.equal(committed.topics, []);
    assert.is(await codeOf(cluster.waitForGroup(groupId, SHORTLY)), 'Timeout');
    await member.accept(0, 2);
    const shown = (await record.requests()).filter((each) => each.api.startsWith('Share') && !isIdle(each));
    await record.stop();
    assert.equal(
      shown.slice(1).map((each) => `${kindOf(each)}: ${textOf(each, String, () => [])}`),
      [
        'delivery: jobs:0 at 0–2 (delivery 1) · group workers',
        'error: KAFKA_STORAGE_ERROR · jobs:0 at 1 (accepted) · group workers',
        'commit: jobs:0 at 1 (accepted) · group workers',
        'commit: jobs:0 at 0 (accepted), jobs:0 at 2 (accepted) · group workers',
      ],
    );
    await cluster.waitForGroup(groupId);
    assert.ok(
      (await cluster.clients()).some(({ groups, reads }) => groups.includes(groupId) && reads.includes('jobs')),
    );
  }));

test('a group is rebalanced, its member is evicted and joins again after a reset, and its offsets are moved', () =>
  withSharedCluster('members', OPTIONS, async (cluster) => {
    using member = await join(cluster);
    await cluster.topic('jobs').send([{ value: 'a' }, { value: 'b' }]);
    let isOver = false;
    const rebalanced = cluster.rebalanceGroup(groupId).finally(() => (isOver = true));
    await eventually(async () => (await member.beat()) === ErrorCode.NONE && isOver, 'the end of the rebalance');
    await rebalanced;
    assert.is((await cluster.store().groups.describe(groupId))?.generation, 4);
    assert.is(await cluster.evictMember(groupId), memberId);
    assert.is(await member.beat(), ErrorCode.UNKNOWN_MEMBER_ID);
    await cluster.resetOffsets(groupId, { to: 1, topics: ['jobs'] });
    const network = new Network({
      servers: cluster.bootstrapServers,
      tls: null,
      credentials: null,
      signal: new AbortController().signal,
    });
    await network.check();
    const client = new KafkaClient(network);
    await setStartOffsets(client, 'copy', await readStartOffsets(client, groupId)).finally(() => network.close());
    const groups = await cluster.consumerGroups();
    assert.equal(
      groups.map(({ groupId: id, type, lag }) => `${id} ${type} ${lag}`),
      ['copy share 1', 'workers share 1'],
    );
    await member.beat();
    await cluster.reset();
    assert.equal([await member.beat(), await member.beat()], [ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.NONE]);
  }));

test.run();
