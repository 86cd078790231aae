/** Tells which members of a group read which partitions. */
import { NEWEST_RULES } from '../../base/versions/rules.ts';
import { partitionId } from '../model.ts';
import type { Assignment } from './assignors.ts';
import { isBytes } from './bytes-as-text.ts';
import { readAssignment, topicsInBytes, topicsInJson } from './consumer-data.ts';
import type { GroupDescription, GroupMemberDescription } from './queries.ts';
import { topicsIn } from './classic/server-assignment.ts';

export interface ReadPartition {
  readonly topic: string;
  readonly partition: number;
  readonly memberId: string;
}

export interface DecodedMember extends GroupMemberDescription {
  /** The topics to which the member subscribes by name. Null if its metadata has a client-specific format. */
  topics: readonly string[] | null;
  /** The member's assigned partitions, by topic name. Null if its assignment has a client-specific format. */
  partitions: Assignment | null;
}

/** The members of a group, with their subscriptions and assignments in one form for all protocols. */
export function decodeMembers({ members, protocolType, subscribed = [] }: GroupDescription): DecodedMember[] {
  const names = new Map(subscribed.map(({ name, topicId }) => [topicId, name]));
  return members.map((member) => {
    const { consumer, metadata, assignment } = member;
    if (consumer !== undefined) {
      const assigned = Object.entries(consumer.assigned).map(
        ([id, numbers]) => [names.get(id) ?? id, numbers] as const,
      );
      return { ...member, topics: consumer.topics, partitions: Object.fromEntries(assigned) };
    }
    // The workers of Kafka Connect, for example, send bytes in another format.
    if (protocolType !== 'consumer' && isBytes(metadata)) return { ...member, topics: null, partitions: null };
    const topics = topicsInJson(metadata) ?? topicsInBytes(metadata);
    return { ...member, topics, partitions: readAssignment(assignment, { ignoresUserData: true }) };
  });
}

/** The topics to which any member subscribes. They need not exist. */
export function subscriptionOf({ members, protocol, subscribed = [] }: GroupDescription): ReadonlySet<string> {
  const named = members.flatMap(
    ({ consumer, metadata }) => consumer?.topics ?? topicsIn(metadata, protocol, NEWEST_RULES) ?? [],
  );
  return new Set([...named, ...subscribed.map(({ name }) => name)]);
}

/** Whether every member has its partitions. A share group is Stable even before that. */
export function isSettled({ state, type, generation, members }: GroupDescription): boolean {
  return (
    state === 'Stable' && (type !== 'share' || members.every(({ consumer }) => consumer?.memberEpoch === generation))
  );
}

/** Member ids by partition. In a share group, a partition may have further readers. */
export function readersOf(group: GroupDescription): ReadonlyMap<string, string> {
  const read = Array.from(readPartitionsOf(group));
  return new Map(read.map(({ topic, partition, memberId }) => [partitionId(topic, partition), memberId]));
}

/** Yields the assigned partitions, except those in assignments with a client-specific format. */
export function* readPartitionsOf({
  members,
  subscribed = [],
}: GroupDescription): Generator<ReadPartition, void, void> {
  const names = new Map(subscribed.map(({ name, topicId }) => [topicId, name]));
  for (const { memberId, consumer, assignment } of members) {
    const assigned = consumer?.assigned ?? readAssignment(assignment, { ignoresUserData: true }) ?? {};
    for (const [name, partitions] of Object.entries(assigned)) {
      const topic = consumer === undefined ? name : (names.get(name) ?? '');
      for (const partition of partitions) yield { topic, partition, memberId };
    }
  }
}
