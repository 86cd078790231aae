/**
 * The message files of a broker, read by Apache Kafka's tool for its own files.
 * @long It needs the jars of Apache Kafka, which Maven downloads once.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { CompressionTypes, Kafka, logLevel, type Producer } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from './clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { eventually } from '../support/deadline.ts';
import { findKafkaJars, kafkaTool } from '../support/kafka/kafka-jars.ts';
import { startLines } from './line-process.ts';

const test = suite('segments');

/** Makes a message so large that a few of them fill a segment. */
const FILLER = 'x'.repeat(1_000);

async function withProducer(servers: readonly string[], write: (producer: Producer) => Promise<void>): Promise<void> {
  const producer = new Kafka({ brokers: [...servers], logLevel: logLevel.ERROR }).producer({ idempotent: true });
  await producer.connect();
  await write(producer);
  await producer.disconnect();
}

const filesIn = (dataDir: string, end: string): string[] =>
  readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith(end));

/** What `kafka-dump-log` prints of all segments. Null: Apache Kafka is not available. */
async function dump(dataDir: string): Promise<string | null> {
  const jars = await findKafkaJars().catch((error: unknown) => {
    console.log(`skipped: kafka-dump-log: ${String(error)}`);
    return null;
  });
  if (jars === null) return null;
  const files = filesIn(dataDir, '.log').map((path) => join(dataDir, path));
  assert.is.not(files.length, 0);
  const tool = kafkaTool(jars, 'DumpLogSegments', '--print-data-log', '--files', files.join(','));
  const printed = (await startLines(tool).end()).join('\n');
  assert.not.match(printed, /isvalid: false|Exception/);
  return printed;
}

test('kafka-dump-log prints the messages of a data folder, and finds nothing wrong', () =>
  withDataDir(async (dataDir) => {
    const options = { nodes: 1, brokers: 1, dataDir, proposalTimeoutMs: 30_000 };
    await withCluster('writing', options, (cluster) =>
      withProducer(cluster.bootstrapServers, async (producer) => {
        for (const value of ['one', 'two']) await producer.send({ topic: 'orders', messages: [{ key: 'key', value }] });
      }),
    );
    const printed = await dump(dataDir);
    if (printed === null) return;
    assert.match(printed, /baseOffset: 1 lastOffset: 1 count: 1 .* isvalid: true/);
    assert.match(printed, /offset: 0 .* key: key payload: one\n/);
  }));

test('kafka-dump-log reads compacted segments, also those of compressed messages', () =>
  withDataDir(async (dataDir) => {
    const options = { nodes: 1, brokers: 1, dataDir, proposalTimeoutMs: 30_000 };
    await withCluster('compacting', options, async (cluster) => {
      const extra = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' };
      const config = { segmentBytes: 16_384, extra };
      await cluster.store().createTopic('prices', { partitions: 1, replicationFactor: 1, config });
      await withProducer(cluster.bootstrapServers, async (producer) => {
        for (let round = 0; round < 20; round += 1) {
          const messages = ['a', 'b', `c${round}`].map((key) => ({ key, value: `${key} ${round} ${FILLER}` }));
          const compression = round % 2 === 0 ? CompressionTypes.GZIP : CompressionTypes.None;
          await producer.send({ topic: 'prices', messages, compression });
        }
      });
      await eventually(() => filesIn(dataDir, '.compacted').length > 0, 'the compaction', 60_000);
    });
    const printed = await dump(dataDir);
    if (printed === null) return;
    assert.match(printed, /offset: 2 .* key: c0 payload: c0 0 /);
    assert.match(printed, /key: a payload: a 19 /);
    assert.not.match(printed, /payload: a 0 /);
  }));

test.run();
