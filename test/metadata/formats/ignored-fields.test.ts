/** What a topic file would lose is refused or gets a warning, with its line, and a file of another tool is named. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readKafkaTopics } from '../../../src/index.ts';
import type { ClusterError } from '../../../src/index.ts';
import { parseKafkaTopics } from '../../../src/metadata/formats/parse-kafka-topics.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('ignored parts of topic files');
/** Three lines. */
const TOPIC = 'kind: KafkaTopic\nmetadata:\n  name: prices\n';
const ITEM = '- { kind: KafkaTopic, metadata: { name: other } }\n';

function warningsIn(text: string): string[] {
  const warnings: string[] = [];
  parseKafkaTopics(text, { onWarning: (message, line) => warnings.push(`${line}: ${message}`) });
  return warnings;
}

function refusalOf(text: string): string {
  try {
    return `${parseKafkaTopics(text).length} topics`;
  } catch (error) {
    return `${String((error as ClusterError).details['line'])}: ${(error as ClusterError).message}`;
  }
}

for (const [rest, expected] of [
  [
    'spec: {}\nconfig: { cleanup.policy: compact }',
    /^5: The field "config" would be ignored\. It belongs under spec\.$/,
  ],
  ['config: &shared { retention.ms: 1 }', /^4: The field "config"/],
  ['retention.ms: 1', /^4: .*Settings belong under spec\.config\.$/],
  ['Spek: { partitions: 3 }', /^4: .*Did you mean "spec"\?$/],
  ['  spec: { partitions: 3 }', /^4: The field "metadata\.spec" would be ignored\. It belongs at the level of/],
  ['  partitions: 3', /^4: The field "metadata\.partitions"/],
  ['  labels:\n    spec: { partitions: 3 }', /^5: The field "metadata\.labels\.spec"/],
  [
    '  labels:\n    partitions: 3',
    /^5: The field "metadata\.labels\.partitions" would be ignored\. It belongs under spec/,
  ],
  ['status:\n  partitions: 3', /^5: The field "status\.partitions"/],
  ['spec:\n  - partitions: 3', /^4: spec must be a mapping/],
  ['spec: partitions:3', /^4: spec must be a mapping/],
  ['<<: { replicas: 3 }', /^1: The field "replicas"/],
  ['---\nconfig: { retention.ms: 1 }', /^5: These fields are outside any resource/],
  ['  config: { retention.ms: 1 }', /^4: The field "metadata\.config"/],
  [`---\nkind: List\nitems:\n${ITEM}spec: { partitions: 3 }`, /^8: The field "spec"/],
] as const) {
  test(`a refusal of ${JSON.stringify(rest)}`, () => assert.match(refusalOf(TOPIC + rest), expected));
}

for (const [rest, expected] of [
  ['  lables: { team: a }', /^4: The field "metadata\.lables" is ignored\. Did you mean "labels"\?$/],
  ['---\nowner: a', /^5: This part is ignored/],
  ['---\nkind: Topic\nspec: { partitions: 3 }', /^5: A resource of the kind "Topic" is ignored/],
  [`---\nkind: List\nitem:\n${ITEM}`, /^6: .*Did you mean "items"\?$/],
  ['---\nkind: List\nitems: { kind: KafkaTopic }', /^6: items is ignored/],
  [`---\nkind: List\nitems:\n- ${ITEM}`, /^7: This part is ignored/],
] as const) {
  test(`a warning for ${JSON.stringify(rest)}`, () => assert.match(warningsIn(TOPIC + rest).join('\n'), expected));
}

test('what Kubernetes adds, anchors and other kinds get no warning', () => {
  const added = '  uid: a\n  labels: { replicas: "3" }\nstatus: { topicName: prices }\nx-shared: &shared {}\nspec:\n';
  assert.equal(warningsIn(`${TOPIC}${added}---\n---\nkind: Kafka\nspec: { kafka: {} }`), []);
});

test('settings outside spec are accepted if an alias brings them into it', () => {
  assert.equal(warningsIn(`${TOPIC}config: &shared { retention.ms: 1 }\nspec: { config: *shared }`), []);
});

test('a mistake that repeats gets a limited number of warnings', () => {
  const warnings = warningsIn(Array.from({ length: 30 }, (_, at) => `${TOPIC.trim()}${at}\nowner: 1\n`).join('---\n'));
  assert.equal(
    [warnings.length, warnings.at(-1)],
    [21, '104: From here on, 10 further parts of the file will be ignored.'],
  );
});

test('readKafkaTopics() emits process warnings', async () => {
  assert.match((await warningsOf(() => readKafkaTopics(`${TOPIC}owner: 3`))).join(), /^Line 4 .*"owner"/);
});

test('files of topicctl and Jikkou are named', () => {
  assert.throws(() => parseKafkaTopics('meta: { name: a }\nspec: { partitions: 1 }'), /file of topicctl/);
  const jikkou =
    'apiVersion: kafka.jikkou.io/v1beta2\nkind: KafkaTopicList\nitems: [{ metadata: { name: a }, spec: {} }]';
  assert.throws(() => parseKafkaTopics(jikkou), /file of Jikkou/);
});

test.run();
