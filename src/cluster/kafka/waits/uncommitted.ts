/** The messages that members have received, and that their groups have not committed. Pure. */
import { partitionId } from '../../../metadata/model.ts';
import type { Consumers } from './consumers.ts';
import { groupsReading, Readers, type MemberReader } from './readers.ts';
import type { KnownMetadata } from './known-metadata.ts';

export interface Uncommitted extends MemberReader {
  readonly from: number;
  /** The offset after the last message. */
  readonly to: number;
  /** When the partition last had a delivery, or its group a commit. */
  readonly movedAt: number;
}

export function findUncommitted(consumers: Consumers, { groups }: KnownMetadata): Uncommitted[] {
  const records = consumers.facts.activity.connections.flatMap(({ partitions }) => partitions);
  const delivered = new Set(records.filter((each) => each.delivered.length > 0).map(({ topic }) => topic));
  const readers = new Readers(consumers, groupsReading(consumers, [...delivered]));
  const commits = records.flatMap((each) => each.commits);
  const committedAt = new Map<string, number>();
  for (const { groupId, firstAt } of commits)
    committedAt.set(groupId, Math.max(firstAt, committedAt.get(groupId) ?? 0));
  return readers.members.flatMap((member) => {
    const committed = groups.get(member.group.groupId)?.offsets.get(partitionId(member.topic, member.partition));
    const from = committed?.offset ?? readers.provenFor(member, ({ delivery }) => delivery?.from ?? -1);
    const to = readers.provenFor(member, ({ delivery }) => delivery?.to ?? -1);
    const deliveredAt = readers.provenFor(member, ({ delivery }) => delivery?.lastAt ?? -1);
    return to > Math.max(from, 0)
      ? { ...member, from, to, movedAt: Math.max(deliveredAt, committedAt.get(member.group.groupId) ?? 0) }
      : [];
  });
}

export function describeUncommitted({ clientId, group, topic, partition, from, to }: Uncommitted): string {
  const offsets = to - from === 1 ? `offset ${from}` : `offsets ${from} to ${to - 1}`;
  return `client ${clientId} of group ${group.groupId} has received ${offsets} of partition ${partition} of topic ${topic}, and has not committed that`;
}
