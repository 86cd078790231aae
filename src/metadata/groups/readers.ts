/** Tells which members of a group read which partitions. */
import { NEWEST_RULES } from '../../rules.js';
import { partitionId } from '../model.js';
import { readAssignment } from './consumer-data.js';
import type { GroupDescription } from './queries.js';
import { topicsIn } from './classic/server-assignment.js';

export interface ReadPartition {
  readonly topic: string;
  readonly partition: number;
  readonly memberId: string;
}

/** The topics to which any member subscribes. They need not exist. */
export function subscriptionOf({ members, protocol, subscribed = [] }: GroupDescription): ReadonlySet<string> {
  const named = members.flatMap(
    ({ consumer, metadata }) => consumer?.topics ?? topicsIn(metadata, protocol, NEWEST_RULES) ?? [],
  );
  return new Set([...named, ...subscribed.map(({ name }) => name)]);
}

/** Member ids by partition. */
export function readersOf(group: GroupDescription): ReadonlyMap<string, string> {
  const read = Array.from(readPartitionsOf(group));
  return new Map(read.map(({ topic, partition, memberId }) => [partitionId(topic, partition), memberId]));
}

/** Those of clients whose assignments only they understand are missing. */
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
