/**
 * Which connected consumers have not taken all messages. A fetch at the end of a partition proves that, and so does a
 * commit. A Fetch names no group, so it is matched to a member by the client id. Pure.
 */
import { clientOf } from '../../broker/apis/shared/member-ids.js';
import type { NamedPartition } from '../../broker/log/partition-state.js';
import type { GroupDescription } from '../../metadata/groups/queries.js';
import { readPartitionsOf, subscriptionOf } from '../../metadata/groups/readers.js';
import { partitionId } from '../../metadata/model.js';
import type { Consumers } from './consumers.js';

/** A consumer without a group that has not asked for a partition for this long counts as no longer reading it. */
const READING_MS = 5_000;
/** With the client id of a member, it may be that member, which has just given the partition up. */
const NAMESAKE_READING_MS = 500;

export interface PartitionRange extends NamedPartition {
  readonly start: number;
  /** Of the messages that the leader has written. */
  readonly end: number;
}

export interface ReadFacts {
  readonly consumers: Consumers;
  /** By topic and partition, for all topics that someone reads. Null: it has no leader that answers. */
  readonly ranges: ReadonlyMap<string, readonly (PartitionRange | null)[]>;
  /** By the ids of groups and of partitions. */
  readonly committed: ReadonlyMap<string, ReadonlyMap<string, number>>;
  /** Members that have not fetched since this time in Unix ms are not waited for. */
  readonly activeSince: number;
}

interface Reader extends NamedPartition {
  readonly clientId: string;
  /** Absent: the consumer is in no group. */
  readonly group?: GroupDescription;
}

export function topicsRead(consumers: Consumers): Set<string> {
  const { groups, activity } = consumers.facts;
  return new Set([
    ...groups.flatMap((group) => [...subscriptionOf(group)]),
    ...activity.fetches.flatMap(({ positions }) => positions.map(({ topic }) => topic)),
  ]);
}

/** Returns sentences. */
export function findUnread(facts: ReadFacts): string[] {
  const { consumers } = facts;
  const groups = consumers.facts.groups.filter((group) => consumers.presentIn(group).length > 0);
  const members = groups.flatMap((group) => readersIn(consumers, group));
  const offsets = fetchedOffsets(consumers);
  const namesakes = new Map<string, number>();
  for (const reader of members) namesakes.set(keyOf(reader), (namesakes.get(keyOf(reader)) ?? 0) + 1);
  const ofMembers = members.flatMap((reader) => {
    if (!isActive(facts, reader)) return [];
    // Members of several groups may have the same client id. Then each of them must have fetched.
    const highestFirst = (offsets.get(keyOf(reader)) ?? []).sort((one, other) => other - one);
    const fetched = reader.group.type === 'share' ? 0 : highestFirst[(namesakes.get(keyOf(reader)) ?? 1) - 1];
    const committed = facts.committed.get(reader.group.groupId)?.get(partitionId(reader.topic, reader.partition));
    return describeUnread(facts, reader, Math.max(fetched ?? 0, committed ?? 0));
  });
  const unassigned = groups.flatMap((group) => findUnassigned(facts, group));
  const ofGroups = [...ofMembers, ...unassigned];
  // The fetches of a member that is behind would be named a second time.
  return ofGroups.length > 0 ? ofGroups : findUnreadWithoutGroup(facts);
}

/**
 * The ids of the groups with a partition that its member has not asked of the right broker since this time in Unix ms.
 */
export function findStrayGroups(consumers: Consumers, since: number): string[] {
  const { groups, activity } = consumers.facts;
  const asked = activity.fetches.flatMap(({ clientId, positions }) =>
    positions.filter(({ isServed, at }) => isServed && at >= since).map((position) => keyOf({ clientId, ...position })),
  );
  const keys = new Set(asked);
  const strays = (group: GroupDescription): boolean =>
    group.type !== 'share' && readersIn(consumers, group).some((reader) => !keys.has(keyOf(reader)));
  return groups.filter(strays).map(({ groupId }) => groupId);
}

function isActive({ consumers, activeSince }: ReadFacts, { clientId, group }: Reader): boolean {
  return group?.type === 'share' || consumers.lastFetchOf(clientId) >= activeSince;
}

function readersIn(consumers: Consumers, group: GroupDescription): Required<Reader>[] {
  const clients = new Map(consumers.presentIn(group).map((member) => [member.memberId, clientOf(member).id]));
  return [...readPartitionsOf(group)].flatMap(({ topic, partition, memberId }) => {
    const clientId = clients.get(memberId);
    return clientId === undefined ? [] : { topic, partition, clientId, group };
  });
}

/** One for each connection, by `keyOf`. */
function fetchedOffsets({ facts }: Consumers): Map<string, number[]> {
  const offsets = new Map<string, number[]>();
  for (const { clientId, positions } of facts.activity.fetches) {
    for (const { topic, partition, offset } of positions) {
      const key = keyOf({ clientId, topic, partition });
      offsets.set(key, [...(offsets.get(key) ?? []), offset]);
    }
  }
  return offsets;
}

function findUnassigned({ ranges }: ReadFacts, group: GroupDescription): string[] {
  const assigned = new Set(Array.from(readPartitionsOf(group), (each) => partitionId(each.topic, each.partition)));
  const all = [...subscriptionOf(group)].flatMap((topic) => ranges.get(topic) ?? []);
  return all.flatMap((range) => {
    if (range === null || range.start >= range.end || assigned.has(partitionId(range.topic, range.partition)))
      return [];
    return `group ${group.groupId} has not assigned partition ${range.partition} of topic ${range.topic}, which has messages`;
  });
}

function findUnreadWithoutGroup(facts: ReadFacts): string[] {
  const { activity, unixMs } = facts.consumers.facts;
  const connected = activity.memberships.filter(({ state }) => state !== 'disconnected');
  const ofMembers = new Set(connected.map(({ clientId }) => clientId));
  const readers = activity.fetches.flatMap(({ clientId, positions }) => {
    const readingMs = ofMembers.has(clientId) ? NAMESAKE_READING_MS : READING_MS;
    return positions.filter(({ at }) => unixMs - at < readingMs).map((position) => ({ clientId, ...position }));
  });
  // A position at a former leader counts only until the consumer has found the new one.
  const atLeaders = new Set(readers.filter(({ isServed }) => isServed).map(keyOf));
  return readers
    .filter((reader) => reader.isServed || !atLeaders.has(keyOf(reader)))
    .flatMap((reader) => describeUnread(facts, reader, reader.offset));
}

function describeUnread({ ranges }: ReadFacts, { clientId, group, topic, partition }: Reader, taken: number): string[] {
  const range = ranges.get(topic)?.[partition];
  const who = group === undefined ? `client ${clientId}` : `client ${clientId} of group ${group.groupId}`;
  const where = `partition ${partition} of topic ${topic}`;
  if (range === undefined) return [];
  if (range === null) return [`${who} reads ${where}, which has no leader that responds`];
  const from = Math.max(taken, range.start);
  return from >= range.end ? [] : [`${who} has not taken ${where} from offset ${from} to ${range.end - 1}`];
}

function keyOf({ clientId, topic, partition }: Reader): string {
  return `${partitionId(topic, partition)} ${clientId}`;
}
