/** Topics that a client reads in pieces, from one cursor to the next. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ResponseOf } from '../../../src/kafka/protocol/api.js';
import { incrementalAlterConfigs } from '../../../src/kafka/protocol/schemas/administration.js';
import { describeTopicPartitions } from '../../../src/kafka/protocol/schemas/cluster.js';
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.js';
import { BrokerNetwork } from '../broker-network.js';

const test = suite('topics in pieces');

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

test.run();
