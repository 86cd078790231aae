/**
 * Warns of groups whose consumers have left with messages that they had received and not committed. kafkajs does that
 * when a handler keeps throwing, and restarts later. No broker can tell whether a consumer will return.
 */
import type { ConnectionRecord, Delivery } from '../../../kafka/broker/clients/activity.ts';
import { partitionId } from '../../../metadata/model.ts';
import { printableJson } from '../../../base/text/printable.ts';
import { fits } from '../../../base/text/wildcards.ts';
import { isClearable, type ClusterParts, type ClusterSnapshot } from './cluster-snapshot.ts';
import type { KnownGroup } from './known-metadata.ts';

/** Without `waitForCommits`, only groups with offsets count, since many tests read without ever committing. */
export async function warnOfDepartedGroups(
  cluster: ClusterParts,
  { known, consumers }: ClusterSnapshot,
): Promise<void> {
  const { waitForCommits, state, brokers, warn } = cluster;
  const isWanted = ({ group: { groupId }, offsets }: KnownGroup): boolean =>
    waitForCommits?.some((pattern) => fits(pattern, groupId)) ?? offsets.size > 0;
  const departed = [...known.groups.values()].filter(
    (each) =>
      !state.departedGroups.has(each.group.groupId) && isWanted(each) && consumers.presentIn(each.group).length === 0,
  );
  if (departed.length === 0) return;
  const { connections } = await brokers.activity(true);
  for (const each of departed) {
    const unhandled = findUnhandled(each, connections).find(({ topic }) => isClearable(cluster, topic));
    if (unhandled === undefined) continue;
    const { topic, partition, offset } = unhandled;
    state.departedGroups.add(each.group.groupId);
    warn?.(
      `The consumers of group ${printableJson(each.group.groupId)} have left with unhandled messages, from offset ${offset} of partition ${partition} of topic ${topic}. ` +
        'Conclave did not wait for them, so output can be missing, and a consumer that returns after a clear can skip messages. ' +
        'If it restarts after an error, call waitForConsumers() before the test ends.',
    );
  }
}

interface Unhandled {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/**
 * A fetch names no group, so this takes what the members' client ids have received before the last of them left. A
 * delivery counts only if no other group with that client id can have received it.
 */
function findUnhandled({ group, topics, offsets }: KnownGroup, connections: readonly ConnectionRecord[]): Unhandled[] {
  const leftAt = new Map<string, number>();
  for (const { clientId, lastMembership, closedAt } of connections)
    if (lastMembership?.groupId === group.groupId)
      leftAt.set(clientId, Math.max(closedAt ?? lastMembership.at, leftAt.get(clientId) ?? 0));
  const sharedUntil = findSharedClientIds(group.groupId, connections);
  const isOwn = (clientId: string, { firstAt }: Delivery): boolean =>
    firstAt <= (leftAt.get(clientId) ?? -1) && firstAt > (sharedUntil.get(clientId) ?? -1);
  return connections.flatMap(({ clientId, partitions }) =>
    partitions.flatMap(({ topic, partition, delivered }) => {
      if (topics.size > 0 && !topics.has(topic)) return [];
      const committed = offsets.get(partitionId(topic, partition))?.offset ?? 0;
      const first = delivered.find((each) => each.to > committed && isOwn(clientId, each));
      return first === undefined ? [] : { topic, partition, offset: Math.max(committed, first.from) };
    }),
  );
}

/** By client id: until when a group other than `groupId` has used it, in Unix ms. */
function findSharedClientIds(groupId: string, connections: readonly ConnectionRecord[]): Map<string, number> {
  const until = new Map<string, number>();
  for (const { clientId, closedAt, lastMembership, memberships, partitions } of connections) {
    const uses = [lastMembership ?? [], memberships, ...partitions.map(({ commits }) => commits)].flat();
    if (uses.some((each) => each.groupId !== groupId))
      until.set(clientId, Math.max(closedAt ?? Infinity, until.get(clientId) ?? 0));
  }
  return until;
}
