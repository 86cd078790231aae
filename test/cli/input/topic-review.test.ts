/** What becomes of absent counts and of Kafka's internal topics. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readImportFile, type WantedTopic } from '../../../src/cli/input/import-file.ts';
import { reviewInternalTopics, withDefaults, type BrokerDefaults } from '../../../src/cli/input/topic-review.ts';
import { differencesFrom } from '../../../src/cli/up/provision.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('the review of a topic file');
const INTERNAL = ['__consumer_offsets', '__transaction_state', '__share_group_state'];

/** `specs`: by the name of the topic. */
async function readTopics(specs: Record<string, string>) {
  const resources = Object.entries(specs).map(
    ([name, spec]) => `{ kind: KafkaTopic, metadata: { name: ${name} }, spec: { ${spec} } }`,
  );
  const topics: WantedTopic[] = [];
  await withDataDir(async (folder) => {
    const path = join(folder, 'topics.yaml');
    await writeFile(path, resources.join('\n---\n'));
    const file = await readImportFile(path, 0);
    if (file.format !== 'reassignment') topics.push(...file.filling.topics);
  });
  return topics;
}

test("only an absent count gets the brokers' setting, with at most one replica for each broker", async () => {
  const topics = await readTopics({ given: 'partitions: 1, replicas: 1', prices: '' });
  const countsWith = (defaults: BrokerDefaults) =>
    topics.map((topic) => withDefaults(topic, defaults)).map((each) => `${each.partitions}:${each.replicationFactor}`);
  assert.equal(countsWith({ count: 3 }), ['1:1', '1:undefined']);
  assert.equal(countsWith({ count: 3, partitions: 4, replicationFactor: 2 }), ['1:1', '4:2']);
  assert.equal(countsWith({ count: 2, replicationFactor: 3 }), ['1:1', '1:2']);
});

test('a stored topic with another number of partitions names the origin of that number', async () => {
  const topics = await readTopics({ given: 'partitions: 1', prices: '' });
  const stored = { topics: { given: { numPartitions: 2 }, prices: { numPartitions: 2 } } };
  assert.equal(differencesFrom(stored as never, { brokers: [], fenced: [], topics }), [
    'topic "given" keeps its 2 partitions; the file says 1',
    'topic "prices" keeps its 2 partitions; num.partitions says 1',
  ]);
});

test("Kafka's internal topics are created with a warning, or skipped with one", async () => {
  const topics = await readTopics(Object.fromEntries([...INTERNAL, '_schemas'].map((name) => [name, ''])));
  const review = (areSkipped: boolean) => {
    const warnings: string[] = [];
    const created = reviewInternalTopics(topics, areSkipped, (line) => warnings.push(line)).map(({ name }) => name);
    return { created, warnings: warnings.join('\n') };
  };
  const imported = review(false);
  assert.equal(imported.created, [...INTERNAL, '_schemas']);
  assert.equal(imported.warnings.match(/\w+(?=".*becomes an ordinary topic)/g), INTERNAL);
  const skipped = review(true);
  assert.equal(skipped.created, ['_schemas']);
  assert.equal(skipped.warnings.match(/\w+(?=".*is skipped)/g), INTERNAL);
});

test.run();
