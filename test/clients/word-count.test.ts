/**
 * An application of Kafka Streams that counts words exactly once, while each broker is killed.
 * @proof It starts a JVM.
 * @quick
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SHORT_RUN } from '../../bench/kafka/jars.ts';
import { must } from '../../src/base/errors/assert.ts';
import { withCluster } from './clusters.ts';
import { eventually } from '../support/deadline.ts';
import { findStreamsJars } from '../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../support/project/repository.ts';
import { endAll, startLines, type Words } from './line-process.ts';

const test = suite('word count of Kafka Streams');
const folder = mkdtempSync(join(tmpdir(), 'conclave-streams-'));
const source = fileURLToPath(new URL('test/clients/WordCount.java', repositoryRoot));
const VOCABULARY = ['red', 'green', 'blue', 'white'];
const LINES = 120;

test.after.each(endAll);
test.after(() => {
  rmSync(folder, { recursive: true });
});

test('every word counts once, whichever broker is killed', async () => {
  const jars = await findStreamsJars().catch((error: unknown) => {
    console.log(`skipped: Kafka Streams: ${String(error)}`);
    return null;
  });
  if (jars === null) return;
  await withCluster('counting', { nodes: 1, brokers: 3, proposalTimeoutMs: 30_000 }, async (cluster) => {
    const store = cluster.store();
    for (const name of ['lines', 'counts']) await store.createTopic(name, { partitions: 2, replicationFactor: 3 });
    const flags = [...SHORT_RUN, '-Dorg.slf4j.simpleLogger.defaultLogLevel=error'];
    const words: Words = ['java', ...flags, '-cp', `${jars}/*`, source, cluster.bootstrapServers.join(), folder];
    const application = startLines(words);
    await application.haveCome(1);
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING, retry: { retries: 20 } });
    const producer = kafka.producer({ idempotent: true });
    await producer.connect();
    for (let line = 0; line < LINES; line += 1) {
      const value = `${must(VOCABULARY[line % 4], 'a word')} ${must(VOCABULARY[(line * 3) % 4], 'a word')}`;
      await producer.send({ topic: 'lines', messages: [{ key: String(line), value }] });
      if (line % 40 === 20) await cluster.broker(1 + (line % 3)).kill();
      if (line % 40 === 35) await cluster.broker(1 + ((line - 15) % 3)).restart();
    }
    const counts = new Map<string, number[]>();
    const consumer = kafka.consumer({ groupId: 'check', maxWaitTimeInMs: 100 });
    await consumer.connect();
    await consumer.subscribe({ topic: 'counts', fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message: { key, value } }) => {
        const word = String(key);
        counts.getOrInsert(word, []).push(Number(String(value)));
      },
    });
    const total = (): number => counts.values().reduce((sum, seen) => sum + Math.max(...seen), 0);
    await eventually(() => total() >= 2 * LINES, 'every word to be counted', 60_000);
    assert.is(total(), 2 * LINES);
    for (const [word, seen] of counts)
      assert.equal(
        seen,
        [...new Set(seen)].sort((a, b) => a - b),
        word,
      );
    await consumer.disconnect();
    await producer.disconnect();
    await application.end();
  });
});

test.run();
