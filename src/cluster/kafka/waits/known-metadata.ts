/** A cache of the metadata for clears and waits, updated incrementally. Pure. */
import { partitionKey, type NamedPartition, type PartitionKey } from '../../../kafka/broker/log/partition-state.ts';
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import {
  partitionId,
  type BrokerInfo,
  type PartitionInfo,
  type TopicConfig,
  type TopicInfo,
} from '../../../metadata/model.ts';
import type { ChangedSince, WholeGroup, WholeTopic } from '../../../metadata/queries/changed-since.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import type { DescribedTransaction } from '../../../metadata/transactions/queries.ts';
import { subscriptionOf } from '../../../metadata/groups/readers.ts';

/**
 * Unchanged parts keep their identity from one version to the next. Each `changedAt` is a log index at or after the
 * change.
 */
export interface KnownMetadata {
  readonly index: number;
  readonly lastModified: number;
  readonly brokers: readonly BrokerInfo[];
  readonly topics: ReadonlyMap<string, KnownTopic>;
  readonly groups: ReadonlyMap<string, KnownGroup>;
  readonly transactions: readonly DescribedTransaction[];
  /** The last change to any broker, topic or setting. */
  readonly changedAt: number;
  /** The last change to the brokers, or to settings outside topics. */
  readonly othersChangedAt: number;
}

export interface KnownTopic {
  readonly info: TopicInfo;
  readonly partitions: readonly KnownPartition[];
  /** The settings at its creation, as far as that is known. */
  readonly firstConfig: TopicConfig;
  readonly changedAt: number;
}

export interface KnownPartition extends PartitionInfo {
  readonly key: PartitionKey;
}

export interface KnownGroup {
  readonly group: GroupDescription;
  /** The topics that the group subscribes to, or has offsets in. */
  readonly topics: ReadonlySet<string>;
  /** Keyed by partition id. */
  readonly offsets: ReadonlyMap<string, NamedPartition & { readonly offset: number }>;
}

export const NOTHING_KNOWN: KnownMetadata = {
  index: -1,
  lastModified: 0,
  brokers: [],
  topics: new Map(),
  groups: new Map(),
  transactions: [],
  changedAt: -1,
  othersChangedAt: -1,
};

export function applyChanges(before: KnownMetadata, changed: ChangedSince): KnownMetadata {
  const { index, lastModified, brokers, transactions } = changed;
  const known = changed.isWhole ? NOTHING_KNOWN : before;
  return {
    index,
    lastModified,
    brokers: brokers ?? known.brokers,
    topics: withChanges(known.topics, changed.topics, (topic) =>
      knownTopic(topic, before.topics.get(topic.info.name), index),
    ),
    groups: withChanges(known.groups, changed.groups, knownGroup),
    transactions,
    changedAt: brokers === null && changed.topics.length === 0 ? known.changedAt : index,
    othersChangedAt: brokers === null ? known.othersChangedAt : index,
  };
}

function withChanges<Whole, Known>(
  known: ReadonlyMap<string, Known>,
  changes: readonly (readonly [string, Whole | null])[],
  update: (whole: Whole) => Known,
): ReadonlyMap<string, Known> {
  if (changes.length === 0) return known;
  const next = new Map(known);
  for (const [name, whole] of changes) {
    if (whole === null) next.delete(name);
    else next.set(name, update(whole));
  }
  return next;
}

function knownTopic(topic: WholeTopic, before: KnownTopic | undefined, changedAt: number): KnownTopic {
  const { info, formerConfig } = topic;
  const id = topicIdOf(info);
  const partitions = topic.partitions.map((each) => ({ ...each, key: partitionKey(id, each.partition) }));
  const firstConfig = before !== undefined && topicIdOf(before.info) === id ? before.firstConfig : formerConfig;
  return { info, partitions, firstConfig, changedAt };
}

function knownGroup({ group, offsets }: WholeGroup): KnownGroup {
  const topics = new Set([
    ...(group.state === 'Empty' ? [] : subscriptionOf(group)),
    ...offsets.map(({ topic }) => topic),
  ]);
  return { group, topics, offsets: new Map(offsets.map((each) => [partitionId(each.topic, each.partition), each])) };
}
