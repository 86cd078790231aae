/**
 * The option `waitForCommits`: finds the groups that have not committed to the end of their topics.
 *
 * The result needs no timing. The offsets are read before the log ends, and logs only grow. If no group is behind,
 * every message was therefore committed when the offsets were read, and no handler was left that could write to the
 * next service of a chain.
 */
import type { LogTail } from '../../../kafka/broker/control/log-tails.ts';
import { partitionId } from '../../../metadata/model.ts';
import { printableJson } from '../../../base/text/printable.ts';
import { fits } from '../../../base/text/wildcards.ts';
import { counted } from '../../../base/text/words.ts';
import { isClearable, type ClusterParts, type ClusterSnapshot } from './cluster-snapshot.ts';
import type { KnownGroup, KnownMetadata, KnownPartition } from './known-metadata.ts';
import { Readers, topicsOf, type MemberReader } from './readers.ts';
import { describeUncommitted, findUncommitted } from './uncommitted.ts';
import { findUnnoticedTopics } from './unnoticed-topics.ts';
import type { BusyReason } from './busy-reason.ts';

const MAX_LISTED = 10;

/** A partition in which a group's offset is before the log end offset. */
interface Lag extends KnownPartition {
  readonly group: KnownGroup;
  /** Where the group goes on reading. */
  readonly offset: number;
  /** Null if the partition has no leader that responds. */
  readonly end: number | null;
}

/**
 * Returns a description of each group that is not done. `waitsForAbsent`: a group that is named without `*` counts even
 * if it is not connected, and a topic counts even if its consumer has not noticed it.
 */
export async function findUncommittedGroups(
  cluster: ClusterParts,
  snapshot: ClusterSnapshot,
  waitsForAbsent: boolean,
): Promise<BusyReason[]> {
  const { waitForCommits: patterns = [] } = cluster;
  const { known, consumers } = snapshot;
  const isWanted = (groupId: string): boolean => patterns.some((pattern) => fits(pattern, groupId));
  // A member that has lost its partitions may still be handling a message that another one has committed.
  const unsettled = new Map([...consumers.findUnsettled()].filter(([groupId]) => isWanted(groupId)));
  const connected = new Set([...listConnected(cluster, snapshot).filter(isWanted), ...unsettled.keys()]);
  const absent = waitsForAbsent ? patterns.filter((name) => !name.includes('*') && !connected.has(name)) : [];
  const unused = absent.filter((groupId) => (known.groups.get(groupId)?.topics.size ?? 0) === 0);
  const groups = [...new Set([...connected, ...absent])].flatMap((groupId) => known.groups.get(groupId) ?? []);
  const lags = await withMessages(
    cluster,
    snapshot,
    groups.flatMap((group) => findLags(cluster, snapshot, group)),
  );
  // A handler may still be at work on a message that the log has lost since.
  const received = (lags.length > 0 ? [] : findUncommitted(consumers, known)).filter(
    ({ group, topic }) => isWanted(group.groupId) && isClearable(cluster, topic),
  );
  return [
    ...unused.map((groupId) => `group ${groupId} has not connected (${describeGroups([...known.groups.keys()])})`),
    ...Array.from(Map.groupBy(lags, ({ group }) => group).values(), (own) =>
      describeLags(own, connected.has(own[0].group.group.groupId)),
    ),
    ...received.map(describeUncommitted),
    ...unsettled.values(),
    ...(waitsForAbsent
      ? findUnnoticedTopics(consumers, isWanted, (topic) => hasMessages(cluster, snapshot, topic))
      : []),
  ];
}

function hasMessages(cluster: ClusterParts, { known, rangeOf }: ClusterSnapshot, topic: string): boolean {
  const ranges = known.topics.get(topic)?.partitions.map(rangeOf) ?? [];
  return isClearable(cluster, topic) && ranges.some((range) => range !== null && range.start < range.written);
}

/** A wait for an entry that matches no group ends at once. `*` alone cannot be misspelt. */
export function warnOfUnmatchedGroups(cluster: ClusterParts, snapshot: ClusterSnapshot): void {
  const { waitForCommits = [], state, warn } = cluster;
  for (const pattern of waitForCommits) {
    if (pattern === '*' || state.checkedPatterns.has(pattern)) continue;
    state.checkedPatterns.add(pattern);
    const groupIds = [...new Set([...snapshot.known.groups.keys(), ...listConnected(cluster, snapshot)])];
    if (groupIds.some((groupId) => fits(pattern, groupId))) continue;
    warn?.(
      `No group matches ${printableJson(pattern)} in waitForCommits (${describeGroups(groupIds)}). ` +
        'Conclave did not wait for it, so output can be missing or reach the next test. ' +
        'If its service starts later, call waitForConsumers() then. Otherwise check the spelling.',
    );
  }
}

