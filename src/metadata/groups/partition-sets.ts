/** Partitions as sets, grouped by topic, in the form in which assignors return them. */
import { has } from '../../base/versions/rules.ts';
import { sortedByKey } from '../code-units.ts';
import type { Assignment } from './assignors.ts';
import type { TopicPartitions } from './operations.ts';

export const NO_PARTITIONS: Assignment = Object.freeze({});

export type Holds = (topic: string, partition: number) => boolean;

/** Builds a lookup that tests a partition in constant time. */
export function lookUpIn(partitions: Assignment): Holds {
  const byTopic = new Map(Object.entries(partitions).map(([topic, numbers]) => [topic, new Set(numbers)]));
  return (topic, partition) => byTopic.get(topic)?.has(partition) === true;
}

/** Topics without a chosen partition are left out. */
export function selectFrom(partitions: Assignment, isChosen: Holds): Assignment {
  const selected: [string, readonly number[]][] = [];
  for (const [topic, numbers] of Object.entries(partitions)) {
    const chosen = numbers.filter((partition) => isChosen(topic, partition));
    if (chosen.length > 0) selected.push([topic, chosen]);
  }
  return Object.fromEntries(selected);
}

export function unionOf(one: Assignment, other: Assignment): Assignment {
  const merged = Object.entries(other).map(
    ([topic, numbers]) => [topic, [...new Set([...(one[topic] ?? []), ...numbers])].sort((a, b) => a - b)] as const,
  );
  return { ...one, ...Object.fromEntries(merged) };
}

export function isEmptySet(partitions: Assignment): boolean {
  return Object.keys(partitions).length === 0;
}

export function haveCommon(one: Assignment, other: Assignment): boolean {
  return !isEmptySet(selectFrom(one, lookUpIn(other)));
}

export function isSubset(part: Assignment, whole: Assignment): boolean {
  const isInWhole = lookUpIn(whole);
  return Object.entries(part).every(([topic, numbers]) => numbers.every((partition) => isInWhole(topic, partition)));
}

/** Both lists of each topic must be in ascending order. */
export function areSameSets(one: Assignment, other: Assignment): boolean {
  if (one === other) return true;
  const topics = Object.entries(one);
  return (
    topics.length === Object.keys(other).length &&
    topics.every(([topic, numbers]) => {
      const others = other[topic];
      return others?.length === numbers.length && numbers.every((partition, index) => partition === others[index]);
    })
  );
}

/** The form of Kafka's messages. */
export function listByTopicId(assignment: Assignment, rules: number): TopicPartitions[] {
  const entries = Object.entries(assignment);
  const ordered = has(rules, 'sortedAssignments') ? sortedByKey(entries) : entries;
  return ordered.map(([topicId, partitions]) => ({ topicId, partitions }));
}
