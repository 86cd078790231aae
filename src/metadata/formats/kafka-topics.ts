/**
 * Topics as Strimzi `KafkaTopic` resources in YAML (`kafka.strimzi.io/v1` and `v1beta2`, which are the same
 * for everything that is used here).
 */
import { warn } from '../../base/errors/warn.ts';
import { refuseUnknown } from '../../base/input/known-names.ts';
import { compareCodeUnits } from '../code-units.ts';
import { changedSettingsOf } from '../settings/kafka-settings.ts';
import type { TopicInfo } from '../model.ts';
import { digestOf } from '../../consensus/state-machine/digest.ts';
import type { RequestedTopic } from './parse-kafka-topics.ts';

export interface KafkaTopicOptions {
  /** Default: 'v1', which Strimzi supports since 0.49. Earlier releases need 'v1beta2', which 1.0 removed. */
  apiVersion?: 'v1' | 'v1beta2';
  /** The value of the label `strimzi.io/cluster`. The Topic Operator ignores resources without it. */
  cluster?: string;
}

/**
 * Returns every KafkaTopic in the YAML, in order. The input may contain several documents, a `List` (`items`) or an
 * OpenShift `Template` (`objects`, with `${PARAMETER}`s whose defaults are in `parameters`). Resources of other kinds
 * are skipped. Rejects with `InvalidArgument`, with `details.line` if the line is known, if the input is not YAML,
 * contains no KafkaTopic or the same name twice, or has a malformed count or setting. A field that is ignored gets a
 * process warning.
 */
export async function readKafkaTopics(text: string): Promise<RequestedTopic[]> {
  const { parseKafkaTopics } = await import('./parse-kafka-topics.ts');
  return parseKafkaTopics(text, { onWarning: (message, line) => warn(`Line ${line} of the topic file: ${message}`) });
}

/**
 * Writes one document per topic, sorted by name. Settings with their default value are omitted. If Kubernetes does not
 * allow a topic's name, the resource gets a derived name, and the topic's name goes into `spec.topicName`.
 */
export function writeKafkaTopics(topics: Iterable<TopicInfo>, options: KafkaTopicOptions = {}): string {
  refuseUnknown(options, ['apiVersion', 'cluster'], 'option');
  const sorted = [...topics].sort((a, b) => compareCodeUnits(a.name, b.name));
  return sorted.map((topic) => resourceText(topic, options)).join('---\n');
}

function resourceText(topic: TopicInfo, { apiVersion = 'v1', cluster }: KafkaTopicOptions): string {
  const { name, numPartitions, replicationFactor } = topic;
  const resourceName = resourceNameOf(name);
  const settings = Object.entries(changedSettingsOf(topic.config));
  const lines = [
    `apiVersion: kafka.strimzi.io/${apiVersion}`,
    'kind: KafkaTopic',
    'metadata:',
    `  name: ${quoted(resourceName)}`,
    ...(cluster === undefined ? [] : ['  labels:', `    strimzi.io/cluster: ${quoted(cluster)}`]),
    'spec:',
    ...(resourceName === name ? [] : [`  topicName: ${quoted(name)}`]),
    `  partitions: ${numPartitions}`,
    `  replicas: ${replicationFactor}`,
    ...(settings.length === 0 ? [] : ['  config:']),
    ...settings.map(([setting, value]) => `    ${quoted(setting)}: ${settingValue(value)}`),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

const RESOURCE_NAME = /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/;
const DIGEST_LENGTH = 16;
const MAX_STEM_LENGTH = 200;

/** Returns the topic's name if Kubernetes allows it, and otherwise a unique name made from it. */
function resourceNameOf(topic: string): string {
  if (RESOURCE_NAME.test(topic) && !/\.-|-\.|\.\./.test(topic)) return topic;
  const stem = topic
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-|-$/g, '')
    .slice(0, MAX_STEM_LENGTH);
  return `${stem === '' ? 'topic' : stem}---${digestOf([topic]).slice(0, DIGEST_LENGTH)}`;
}

/** Words that every YAML parser reads as text. */
const WORDS = /^(?!(?:true|false|null|yes|no|on|off|y|n)$)[a-z]+(?:[.-][a-z]+)*$/;
/** Characters that JSON does not escape, but that YAML forbids or reads as line breaks. */
const UNPRINTABLE = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

function quoted(text: string): string {
  if (WORDS.test(text)) return text;
  return JSON.stringify(text).replace(
    UNPRINTABLE,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Strimzi accepts settings as text or as numbers. */
function settingValue(text: string): string {
  return /^(?:0|[1-9]\d{0,14})$/.test(text) ? text : quoted(text);
}