function describeGroups(groupIds: readonly string[]): string {
  if (groupIds.length === 0) return 'no group exists';
  const more = groupIds.length > MAX_LISTED ? ` and ${groupIds.length - MAX_LISTED} more` : '';
  return `existing groups: ${groupIds.toSorted().slice(0, MAX_LISTED).map(printableJson).join(', ')}${more}`;
}

function listConnected({ brokers }: ClusterParts, { consumers }: ClusterSnapshot): string[] {
  const uses = brokers.clientUses();
  // An admin client also commits for a group, but it does not fetch.
  const assigned = uses.groupsWithoutMembership((clientId) => consumers.lastFetchOf(clientId) > 0);
  return [...consumers.connectedGroups(), ...uses.cutOffGroupsOfConnected(), ...assigned];
}

function findLags(cluster: ClusterParts, { known, rangeOf, touchedTopics }: ClusterSnapshot, group: KnownGroup): Lag[] {
  const subscribed = topicsOf(group.group);
  const topics = [...(subscribed.size > 0 ? subscribed : group.topics)].filter(
    (topic) => isClearable(cluster, topic) && touchedTopics?.has(topic) !== false,
  );
  const partitions = topics.flatMap((topic) => known.topics.get(topic)?.partitions ?? []);
  return partitions.flatMap((each) => {
    const range = rangeOf(each);
    const committed = group.offsets.get(partitionId(each.topic, each.partition))?.offset ?? 0;
    const offset = Math.max(committed, range?.start ?? 0);
    return offset < (range?.written ?? Infinity) ? { ...each, group, offset, end: range?.written ?? null } : [];
  });
}

/** Leaves out the lags that contain no message for their group, since not every client commits past those. */
async function withMessages(
  { brokers }: ClusterParts,
  snapshot: ClusterSnapshot,
  lags: readonly Lag[],
): Promise<Lag[]> {
  if (lags.length === 0) return [];
  const tails = await brokers.logTails(lags.map(({ key, offset }) => ({ key, offset })));
  const readers = tails.includes('aborted') ? new Readers(snapshot.consumers) : null;
  const isEmpty = (lag: Lag, tail: LogTail | null | undefined): boolean =>
    tail === 'nothing' || (tail === 'aborted' && readers !== null && skipsAborted(readers, snapshot.known, lag));
  return lags.filter((lag, index) => !isEmpty(lag, tails[index]));
}

/** With `read_uncommitted`, a consumer handles aborted messages too. A share group's broker moves past them. */
function skipsAborted(
  readers: Readers,
  known: KnownMetadata,
  { group: { group }, topic, partition, offset }: Lag,
): boolean {
  const isHere = (each: { topic: string; partition: number }): boolean =>
    each.topic === topic && each.partition === partition;
  if (group.members.length === 0) return readers.fetchers.filter(isHere).every(({ readsCommitted }) => readsCommitted);
  const member = readers.members.find((each) => each.group.groupId === group.groupId && isHere(each));
  if (member === undefined) return false;
  if (readers.provenFor(member, ({ readsCommitted }) => Number(readsCommitted)) === 1) return true;
  return areAbortedReadByOthers(readers, known, member, offset);
}

/**
 * Tells apart members with one client id and different isolation levels. Only aborted messages follow `offset`. A group
 * that has committed exactly the end of such a delivery has received it, so it accounts for one `read_uncommitted`
 * fetcher.
 */
function areAbortedReadByOthers(readers: Readers, known: KnownMetadata, member: MemberReader, offset: number): boolean {
  const fetchers = readers.fetchersLike(member);
  const members = readers.membersLike(member);
  const ends = fetchers.filter(({ readsCommitted }) => !readsCommitted).map(({ delivery }) => delivery?.to);
  const receivers = members.filter(({ group, topic, partition }) => {
    const committed = known.groups.get(group.groupId)?.offsets.get(partitionId(topic, partition))?.offset ?? 0;
    return committed > offset && ends.includes(committed);
  });
  return members.includes(member) && fetchers.length >= members.length && receivers.length >= ends.length;
}

function describeLags(lags: readonly [Lag, ...Lag[]], isConnected: boolean): BusyReason {
  const { group, topic, partition, offset, end } = lags.find((lag) => lag.end === null) ?? lags[0];
  const who = `group ${group.group.groupId}${isConnected ? '' : ', which is not connected,'}`;
  const where = `partition ${partition} of topic ${topic}`;
  if (end === null) return `${who} reads ${where}, which has no leader that responds`;
  const total = lags.reduce((sum, lag) => sum + (lag.end ?? 0) - lag.offset, 0);
  const spread = lags.length > 1 ? ` in ${counted(lags.length, 'partition')}` : '';
  const offsets = end - offset === 1 ? `offset ${offset}` : `offsets ${offset} to ${end - 1}`;
  const description = `${who} has a lag of ${total}${spread}, and has not committed ${offsets} of ${where}`;
  return { description, unread: partitionId(topic, partition) };
}
