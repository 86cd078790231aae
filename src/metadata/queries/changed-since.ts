/**
 * The query `changed_since`: the current state of everything that has changed after an index. It uses the change
 * history that the node keeps for watches, so unchanged records cost nothing.
 */
import { must } from '../../base/errors/assert.ts';
import { describeGroup, fetchOffsets } from '../groups/answer-group-query.ts';
import { findGroup, listGroups } from '../groups/group-image.ts';
import type { GroupDescription, GroupQueryValue } from '../groups/queries.ts';
import { findTopic, listBrokers, listPartitionsOf, listTopicRecords, nameOfTopic, type Image } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import type { BrokerInfo, PartitionInfo, TopicConfig, TopicInfo } from '../model.ts';
import { describeTransactions, type DescribedTransaction } from '../transactions/queries.ts';
import type { ChangeRing } from '../watching/change-ring.ts';
import { changeOf, type KeptChange } from '../watching/kept-change.ts';
import { TouchedRecords } from '../watching/touched-records.ts';
import { topicIdOf } from '../topic-id.ts';

export interface ChangedSince {
  /** Pass this as `afterIndex` in the next query. */
  readonly index: number;
  /** The changes are no longer retained, so this result contains the complete state. */
  readonly isWhole: boolean;
  readonly lastModified: number;
  /** All brokers. Null if neither a broker nor a non-topic setting has changed. */
  readonly brokers: readonly BrokerInfo[] | null;
  /** The changed topics. Null stands for a deleted one. */
  readonly topics: readonly (readonly [name: string, topic: WholeTopic | null])[];
  readonly groups: readonly (readonly [groupId: string, group: WholeGroup | null])[];
  /** All transactions, since their changes are not tracked. */
  readonly transactions: readonly DescribedTransaction[];
}

export interface WholeTopic {
  readonly info: TopicInfo;
  readonly partitions: readonly PartitionInfo[];
  /** The topic's config before the earliest retained change. */
  readonly formerConfig: TopicConfig;
}

export interface WholeGroup {
  readonly group: GroupDescription;
  readonly offsets: GroupQueryValue['fetch_offsets'];
}

interface Touched {
  readonly hasOthers: boolean;
  readonly topics: Iterable<string>;
  readonly groups: Iterable<string>;
}

export function changedSince(image: Image, ring: ChangeRing<KeptChange>, input: InputReader): ChangedSince {
  const afterIndex = input.has('afterIndex') ? input.integer('afterIndex', 0, Number.MAX_SAFE_INTEGER) : -1;
  const isWhole = afterIndex < ring.horizon;
  const kept = touchedAfter(ring, Math.max(afterIndex, ring.horizon));
  const touched = isWhole ? allIn(image) : kept;
  return {
    index: Math.max(afterIndex, ring.lastIndex),
    isWhole,
    lastModified: image.lastModified,
    brokers: touched.hasOthers ? listBrokers(image) : null,
    topics: Array.from(touched.topics, (name) => {
      const record = findTopic(image, name);
      if (record === undefined) return [name, null];
      const { info } = record;
      const formerConfig = kept.configs.get(topicIdOf(info)) ?? info.config;
      return [name, { info, partitions: listPartitionsOf(record), formerConfig }];
    }),
    groups: Array.from(touched.groups, (groupId) => {
      const group = findGroup(image, groupId)?.group;
      return [
        groupId,
        group === undefined ? null : { group: describeGroup(group), offsets: fetchOffsets(image, groupId) },
      ];
    }),
    transactions: describeTransactions(image),
  };
}

function allIn(image: Image): Touched {
  return {
    hasOthers: true,
    topics: listTopicRecords(image).map(nameOfTopic),
    groups: listGroups(image).map(({ group }) => group.groupId),
  };
}

/** `configs`: by the ids of topics. */
function touchedAfter(ring: ChangeRing<KeptChange>, index: number): Touched & { configs: Map<string, TopicConfig> } {
  const configs = new Map<string, TopicConfig>();
  const touched = new TouchedRecords();
  const groups = new Set<string>();
  for (let sequence = ring.sequenceAfter(index); sequence < ring.end; sequence += 1) {
    const change = changeOf(ring.indexAt(sequence), must(ring.get(sequence), 'a kept change'));
    touched.add(change);
    for (const record of change.records) {
      if (record.kind === 'group') groups.add(must(record.after ?? record.before, 'a side').group.groupId);
      if (record.kind === 'topic' && record.before && !configs.has(topicIdOf(record.before)))
        configs.set(topicIdOf(record.before), record.before.config);
    }
  }
  return {
    hasOthers: touched.brokers.size + touched.settings.size > 0,
    topics: touched.topics.keys(),
    groups,
    configs,
  };
}
