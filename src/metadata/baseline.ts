/**
 * The topics and settings that `reset_metadata` and `clear_metadata` put back: how they are taken from an image, read
 * and restored.
 */
import { must } from '../base/errors/assert.ts';
import { has } from '../base/versions/rules.ts';
import { beginOn } from './broker-states.ts';
import { addTopic, changeTopic, putPartitions } from './image-draft.ts';
import { collisionKey, findCollision, findPartition, findTopic, listBrokers, listTopicRecords } from './image.ts';
import type { Image, ImageDraft, TopicRecord } from './image.ts';
import type { InputReader } from './input-reader.ts';
import { MAX_BROKER_ID, MAX_REPLICAS_PER_OPERATION } from './limits.ts';
import { defaultTopicConfig, type PartitionInfo, type ResourceSettings, type TopicConfig } from './model.ts';
import type { OperationContext } from './operation-handler.ts';
import { checkRegistered } from './partitions/assignment.ts';
import { newPartition } from './partitions/partition.ts';
import { isLasting, listSettings } from './settings/resource-settings.ts';
import { putSettings, readSettings } from './settings/settings-operations.ts';
import { equalConfigs, isFromSnapshot, mergeConfig } from './settings/topic-config.ts';
import { conflictIn } from './settings/topic-config-rules.ts';
import { makeTopicId } from './topic-id.ts';
import { nextModifiedAt } from './topic-time.ts';
import { readFirstLeaderEpoch, readTopicName, readTopicShape } from './topic-operations.ts';

export interface MetadataBaseline {
  readonly topics: readonly BaselineTopic[];
  readonly settings: readonly ResourceSettings[];
}

interface BaselineTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  /** Only what differs from the defaults, since every reset writes it into the log. */
  readonly config: Partial<TopicConfig>;
  /**
   * The replicas of each partition. An empty array means that the partition does not exist. If absent, replicas are
   * placed round-robin.
   */
  readonly replicas?: readonly (readonly number[])[];
  readonly firstLeaderEpoch?: number;
}

export function baselineOf(image: Image): MetadataBaseline {
  const settings = listSettings(image).filter(isLasting);
  return { topics: listTopicRecords(image).map(describeTopic), settings };
}

function describeTopic(record: TopicRecord): BaselineTopic {
  const { name, numPartitions: partitions, replicationFactor, config } = record.info;
  const defaults = new Map(Object.entries(defaultTopicConfig()));
  const set = Object.entries(config).filter(([key, to]) => JSON.stringify(to) !== JSON.stringify(defaults.get(key)));
  const replicas = Array.from({ length: partitions }, (_, number) => {
    // A reassignment in progress counts as not begun.
    const { replicas = [], addingReplicas = [] } = findPartition(record, number) ?? {};
    return replicas.filter((id) => !addingReplicas.includes(id));
  });
  const epoch = findPartition(record, 0)?.leaderEpoch === 0 && { firstLeaderEpoch: 0 };
  return { name, partitions, replicationFactor, config: Object.fromEntries(set), replicas, ...epoch };
}

export interface CheckedBaseline {
  /** Partition counts by topic name. */
  readonly partitionCounts: ReadonlyMap<string, number>;
  /**
   * Restores the baseline into the draft, and cannot fail. A topic that still exists gets its settings and missing
   * partitions back.
   */
  restore(): void;
}

export function readBaseline(input: InputReader, draft: ImageDraft, context: OperationContext): CheckedBaseline {
  const settings = input.readers('settings', Infinity).map((each) => readSettings(each));
  const topics = input.readers('topics', Infinity).map((topic) => {
    const config = defaultTopicConfig();
    mergeConfig(config, topic.nested('config'), draft.rules);
    const conflict = conflictIn(config);
    if (conflict !== undefined) topic.reportProblem(conflict);
    const { partitions, replicationFactor } = readTopicShape(topic);
    const ids = { from: 1, to: MAX_BROKER_ID };
    const replicas = topic.has('replicas') ? topic.integerLists('replicas', ids, partitions) : [];
    const firstLeaderEpoch = readFirstLeaderEpoch(topic, draft);
    return { name: readTopicName(topic, 'name'), partitions, replicationFactor, config, replicas, firstLeaderEpoch };
  });
  if (new Set(topics.map(({ name }) => collisionKey(name))).size < topics.length)
    input.reportProblem('The names of two topics collide.');
  if (topics.reduce((sum, topic) => sum + topic.partitions * topic.replicationFactor, 0) > MAX_REPLICAS_PER_OPERATION) {
    input.reportProblem(`An operation can create at most ${MAX_REPLICAS_PER_OPERATION} replicas.`);
  }
  const restore = (): void => {
    const brokers = listBrokers(draft).map(({ id }) => id);
    for (const [turn, topic] of topics.entries()) {
      const kept = findCollision(draft, topic.name);
      if (kept === undefined) restoreTopic(draft, topic, place(topic, brokers, turn), context);
      else if (kept.info.name === topic.name) {
        restoreConfig(draft, kept, topic.config, context);
        if (has(draft.rules, 'clearRestores') && kept.info.numPartitions < topic.partitions)
          restorePartitions(draft, topic, place(topic, brokers, turn), context);
      }
    }
    for (const resource of settings) putSettings(draft, resource);
  };
  return { partitionCounts: new Map(topics.map(({ name, partitions }) => [name, partitions])), restore };
}

