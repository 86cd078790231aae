/** What a broker does with small requests that ask for much, and with negative committed offsets. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { mapConcurrently } from '../../../../src/kafka/broker/apis/shared/map-concurrently.ts';
import {
  MAX_CLUSTER_PARTITIONS,
  MAX_REQUEST_PARTITIONS,
  PartitionReservation,
} from '../../../../src/kafka/broker/apis/shared/partition-limits.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { NO_UUID } from '../../../../src/kafka/protocol/fields.ts';
import {
  createPartitions,
  createTopics,
  describeConfigs,
} from '../../../../src/kafka/protocol/schemas/administration.ts';
import { metadata } from '../../../../src/kafka/protocol/schemas/cluster.ts';
import { describeGroups, offsetCommit, offsetFetch } from '../../../../src/kafka/protocol/schemas/groups.ts';
import { initProducerId } from '../../../../src/kafka/protocol/schemas/records.ts';
import { endTxn, txnOffsetCommit } from '../../../../src/kafka/protocol/schemas/transactions.ts';
import { withCluster } from '../../../support/clusters.ts';
import { ask } from '../../../support/kafka/kafka-client.ts';
import { BrokerNetwork } from '../broker-network.ts';

const test = suite('requests that ask for much');

test('only some questions are open at a time, and immediate answers do not grow the stack', () => {
  const questions = Array.from({ length: 50_000 }, (_, index) => index);
  const open: (() => void)[] = [];
  const results: (readonly number[])[] = [];
  mapConcurrently<number, number>(
    questions,
    (question, answer) => {
      if (question < 600) open.push(() => answer(question));
      else answer(question);
    },
    (answers) => results.push(answers),
  );
  assert.is(open.length, 500);
  while (open.length > 0) open.pop()?.();
  assert.equal(results, [questions]);
});

test('existing partitions and those of unanswered requests count against the limit of the cluster', () => {
  const network = new BrokerNetwork(1);
  network.createTopic('t', 1);
  network.settle();
  const reserve = (): PartitionReservation =>
    new PartitionReservation(must(network.instances.get(1), 'a broker').broker);
  const others = Array.from({ length: MAX_CLUSTER_PARTITIONS / MAX_REQUEST_PARTITIONS - 1 }, reserve);
  for (const other of others) assert.is(other.take(MAX_REQUEST_PARTITIONS), null);
  assert.match(reserve().take(MAX_REQUEST_PARTITIONS)?.errorMessage ?? '', /The cluster can have at most/);
  assert.is(reserve().take(MAX_REQUEST_PARTITIONS - 1), null);
  others[0]?.release();
  assert.is(reserve().take(MAX_REQUEST_PARTITIONS), null);
});

const TERMS = { nodes: 1, brokers: { count: 1, strict: false }, proposalTimeoutMs: 60_000 };

test('too many partitions are refused, and repeated names are answered once', () =>
  withCluster('limits', TERMS, async ({ bootstrapServers: [address] }) => {
    const options = { timeoutMs: 60_000, validateOnly: false };
    const topics = [2, 9_999, 1].map((numPartitions, at) => ({
      name: `t${at}`,
      numPartitions,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    }));
    const created = await ask(address, createTopics, { ...options, topics });
    assert.equal(
      created.topics.map(({ errorCode }) => errorCode),
      [0, ErrorCode.INVALID_PARTITIONS, 0],
    );
    const grown = await ask(address, createPartitions, { ...options, topics: [{ name: 't0', count: 10_003 }] });
    assert.match(grown.results[0]?.errorMessage ?? '', /at most 10000 partitions/);
    const resource = { resourceType: 2, resourceName: 't0' };
    assert.is((await ask(address, describeConfigs, { resources: [resource, resource] })).results.length, 1);
    assert.is((await ask(address, describeGroups, { groups: ['g', 'h', 'g'] })).groups.length, 2);
    const group = { groupId: 'g', topics: [{ name: 't0', topicId: NO_UUID, partitionIndexes: [0, 1, 0] }] };
    const { groups } = await ask(address, offsetFetch, { groupId: '', groups: [group, group] }, 8);
    assert.equal(
      groups.flatMap((each) => each.topics).map(({ partitions }) => partitions.length),
      [2],
    );
    const names = Array.from({ length: 2_001 }, (_, at) => ({ name: `auto${at}`, topicId: NO_UUID }));
    const described = await ask(address, metadata, { topics: names, allowAutoTopicCreation: true });
    assert.is(described.topics.at(-1)?.errorCode, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }));

test('negative offsets are stored by plain and transactional commits', () =>
  withCluster('offsets', TERMS, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    await cluster.topic('t').send('v', { timeoutMs: 60_000 });
    const commit = (committedOffset: number) => ({
      groupId: 'g',
      topics: [
        {
          name: 't',
          topicId: NO_UUID,
          partitions: [-1, 0].map((partitionIndex) => ({ partitionIndex, committedOffset })),
        },
      ],
    });
    const stored = async (): Promise<unknown> =>
      (await ask(address, offsetFetch, { groupId: 'g', groups: [] }, 7)).topics[0]?.partitions[0]?.committedOffset;
    const { topics } = await ask(address, offsetCommit, commit(-2), 8);
    assert.equal(
      topics[0]?.partitions.map(({ errorCode }) => errorCode),
      [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 0],
    );
    assert.is(await stored(), -2);
    const named = { transactionalId: 'x', transactionTimeoutMs: 600_000 };
    const producer = { ...named, ...(await ask(address, initProducerId, named)) };
    await ask(address, txnOffsetCommit, { ...producer, ...commit(-1_001) }, 5);
    await ask(address, endTxn, { ...producer, committed: true });
    assert.is(await stored(), -1_001);
  }));

test.run();
