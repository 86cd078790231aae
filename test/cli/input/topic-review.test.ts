/** The warnings for absent counts and for Kafka's internal topics. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readImportFile } from '../../../src/cli/input/import-file.js';
import { reviewTopics, type RunningBrokers } from '../../../src/cli/input/topic-review.js';
import { withDataDir } from '../../support/storage/data-dirs.js';

const test = suite('the review of a topic file');
const ONE = { count: 1, skipsInternalTopics: false };
const INTERNAL = ['__consumer_offsets', '__transaction_state', '__share_group_state'];

/** `specs`: by the name of the topic. Each resource has two lines. */
async function review(specs: Record<string, string>, brokers: RunningBrokers | null) {
  const resources = Object.entries(specs).map(
    ([name, spec]) => `{ kind: KafkaTopic, metadata: { name: ${name} }, spec: { ${spec} } }`,
  );
  const warnings: string[] = [];
  const created: string[] = [];
  await withDataDir(async (folder) => {
    const path = join(folder, 'topics.yaml');
    await writeFile(path, resources.join('\n---\n'));
    const file = await readImportFile(path, 0);
    const topics = file.format === 'reassignment' ? [] : file.filling.topics;
    created.push(...reviewTopics(topics, brokers, (line) => warnings.push(line)).map(({ name }) => name));
  });
  return { created, warnings: warnings.join('\n') };
}

test("an absent count gets a warning only where the brokers' default differs", async () => {
  const specs = { given: 'partitions: 1, replicas: 1', prices: '', orders: 'replicas: 1' };
  const warningsWith = async (brokers: RunningBrokers | null) => (await review(specs, brokers)).warnings;
  assert.match(
    await warningsWith({ ...ONE, partitions: 4 }),
    /^.*topics\.yaml:3: Topic "prices" .*num\.partitions is 4.* 1 later topic\.$/,
  );
  assert.match(
    await warningsWith({ ...ONE, count: 2 }),
    /^.*:3: .*default\.replication\.factor is 2\. Set spec\.replicas\.$/,
  );
  for (const brokers of [null, ONE, { ...ONE, count: 3, replicationFactor: 1 }])
    assert.is(await warningsWith(brokers), '');
});

test("Kafka's internal topics are created with a warning, or skipped with one", async () => {
  const specs = Object.fromEntries([...INTERNAL, '_schemas'].map((name) => [name, '']));
  const imported = await review(specs, null);
  assert.equal(imported.created, [...INTERNAL, '_schemas']);
  assert.equal(imported.warnings.match(/\w+(?=".*becomes an ordinary topic)/g), INTERNAL);
  const skipped = await review(specs, { ...ONE, skipsInternalTopics: true });
  assert.equal(skipped.created, ['_schemas']);
  assert.equal(skipped.warnings.match(/\w+(?=".*is skipped)/g), INTERNAL);
});

test.run();