function restoreConfig(draft: ImageDraft, kept: TopicRecord, config: TopicConfig, context: OperationContext): void {
  if (isSameConfig(draft, kept.info.config, config)) return;
  changeTopic(draft, kept, (topic) => {
    topic.config = config;
    topic.modifiedAt = modificationTime(draft, kept, context.timestamp);
  });
}

/**
 * Under earlier rules, another order of the settings counts as a change. A snapshot has lost their order, so there it
 * is assumed to be the baseline's, as it is on other nodes unless a setting was deleted and set again.
 */
function isSameConfig({ rules }: ImageDraft, kept: TopicConfig, config: TopicConfig): boolean {
  if (has(rules, 'configsByValue') || isFromSnapshot(kept)) return equalConfigs(kept, config);
  return JSON.stringify(kept) === JSON.stringify(config);
}

function modificationTime({ rules }: ImageDraft, { info }: TopicRecord, timestamp: number): number {
  return has(rules, 'monotonicTopicTimes') ? nextModifiedAt(rules, info, timestamp) : timestamp;
}

/**
 * Places a restored partition. It keeps its brokers, even fenced ones; if one is no longer registered, the replicas are
 * placed round-robin.
 */
function place(
  { partitions, replicationFactor, replicas }: BaselineTopic,
  brokers: number[],
  turn: number,
): number[][] {
  return Array.from({ length: partitions }, (_, partition) => {
    const kept = replicas?.[partition];
    if (kept && (kept.length === 0 || !checkRegistered(kept, (id) => brokers.includes(id)))) return [...kept];
    const first = (turn + partition) % brokers.length;
    return [...brokers.slice(first), ...brokers.slice(0, first)].slice(0, replicationFactor);
  });
}

function restoreTopic(
  draft: ImageDraft,
  topic: Required<BaselineTopic> & { config: TopicConfig },
  places: readonly number[][],
  { index, timestamp }: OperationContext,
): void {
  const { name, config } = topic;
  const partitions = newPartitions(draft, topic, places, timestamp);
  const replicationFactor = partitions[0]?.replicas.length ?? topic.replicationFactor;
  // The new id makes the brokers discard the messages of the deleted topic.
  const info = { name, id: makeTopicId(name, index), numPartitions: places.length, replicationFactor, config };
  addTopic(draft, { ...info, createdAt: timestamp, modifiedAt: timestamp }, partitions);
}

/** Adds the missing partitions of a topic that a client has recreated with fewer partitions. */
function restorePartitions(
  draft: ImageDraft,
  topic: Required<BaselineTopic>,
  places: readonly number[][],
  { timestamp }: OperationContext,
): void {
  const kept = must(findTopic(draft, topic.name), 'the topic');
  const added = newPartitions(draft, topic, places, timestamp).filter(
    ({ partition }) => partition >= kept.info.numPartitions,
  );
  changeTopic(draft, kept, (next) => {
    next.numPartitions = places.length;
    next.replicationFactor = topic.replicationFactor;
    next.modifiedAt = modificationTime(draft, kept, timestamp);
  });
  putPartitions(draft, topic.name, added);
}

function newPartitions(
  draft: ImageDraft,
  { name, firstLeaderEpoch }: Required<BaselineTopic>,
  places: readonly number[][],
  timestamp: number,
): PartitionInfo[] {
  return places
    .map((replicas, partition) => ({ topic: name, partition, replicas, ...beginOn(draft, replicas) }))
    .filter(({ replicas }) => replicas.length > 0)
    .map((beginning) => newPartition(beginning, timestamp, Math.max(firstLeaderEpoch, draft.resetEpoch)));
}
