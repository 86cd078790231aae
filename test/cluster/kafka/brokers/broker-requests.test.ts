/** Requests that mix valid and impossible parts: each part gets its own answer. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const { ErrorCode, NO_UUID: topicId } = kafka;
const test = suite('requests to a broker');

async function produceTo(cluster: Cluster, records: Uint8Array): Promise<unknown> {
  const topicData = [{ name: 't', topicId, partitionData: [{ index: 0, records }] }];
  const message = { acks: -1, timeoutMs: 5_000, topicData };
  const { responses } = await kafka.ask(cluster.bootstrapServers[0], kafka.produce, message, 9);
  return responses[0]?.partitionResponses[0];
}

test('an unknown epoch, a partition named twice, and a huge offset are each refused separately', () =>
  withSharedCluster('requests', { nodes: 1, brokers: 1 }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    await cluster.store().createTopic('t', { partitions: 2, replicationFactor: 1 });
    await produceTo(cluster, kafka.batchOf(['one']));

    const fetched = async (lastFetchedEpoch: number): Promise<unknown> => {
      const asked = { partition: 0, fetchOffset: 1, partitionMaxBytes: 1_000, lastFetchedEpoch };
      const topics = [{ topic: 't', topicId, partitions: [asked] }];
      const { responses } = await kafka.ask(
        address,
        kafka.fetch,
        { topics, maxWaitMs: 1, minBytes: 1, forgottenTopicsData: [] },
        12,
      );
      return responses[0]?.partitions[0]?.errorCode;
    };
    assert.equal([await fetched(-1), await fetched(99)], [ErrorCode.NONE, ErrorCode.OFFSET_OUT_OF_RANGE]);

    const partitions = [0, 1, 0].map((partitionIndex) => ({ partitionIndex, timestamp: -1 }));
    const listed = await kafka.ask(address, kafka.listOffsets, { replicaId: -1, topics: [{ name: 't', partitions }] });
    const offsets = listed.topics[0]?.partitions.map(({ errorCode, offset }) => [errorCode, offset]);
    assert.equal(offsets, [
      [ErrorCode.INVALID_REQUEST, -1],
      [ErrorCode.NONE, 0],
    ]);

    const committing = [2 ** 60, 1].map((committedOffset, partitionIndex) => ({ partitionIndex, committedOffset }));
    const commit = { groupId: 'g', topics: [{ name: 't', topicId, partitions: committing }] };
    const committed = await kafka.ask(address, kafka.offsetCommit, commit, 8);
    const codes = committed.topics[0]?.partitions.map(({ errorCode }) => errorCode);
    assert.equal(codes, [ErrorCode.OFFSET_OUT_OF_RANGE, ErrorCode.NONE]);
  }));

test('a batch that is sent again gets its first answer, even where the broker sets the timestamps', () =>
  withSharedCluster('again', { nodes: 1, brokers: 1 }, async (cluster) => {
    const extra = { 'message.timestamp.type': 'LogAppendTime' };
    await cluster.store().createTopic('t', { partitions: 1, replicationFactor: 1, config: { extra } });
    const send = (): Promise<unknown> =>
      produceTo(cluster, kafka.batchOf(['one'], { producerId: 7, producerEpoch: 0, baseSequence: 0 }));
    const first = await send();
    const { logAppendTimeMs } = first as { logAppendTimeMs: number };
    assert.ok(logAppendTimeMs > 0);
    await eventually(() => Date.now() > logAppendTimeMs, 'a later time');
    assert.equal(await send(), first);
  }));

test('a client that asks what it may do gets the same answers as from Kafka without access control lists', () =>
  withSharedCluster('operations', { nodes: 1, brokers: 1 }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    const store = cluster.store();
    await store.createTopic('t', { partitions: 1, replicationFactor: 1 });
    await store.groups.commitOffsets({ groupId: 'g', offsets: [{ topic: 't', partition: 0, offset: 1 }] });
    const operationsOf = async (isAsked: boolean): Promise<unknown[]> => {
      const wanted = { includeTopicAuthorizedOperations: isAsked, topics: null, allowAutoTopicCreation: false };
      const { topics } = await kafka.ask(address, kafka.metadata, wanted);
      const asked = { includeClusterAuthorizedOperations: isAsked, endpointType: 1 };
      const { clusterAuthorizedOperations } = await kafka.ask(address, kafka.describeCluster, asked);
      const names = { groups: ['g', 'missing'], includeAuthorizedOperations: isAsked };
      const { groups } = await kafka.ask(address, kafka.describeGroups, names);
      const onGroups = groups.map(({ authorizedOperations }) => authorizedOperations);
      return [topics[0]?.topicAuthorizedOperations, clusterAuthorizedOperations, ...onGroups];
    };
    const none = -(2 ** 31);
    assert.equal(await operationsOf(true), [3_576, 8_096, 3_400, none]);
    assert.equal(await operationsOf(false), [none, none, none, none]);
  }));

test.run();
