/** Consumers read from the follower in their rack, and return to the leader if it lags or dies. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { batchOf } from '../../../../src/kafka/protocol/records.ts';
import { BrokerNetwork } from '../../../kafka/broker/broker-network.ts';
import { withCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import { ask, ErrorCode, fetch, NO_UUID } from '../../../support/kafka/kafka-client.ts';

const test = suite('reads from followers');

function requestOf(fetchOffset: number, fields: object = {}) {
  const topics = [
    { topic: 'a', topicId: NO_UUID, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000 }] },
  ];
  return { maxWaitMs: 0, minBytes: 1, topics, forgottenTopicsData: [], ...fields };
}

test('the leader names a follower in the rack only while that is in sync and has the offset', () => {
  const config = { 'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector' };
  return withCluster('racks', { nodes: 1, brokers: { count: 2, racks: ['east', 'west'], config } }, async (cluster) => {
    await cluster.store().createTopic('a', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
    await cluster.topic('a').send('one');
    const read = async (broker: number, offset: number, fields: object, version = 12) => {
      const { responses } = await ask(cluster.bootstrapServers[broker - 1], fetch, requestOf(offset, fields), version);
      const { errorCode, preferredReadReplica, records } = must(responses[0]?.partitions[0], 'a partition');
      if (errorCode !== ErrorCode.NONE) return errorCode;
      return preferredReadReplica === -1
        ? `messages: ${String(records?.length !== 0)}`
        : `broker ${preferredReadReplica}`;
    };
    const west = { rackId: 'west', maxWaitMs: 600_000 };
    assert.is(await read(1, 0, west), 'broker 2');
    assert.is(await read(1, 1, west), 'broker 2');
    for (const rackId of ['east', 'north', '']) assert.is(await read(1, 0, { rackId }), 'messages: true');
    assert.is(await read(1, 0, { ...west, replicaId: 2 }), 'messages: true');
    assert.is(await read(1, 2, west), ErrorCode.OFFSET_OUT_OF_RANGE);
    assert.is(await read(2, 0, { ...west, isolationLevel: 1 }), 'messages: true');
    assert.is(await read(2, 2, west), ErrorCode.OFFSET_OUT_OF_RANGE);
    assert.is(await read(2, 0, west, 10), ErrorCode.NOT_LEADER_OR_FOLLOWER);

    const [leader] = cluster.bootstrapServers;
    const { sessionId } = await ask(leader, fetch, requestOf(1, { ...west, sessionEpoch: 0 }), 12);
    assert.is(await read(1, 1, { ...west, topics: [], sessionId, sessionEpoch: 1 }), 'broker 2');

    await cluster.broker(2).kill();
    await eventually(async () => (await read(1, 0, west)) === 'messages: true', 'the leader serves the rack itself');
  });
});

/** Delivers all messages between these brokers, while no time passes. */
function deliver(network: BrokerNetwork, ...ids: readonly number[]): void {
  for (const id of ids) network.broker(id).flush();
  while (ids.some((id) => network.step(id)));
}

test('a follower serves only what is committed, and learns of a commit at once only if it is read', () => {
  const network = new BrokerNetwork(3);
  network.createTopic('a', 3);
  network.settle();
  const leader = network.leaderOf('a');
  const [read = 0, unread = 0] = [1, 2, 3].filter((id) => id !== leader);
  const commits = (): unknown[] => [leader, read, unread].map((id) => network.replica(id, 'a')?.highWatermark);
  const fetchAt = (offset: number) =>
    network.ask(read, fetch, requestOf(offset), { version: 12 }).responses[0]?.partitions[0];
  fetchAt(0);
  network.produce(leader, 'a', batchOf(['one']), () => undefined);
  deliver(network, leader, read, unread);
  assert.equal(commits(), [1, 1, 0]);

  // The third replica has not copied the next message, so that is not committed.
  network.produce(leader, 'a', batchOf(['two']), () => undefined);
  deliver(network, leader, read);
  assert.is(network.replica(read, 'a')?.log.endOffset, 2);
  const { errorCode, highWatermark, records } = must(fetchAt(1), 'a partition');
  assert.equal([errorCode, highWatermark, records?.length], [ErrorCode.NONE, 1, 0]);
});

test('a follower that lags is not named for an offset that it lacks', () => {
  const network = new BrokerNetwork(2);
  network.createTopic('a', 2);
  network.settle();
  const leader = network.leaderOf('a');
  network.produce(leader, 'a', batchOf(['one']), () => undefined);
  const named = (): unknown[] =>
    [0, 1].map((offset) => network.replica(leader, 'a')?.leadership?.followerToRead(offset, () => true));
  assert.equal(named(), [3 - leader, undefined]);
  network.settle();
  assert.equal(named(), [3 - leader, 3 - leader]);
});

test.run();
