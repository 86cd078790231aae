/** What a broker says about topics: in pieces, in old versions, and when it refuses a change. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ResponseOf } from '../../../../src/kafka/protocol/api.ts';
import {
  alterPartitionReassignments,
  incrementalAlterConfigs,
} from '../../../../src/kafka/protocol/schemas/administration.ts';
import { describeTopicPartitions, metadata } from '../../../../src/kafka/protocol/schemas/cluster.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { NO_UUID } from '../../../../src/kafka/protocol/fields.ts';
import { BrokerNetwork } from '../broker-network.ts';

const test = suite('responses about topics');

type Cursor = { readonly topicName: string; readonly partitionIndex: number } | null;

test('pieces of any size contain every partition once, in order', () => {
  const network = new BrokerNetwork(1);
  const sizes = { a: 3, b: 1, c: 2 };
  for (const [name, partitions] of Object.entries(sizes)) {
    network.metadata.accept('create_topic', { name, partitions, replicationFactor: 1 });
  }
  network.publish();
  network.settle();
  const all = Object.entries(sizes).flatMap(([name, count]) =>
    Array.from({ length: count }, (_, at) => `${name}-${at}`),
  );
  for (const topics of [[], ['c', 'a', 'b', 'a']]) {
    for (let limit = 1; limit <= all.length + 1; limit += 1) {
      const pieces: string[][] = [];
      let cursor: Cursor = null;
      do {
        const asked = { topics: topics.map((name) => ({ name })), responsePartitionLimit: limit, cursor };
        const answer: ResponseOf<typeof describeTopicPartitions> = network.ask(1, describeTopicPartitions, asked);
        pieces.push(
          answer.topics.flatMap(({ name, partitions }) =>
            partitions.map(({ partitionIndex }) => `${name ?? ''}-${partitionIndex}`),
          ),
        );
        cursor = answer.nextCursor ?? null;
      } while (cursor !== null);
      assert.equal(pieces.flat(), all);
      assert.is(pieces.length, Math.ceil(all.length / limit), `pieces of ${limit}`);
    }
  }
  const cursor = { topicName: 'b', partitionIndex: 0 };
  const { topics } = network.ask(1, describeTopicPartitions, { topics: [{ name: 'a' }], cursor });
  assert.equal(
    topics.map(({ errorCode }) => errorCode),
    [ErrorCode.INVALID_REQUEST],
  );
});

test('a change to the settings of __consumer_offsets is refused without denying that it exists', () => {
  const network = new BrokerNetwork(1);
  network.settle();
  const configs = [{ name: 'retention.ms', configOperation: 0, value: '1' }];
  const resources = [{ resourceType: 2, resourceName: '__consumer_offsets', configs }];
  const { responses } = network.ask(1, incrementalAlterConfigs, { resources, validateOnly: false });
  assert.is(responses[0]?.errorCode, ErrorCode.INVALID_CONFIG);
});

test('Metadata 0 of a strict broker leaves out a replica that is down, and says so', () => {
  const network = new BrokerNetwork(0);
  network.strict = true;
  for (const id of [1, 2]) network.start(id);
  network.createTopic('t', 2);
  network.kill(2);
  network.settle();
  const seen = [0, 1].map((version) => {
    const { topics } = network.ask(1, metadata, { topics: [{ name: 't', topicId: NO_UUID }] }, { version });
    return topics[0]?.partitions.map(({ errorCode, replicaNodes }) => [errorCode, replicaNodes.length]);
  });
  assert.equal(seen, [[[ErrorCode.REPLICA_NOT_AVAILABLE, 1]], [[ErrorCode.NONE, 2]]]);
});

test('a reassignment that must keep the replication factor is told what it would change', () => {
  const network = new BrokerNetwork(2);
  network.createTopic('t', 1);
  network.settle();
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [1, 2] }] }];
  const request = { topics, timeoutMs: 1_000, allowReplicationFactorChange: false };
  const { responses } = network.ask(1, alterPartitionReassignments, request);
  assert.match(responses[0]?.partitions[0]?.errorMessage ?? '', 'from 1 to 2');
});

test.run();
