/** Describes the topics of a cluster with their explicit settings, and creates them in another one. */
import { createTopics, describeConfigs, incrementalAlterConfigs } from '../protocol/schemas/administration.ts';
import { ErrorCode, errorName } from '../protocol/error-codes.ts';
import type { ClusterDescription, KafkaClient } from '../client/client.ts';

export interface Topic {
  readonly name: string;
  readonly id: string;
  readonly partitions: number;
  readonly replicationFactor: number;
}

export type Settings = ReadonlyMap<string, string>;

export function hasCompaction(settings: Settings): boolean {
  return settings.get('cleanup.policy')?.includes('compact') ?? false;
}

const TOPIC_RESOURCE = 2;
/** The config source of a setting that is set on the topic itself. */
const OF_THE_TOPIC = 1;
const SET = 0;
const DELETE = 1;
const TOPICS_AT_ONCE = 100;
const TIMEOUT_MS = 30_000;

export function topicsOf({ topics }: ClusterDescription): Topic[] {
  return topics.flatMap(({ name, topicId, isInternal, partitions }) => {
    if (name === null || isInternal) return [];
    const replicationFactor = partitions[0]?.replicaNodes.length ?? 1;
    return [{ name, id: topicId, partitions: partitions.length, replicationFactor }];
  });
}

export interface TopicSettings {
  /** The settings that were given for the topic. */
  readonly own: Settings;
  /** The effective settings, including the cluster's defaults. */
  readonly effective: Settings;
}

/** Returns the settings by the names of the topics. `broker` null: any broker may respond. */
export async function readSettings(
  client: KafkaClient,
  topics: readonly Topic[],
  broker: number | null = null,
): Promise<ReadonlyMap<string, TopicSettings>> {
  const settings = new Map<string, TopicSettings>();
  for (let first = 0; first < topics.length; first += TOPICS_AT_ONCE) {
    const some = topics.slice(first, first + TOPICS_AT_ONCE);
    const resources = some.map(({ name }) => ({ resourceType: TOPIC_RESOURCE, resourceName: name }));
    const { results } = await client.askAny('the settings of the topics', async () => {
      const response = await client.ask(broker, describeConfigs, { resources });
      return { ...response, errorCode: firstError(response.results) };
    });
    for (const { resourceName, configs } of results) {
      const own = configs.filter(({ configSource, value }) => configSource === OF_THE_TOPIC && value !== null);
      const byName = (some: typeof configs): Settings => new Map(some.map(({ name, value }) => [name, value ?? '']));
      settings.set(resourceName, { own: byName(own), effective: byName(configs) });
    }
  }
  return settings;
}

export interface Refusal {
  /** Kafka's name for the error. */
  readonly code: string;
  readonly reason: string;
}

/** The errors with which a cluster refuses the value of a setting. */
export const REFUSES_SETTING: ReadonlySet<string> = new Set(['INVALID_CONFIG', 'POLICY_VIOLATION']);

export interface Creation {
  readonly topic: Topic;
  readonly settings: Settings;
  /** Only checks whether the cluster would create the topic. */
  readonly validateOnly: boolean;
}

/** `controller`: a broker, or null for any. Returns null if the topic exists now, or could. */
export async function createTopic(
  client: KafkaClient,
  controller: number | null,
  { topic, settings, validateOnly }: Creation,
): Promise<Refusal | null> {
  const { name, partitions: numPartitions, replicationFactor } = topic;
  const configs = Array.from(settings, ([setting, value]) => ({ name: setting, value }));
  const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs }];
  const { created } = await client.askAny(`topic ${name}`, async () => {
    const request = { topics, timeoutMs: TIMEOUT_MS, validateOnly };
    const response = await client.ask(controller, createTopics, request);
    const result = response.topics[0];
    const isPassing = result === undefined || result.errorCode === ErrorCode.REQUEST_TIMED_OUT;
    return { errorCode: isPassing ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NONE, created: result };
  });
  const code = created?.errorCode ?? ErrorCode.NONE;
  // An earlier request may have created it, without a response in time.
  if (code === ErrorCode.NONE || (code === ErrorCode.TOPIC_ALREADY_EXISTS && !validateOnly)) return null;
  return { code: errorName(code), reason: created?.errorMessage ?? errorName(code) };
}

/** Null values remove the setting. Returns null unless the cluster refuses a change. */
export async function alterSettings(
  client: KafkaClient,
  topic: string,
  changes: ReadonlyMap<string, string | null>,
  validateOnly = false,
): Promise<Refusal | null> {
  const configs = Array.from(changes, ([name, value]) => {
    return { name, configOperation: value === null ? DELETE : SET, value };
  });
  if (configs.length === 0) return null;
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: topic, configs }];
  const { refusal } = await client.askAny(`the settings of topic ${topic}`, async () => {
    const { responses } = await client.ask(null, incrementalAlterConfigs, { resources, validateOnly });
    const [result] = responses;
    if (result === undefined || !REFUSES_SETTING.has(errorName(result.errorCode)))
      return { errorCode: firstError(responses), refusal: null };
    const code = errorName(result.errorCode);
    return { errorCode: ErrorCode.NONE, refusal: { code, reason: result.errorMessage ?? code } };
  });
  return refusal;
}

function firstError(results: readonly { readonly errorCode: number }[]): number {
  return results.find(({ errorCode }) => errorCode !== ErrorCode.NONE)?.errorCode ?? ErrorCode.NONE;
}
