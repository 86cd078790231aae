/**
 * Finds the connected consumers that have not fetched all messages. A fetch at the end of a partition proves that a
 * consumer has, and so does a commit. Pure.
 */
import type { LogRange } from '../../../kafka/broker/control/broker-snapshot.ts';
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import { readPartitionsOf } from '../../../metadata/groups/readers.ts';
import { partitionId } from '../../../metadata/model.ts';
import type { Consumers } from './consumers.ts';
import { groupsReading, Readers, topicsOf, type Fetcher, type Reader } from './readers.ts';
import type { KnownMetadata } from './known-metadata.ts';
import { ABSENCE_MS, NAMESAKE_MS } from '../../../kafka/broker/wait-durations.ts';
import type { BusyReason } from './busy-reason.ts';

export interface ReadFacts {
  readonly consumers: Consumers;
  /** By topic and partition, for all topics that may have unread messages. Null: no leader responds. */
  readonly ranges: ReadonlyMap<string, ReadonlyMap<number, LogRange | null>>;
  readonly known: KnownMetadata;
  /** Members that have not fetched since this time in Unix ms are not waited for. */
  readonly activeSince: number;
}

interface NamedReader extends Reader {
  /** Absent: the consumer is in no group. */
  readonly group?: GroupDescription;
}

export function topicsRead(consumers: Consumers): Set<string> {
  const { groups, activity } = consumers.facts;
  return new Set([
    ...groups.flatMap((group) => [...topicsOf(group)]),
    ...activity.connections.flatMap(({ lastFetch }) => lastFetch?.positions.map(({ topic }) => topic) ?? []),
  ]);
}

/** Returns a description of each consumer that is behind. */
export function findUnread(facts: ReadFacts): BusyReason[] {
  const { consumers } = facts;
  const mayBeUnread = [...facts.ranges].flatMap(([topic, ranges]) =>
    ranges.values().some((range) => range === null || range.start < range.written) ? topic : [],
  );
  const groups = groupsReading(consumers, mayBeUnread).filter((group) => consumers.presentIn(group).length > 0);
  const readers = new Readers(consumers, groups);
  const syncs = consumers.facts.activity.connections.flatMap(({ lastSync }) => lastSync ?? []);
  const assignedAt = new Map(syncs.map(({ memberId, at }) => [memberId, at]));
  const ofMembers = readers.members.flatMap((reader) => {
    const since = assignedAt.get(reader.memberId) ?? 0;
    if (since < facts.activeSince && !isActive(facts, reader)) return [];
    // With a new assignment, a member may return to its committed offset.
    const fetched = readers.provenFor(reader, ({ offset, askedAt }) => (askedAt >= since ? offset : -1));
    const committed = facts.known.groups
      .get(reader.group.groupId)
      ?.offsets.get(partitionId(reader.topic, reader.partition));
    return describeUnread(facts, reader, Math.max(fetched, committed?.offset ?? 0));
  });
  const unassigned = groups.flatMap((group) => findUnassigned(facts, group));
  const ofGroups = [...ofMembers, ...unassigned];
  // Prefer the groups' descriptions: the fetches of a member that is behind would otherwise be listed twice.
  return ofGroups.length > 0 ? ofGroups : findUnreadWithoutGroup(facts, readers);
}

/**
 * The ids of the groups with a partition that its member has not fetched from the right broker since this time in Unix
 * ms.
 */
export function findStrayGroups(consumers: Consumers, since: number, counts: (topic: string) => boolean): string[] {
  const readers = new Readers(consumers);
  const strays = readers.members.filter(
    (member) =>
      member.group.type !== 'share' &&
      counts(member.topic) &&
      readers.provenFor(member, ({ isServed, at }) => (isServed ? at : -1)) < since,
  );
  return [...new Set(strays.map(({ group }) => group.groupId))];
}

function isActive({ consumers, activeSince }: ReadFacts, { clientId, group }: NamedReader): boolean {
  return group?.type === 'share' || consumers.lastFetchOf(clientId) >= activeSince;
}

function findUnassigned({ ranges }: ReadFacts, group: GroupDescription): string[] {
  const assigned = new Set(Array.from(readPartitionsOf(group), (each) => partitionId(each.topic, each.partition)));
  return [...topicsOf(group)].flatMap((topic) =>
    [...(ranges.get(topic) ?? [])].flatMap(([partition, range]) => {
      if (range === null || range.start >= range.written || assigned.has(partitionId(topic, partition))) return [];
      return `group ${group.groupId} has not assigned partition ${partition} of topic ${topic}, which has messages`;
    }),
  );
}

function findUnreadWithoutGroup(facts: ReadFacts, readers: Readers): BusyReason[] {
  const { activity, groups, unixMs } = facts.consumers.facts;
  const shared = new Set(groups.filter(({ type }) => type === 'share').map(({ groupId }) => groupId));
  const memberships = activity.connections.flatMap((each) => each.memberships);
  const byClient = Map.groupBy(
    memberships.filter(({ groupId }) => !shared.has(groupId)),
    ({ clientId }) => clientId,
  );
  const mayHaveGivenUp = (fetcher: Fetcher): boolean => {
    const owners = new Set(readers.membersLike(fetcher).map(({ memberId }) => memberId));
    return byClient.get(fetcher.clientId)?.some(({ memberId }) => !owners.has(memberId)) ?? false;
  };
  const isReading = (fetcher: Fetcher): boolean =>
    unixMs - fetcher.at < NAMESAKE_MS || (unixMs - fetcher.at < ABSENCE_MS && !mayHaveGivenUp(fetcher));
  // A position at a former leader counts only until the consumer has found the new one.
  const hasMovedOn = (fetcher: Fetcher): boolean =>
    !fetcher.isServed && readers.fetchersLike(fetcher).some((other) => other.isServed && isReading(other));
  return readers.fetchers
    .filter((fetcher) => isReading(fetcher) && !hasMovedOn(fetcher))
    .flatMap((fetcher) => describeUnread(facts, fetcher, fetcher.offset));
}

function describeUnread(
  { ranges }: ReadFacts,
  { clientId, group, topic, partition }: NamedReader,
  taken: number,
): BusyReason[] {
  const range = ranges.get(topic)?.get(partition);
  const who = group === undefined ? `client ${clientId}` : `client ${clientId} of group ${group.groupId}`;
  const where = `partition ${partition} of topic ${topic}`;
  if (range === undefined) return [];
  if (range === null) return [`${who} reads ${where}, which has no leader that responds`];
  const from = Math.max(taken, range.start);
  if (from >= range.written) return [];
  const description = `${who} has not fetched ${where} from offset ${from} to ${range.written - 1}`;
  return [{ description, unread: partitionId(topic, partition) }];
}
