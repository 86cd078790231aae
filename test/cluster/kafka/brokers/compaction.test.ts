/**
 * Compacted topics as a Kafka client sees them: the log becomes small, and readers get the last value of each key.
 * @long It starts several clusters.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { eventually } from '../../../support/deadline.ts';
import { ask, describeLogDirs } from '../../../support/kafka/kafka-client.ts';

const test = suite('compacted topics');
const TOPIC = 'prices';
const KEYS = 10;
const UPDATES = 10_000;
const SEGMENT_BYTES = 16_384;
const PER_BATCH = 100;

function clientOf(cluster: Cluster): Kafka {
  return new Kafka({ brokers: [...cluster.bootstrapServers], logLevel: logLevel.NOTHING });
}

type Messages = readonly { readonly key: string; readonly value: string | null }[];

async function write(kafka: Kafka, batches: readonly Messages[]): Promise<void> {
  const producer = kafka.producer({ idempotent: true });
  await producer.connect();
  for (const messages of batches) await producer.send({ topic: TOPIC, messages: [...messages] });
  await producer.disconnect();
}

/** The sizes of the topic's log on all brokers. */
async function logSizes({ bootstrapServers }: Cluster): Promise<number[]> {
  const answers = await Promise.all(bootstrapServers.map((address) => ask(address, describeLogDirs, { topics: null })));
  const logs = answers.flatMap(({ results }) => results.flatMap(({ topics }) => topics));
  return logs.flatMap(({ name, partitions }) =>
    name === TOPIC ? partitions.map(({ partitionSize }) => partitionSize) : [],
  );
}

/** Reads everything up to the message with the key `end`. */
async function readToEnd(kafka: Kafka, groupId: string): Promise<{ state: Map<string, string>; messages: number }> {
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100 });
  const state = new Map<string, string>();
  let messages = 0;
  await consumer.connect();
  try {
    await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
    await consumer.run({
      eachMessage: ({ message: { key, value } }) => {
        messages += 1;
        if (value === null) state.delete(String(key));
        else state.set(String(key), String(value));
        return Promise.resolve();
      },
    });
    await eventually(() => state.has('end'), 'the last message');
  } finally {
    await consumer.disconnect();
  }
  state.delete('end');
  return { state, messages };
}

const updates = Array.from({ length: UPDATES / PER_BATCH }, (_, batch) =>
  Array.from({ length: PER_BATCH }, (_unused, place) => {
    const update = batch * PER_BATCH + place;
    return { key: `key-${update % KEYS}`, value: `value-${update}` };
  }),
);

test('10,000 updates of 10 keys become a few messages, on all replicas and after a restart', () =>
  withDataDir(async (dataDir) => {
    const expected = new Map(
      Array.from({ length: KEYS - 1 }, (_, key) => [`key-${key}`, `value-${UPDATES - KEYS + key}`]),
    );
    await withCluster('writing', { nodes: 1, brokers: { count: 3, strict: false }, dataDir }, async (cluster) => {
      const config = {
        segmentBytes: SEGMENT_BYTES,
        extra: { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01', 'delete.retention.ms': '0' },
      };
      await cluster.store().createTopic(TOPIC, { partitions: 1, replicationFactor: 3, config });
      const kafka = clientOf(cluster);
      await write(kafka, updates);
      const tombstone = [{ key: `key-${KEYS - 1}`, value: null }];
      // What follows a tombstone must fill a segment, since the newest one is never compacted.
      const filler = Array.from({ length: 3 }, () => [{ key: 'filler', value: 'x'.repeat(SEGMENT_BYTES) }]);
      await write(kafka, [tombstone, ...filler, [{ key: 'filler', value: null }], [{ key: 'end', value: '' }]]);
      const isSmall = async (): Promise<boolean> => (await logSizes(cluster)).every((size) => size < 3 * SEGMENT_BYTES);
      await eventually(isSmall, 'small logs');
      const { state, messages } = await readToEnd(kafka, 'first');
      assert.equal(state, expected);
      assert.ok(messages < 30, `${messages} messages`);
    });
    await withCluster('reading', { brokers: { count: 3, strict: false }, dataDir }, async (cluster) => {
      assert.equal((await readToEnd(clientOf(cluster), 'second')).state, expected);
    });
  }));

test('a message without a key is refused', () =>
  withCluster('keyless', { nodes: 1, brokers: 1 }, async (cluster) => {
    const config = { extra: { 'cleanup.policy': 'compact' } };
    await cluster.store().createTopic(TOPIC, { partitions: 1, replicationFactor: 1, config });
    const producer = clientOf(cluster).producer({ retry: { retries: 0 } });
    await producer.connect();
    const failure = await producer.send({ topic: TOPIC, messages: [{ value: 'one' }] }).then(String, String);
    await producer.disconnect();
    assert.match(failure, /INVALID_RECORD|87|record/i);
  }));

test.run();
