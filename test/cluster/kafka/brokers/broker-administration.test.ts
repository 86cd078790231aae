/** Kafka's administration requests to brokers: electing leaders, moving replicas, deleting messages. */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import type { Cluster, PartitionInfo } from '../../../../src/index.ts';
import { withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const { ErrorCode } = kafka;
const test = suite('administration of brokers');

async function write(cluster: Cluster, topic: string, ...values: readonly string[]): Promise<void> {
  const client = new Kafka({ brokers: [...cluster.bootstrapServers], logLevel: logLevel.NOTHING });
  const producer = client.producer();
  await producer.connect();
  // Each value is a batch of its own.
  for (const value of values) await producer.send({ topic, acks: -1, messages: [{ value }] });
  await producer.disconnect();
}

async function partitionOf(cluster: Cluster, topic: string): Promise<PartitionInfo> {
  return must(await cluster.store().getPartition(topic, 0), 'a partition');
}

function addressOf(cluster: Cluster, id: number): string | undefined {
  return cluster.bootstrapServers[id - 1];
}

interface LogOnBroker {
  readonly partitionSize: number;
  readonly offsetLag: number;
}

async function logOn(cluster: Cluster, id: number, topic: string): Promise<LogOnBroker | undefined> {
  const { results } = await kafka.ask(addressOf(cluster, id), kafka.describeLogDirs, { topics: null });
  return results[0]?.topics.find(({ name }) => name === topic)?.partitions[0];
}

test('a partition moves to other brokers with all its messages', () =>
  withCluster('moved', { nodes: 1, brokers: 3 }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    await cluster.store().createTopic('t', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
    await write(cluster, 't', 'one', 'two');
    const size = must(await logOn(cluster, 1, 't'), 'a log').partitionSize;
    assert.ok(size > 0);
    assert.is(await logOn(cluster, 3, 't'), undefined);

    const move = (partitionIndex: number, replicas: number[] | null): Promise<unknown> => {
      const topics = [{ name: 't', partitions: [{ partitionIndex, replicas }] }];
      return kafka.ask(address, kafka.alterPartitionReassignments, { topics }).then(({ responses }) => {
        return responses[0]?.partitions[0]?.errorCode;
      });
    };
    assert.is(await move(0, [3, 9]), ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assert.is(await move(7, [3, 2]), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assert.is(await move(0, null), ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);

    await cluster.broker(3).kill();
    assert.is(await move(0, [3, 2]), ErrorCode.NONE);
    const underWay = await kafka.ask(address, kafka.listPartitionReassignments, { topics: null });
    assert.equal(underWay.topics, [
      {
        name: 't',
        partitions: [{ partitionIndex: 0, replicas: [3, 2, 1], addingReplicas: [3], removingReplicas: [1] }],
      },
    ]);
    await cluster.broker(3).restart();
    await eventually(async () => (await partitionOf(cluster, 't')).replicas.length === 2, 'the end of the move');
    assert.is((await logOn(cluster, 3, 't'))?.partitionSize, size);
    await eventually(async () => (await logOn(cluster, 1, 't')) === undefined, 'the old log to be gone');
    assert.equal((await kafka.ask(address, kafka.listPartitionReassignments, { topics: null })).topics, []);
  }));

test('an election returns leadership to the preferred replica', () =>
  withSharedCluster('elected', { nodes: 1, brokers: 2 }, async (cluster) => {
    await cluster.store().createTopic('t', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
    await cluster.broker(1).kill();
    const elect = async (): Promise<unknown> => {
      const topicPartitions = [{ topic: 't', partitions: [0, 1] }];
      const answer = await kafka.ask(addressOf(cluster, 2), kafka.electLeaders, { electionType: 0, topicPartitions });
      return answer.replicaElectionResults[0]?.partitionResult.map(({ errorCode }) => errorCode);
    };
    const { PREFERRED_LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_OR_PARTITION, NONE, ELECTION_NOT_NEEDED } = ErrorCode;
    assert.equal(await elect(), [PREFERRED_LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_OR_PARTITION]);
    await cluster.broker(1).restart();
    await eventually(async () => (await partitionOf(cluster, 't')).isr.length === 2, 'both in sync');
    assert.equal(await elect(), [NONE, UNKNOWN_TOPIC_OR_PARTITION]);
    assert.is((await partitionOf(cluster, 't')).leader, 1);
    assert.equal(await elect(), [ELECTION_NOT_NEEDED, UNKNOWN_TOPIC_OR_PARTITION]);
    const all = await kafka.ask(addressOf(cluster, 2), kafka.electLeaders, { topicPartitions: null });
    assert.equal(all.replicaElectionResults, []);
  }));

test('deleted messages are gone on the next leader too', () =>
  withSharedCluster('deleted', { nodes: 1, brokers: 2 }, async (cluster) => {
    await cluster.store().createTopic('t', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
    await write(cluster, 't', 'one', 'two', 'three');
    const deleteBefore = async (offset: number): Promise<unknown> => {
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset }] }];
      const answer = await kafka.ask(addressOf(cluster, 1), kafka.deleteRecords, { topics, timeoutMs: 1_000 });
      const { errorCode, lowWatermark } = must(answer.topics[0]?.partitions[0], 'an answer');
      return [errorCode, lowWatermark];
    };
    const earliest = async (id: number): Promise<unknown> => {
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -2 }] }];
      const answer = await kafka.ask(addressOf(cluster, id), kafka.listOffsets, { replicaId: -1, topics });
      return answer.topics[0]?.partitions[0]?.offset;
    };
    assert.equal(await deleteBefore(4), [ErrorCode.OFFSET_OUT_OF_RANGE, -1]);
    assert.equal(await deleteBefore(2), [ErrorCode.NONE, 2]);
    assert.is(await earliest(1), 2);
    await cluster.broker(1).kill();
    assert.is(await earliest(2), 2);
    await cluster.broker(1).restart();
    await eventually(async () => (await partitionOf(cluster, 't')).isr.length === 2, 'both in sync');
    await cluster.broker(2).kill();
    assert.equal(await deleteBefore(-1), [ErrorCode.NONE, 3]);
  }));

test.run();
