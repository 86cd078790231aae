/** `cluster.clear()`: empties the cluster around the clients that are connected. Loaded by the first call. */
import { partitionKey } from '../../broker/log/partition-state.js';
import { ClusterError } from '../../errors/errors.js';
import type { AdvanceOffsets, ClearMetadata } from '../../metadata/operations.js';
import type { GroupDescription } from '../../metadata/groups/queries.js';
import { subscriptionOf } from '../../metadata/groups/readers.js';
import type { ClusterMetadata, PartitionInfo } from '../../metadata/model.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import { deadlineIn, remainingMs, type Deadline } from '../../store/waiting.js';
import type { RegistryHost } from '../hosts/registry-host.js';
import type { BaselineContent } from './baseline.js';
import { findBusyAt, lookAtConsumers, repeatUntil, type WatchedCluster } from '../waits/idle.js';
import { planPlacement } from './placement.js';
import { findStrayGroups } from '../waits/unread.js';

/** Members find a coordinator that has moved at their next heartbeat, and some clients pause before they join again. */
const SETTLE_MS = 15_000;
/** This many partitions with the longest names fit into one operation. */
const PARTITIONS_PER_OPERATION = 2_000;
const STREAMS_TOPIC = /-(changelog|repartition)$/;

export interface Clearing extends WatchedCluster {
  readonly registry: Pick<RegistryHost, 'topics' | 'resetWith'>;
  readonly baseline: BaselineContent | null;
  readonly idleTimeoutMs: number;
  readonly quietMs: number;
  readonly deadline: Deadline;
  /** The groups for which an earlier call has waited in vain, and which have not settled since. */
  readonly stuckGroups: Set<string>;
}

interface End {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** The nodes must run. Every step can be repeated. Returns who was still busy. */
export async function clearCluster(clearing: Clearing): Promise<string[]> {
  const { brokers } = clearing;
  const hasRestarted = await brokers.revive();
  let busy = await awaitWork(clearing);
  await clearMetadata(clearing);
  const hasMoved = (await restorePlacement(clearing)) || hasRestarted;
  // A consumer that was cut off has only now received what it had missed.
  if ((await awaitMembers(clearing, hasMoved)) || hasMoved) busy = await awaitWork(clearing);
  await deleteMessages(clearing, await clearing.store.metadata());
  return busy;
}

function awaitWork(clearing: Clearing): Promise<string[]> {
  const { brokers, idleTimeoutMs, quietMs, deadline } = clearing;
  if (idleTimeoutMs === 0 || !brokers.clientUses().hasClients) return Promise.resolve([]);
  const idleness = { quietMs, activeSince: clearing.clock.unixMs() - idleTimeoutMs };
  return findBusyAt(clearing, idleness, within(deadline, idleTimeoutMs));
}

function within(deadline: Deadline, ms: number): Deadline {
  return deadlineIn(Math.min(ms, remainingMs(deadline)), deadline.signal, deadline.what, deadline.clock);
}

async function clearMetadata(clearing: Clearing): Promise<void> {
  const { store, brokers, registry, baseline } = clearing;
  const [consumers, registered] = await Promise.all([lookAtConsumers(clearing), store.listBrokers()]);
  // No client could reach the replicas of a broker that is only a record.
  for (const { id } of brokers.ids.length === 0 ? [] : registered)
    if (!brokers.ids.includes(id)) await store.unregisterBroker(id);
  const living: GroupDescription[] = [];
  for (const group of consumers.facts.groups) {
    const gone = consumers.goneFrom(group);
    for (const { memberId } of gone) await store.groups.leave({ groupId: group.groupId, memberId }).catch(unlessGone);
    if (gone.length < group.members.length) living.push(group);
  }
  const uses = brokers.clientUses().all();
  const data: ClearMetadata = {
    ...(baseline && { baseline: baseline.metadata }),
    topics: await findUsedTopics(clearing, uses.topic, living),
    groups: [...uses.group],
    transactionalIds: [...uses.transactionalId],
    renewedTopics: await registry.topics(),
  };
  await registry.resetWith(async () => {
    await brokers.reach((await store.propose({ type: 'clear_metadata', data })).index);
  }, baseline?.schemas ?? []);
}

function unlessGone(error: unknown): void {
  if (!(error instanceof ClusterError) || error.code !== 'UnknownMember') throw error;
}

/** Kafka Streams creates its internal topics only once, and may not have written to them yet. */
async function findUsedTopics(
  { store }: Clearing,
  byConnections: ReadonlySet<string>,
  groups: readonly GroupDescription[],
): Promise<string[]> {
  if (byConnections.size + groups.length === 0) return [];
  const subscribed = new Set(groups.flatMap((group) => [...subscriptionOf(group)]));
  const isInternal = (name: string): boolean =>
    STREAMS_TOPIC.test(name) && groups.some(({ groupId }) => name.startsWith(`${groupId}-`));
  const names = (await store.listTopics()).map(({ name }) => name);
  return names.filter((name) => byConnections.has(name) || subscribed.has(name) || isInternal(name));
}

/**
 * The next test may kill any broker, so it needs the replicas and leaders of the first. Returns whether any had moved.
 */
async function restorePlacement(clearing: Clearing): Promise<boolean> {
  const { store, brokers, baseline, deadline } = clearing;
  let lacking = '';
  const isRestored = await repeatUntil(clearing, deadline, async () => {
    const plan = planPlacement(partitionsOf(await store.metadata()), baseline?.metadata, brokers.ids);
    const [first] = plan.unfinished;
    if (first === undefined) return true;
    lacking = `partition ${first.partition} of topic ${first.topic} has not got its replicas and its leader back`;
    for (const part of inParts(plan.leaderless)) await store.electLeaders('unclean', part);
    for (const part of inParts(plan.reassignments)) await store.alterReassignments(part);
    for (const part of inParts(plan.ledByOthers)) await store.electLeaders('preferred', part);
    return false;
  });
  if (!isRestored) throw late(deadline, lacking);
  if (lacking === '') return false;
  await brokers.reach((await store.query({ type: 'list_brokers' })).index);
  return true;
}

function partitionsOf({ partitions }: ClusterMetadata): PartitionInfo[] {
  return Object.values(partitions);
}

function late({ what }: Deadline, reason: string): ClusterError {
  return new ClusterError('Timeout', `no ${what} within the time given: ${reason}; reset() deletes the topic instead`);
}

/**
 * A member that joins again during the next test would get some of its messages twice, and one that still looks for a
 * leader would get them late. Returns whether there was any.
 */
async function awaitMembers(clearing: Clearing, haveLeadersMoved: boolean): Promise<boolean> {
  const { brokers, stuckGroups, deadline } = clearing;
  if (!brokers.clientUses().hasClients) return false;
  const since = clearing.clock.unixMs();
  let hasWaited = false;
  let unsettled: string[] = [];
  await repeatUntil(clearing, within(deadline, Math.min(SETTLE_MS, remainingMs(deadline) / 2)), async () => {
    const consumers = await lookAtConsumers(clearing);
    unsettled = [...consumers.findUnsettled().keys(), ...(haveLeadersMoved ? findStrayGroups(consumers, since) : [])];
    const isSettled = unsettled.every((groupId) => stuckGroups.has(groupId));
    hasWaited ||= !isSettled;
    return isSettled;
  });
  stuckGroups.clear();
  for (const groupId of unsettled) stuckGroups.add(groupId);
  return hasWaited;
}

async function deleteMessages(clearing: Clearing, metadata: ClusterMetadata): Promise<void> {
  const { store, brokers } = clearing;
  const [ends, groups] = await Promise.all([readEnds(clearing, metadata), store.groups.list()]);
  const keyed = ends.flatMap(({ topic, partition, offset }) => {
    const info = metadata.topics[topic];
    return info === undefined || offset === 0 ? [] : [[partitionKey(topicIdOf(info), partition), offset] as const];
  });
  await Promise.all([
    brokers.clear({ ends: new Map(keyed), groups: new Set(groups.map(({ groupId }) => groupId)) }),
    ...groups.map(({ groupId }) => advanceOffsets(clearing, groupId, ends)),
  ]);
}

/** Resolves once the messages that the leaders have now are committed, since no others may be deleted. */
async function readEnds(clearing: Clearing, metadata: ClusterMetadata): Promise<End[]> {
  const { brokers, registry, deadline } = clearing;
  const renewed = await registry.topics();
  let open = partitionsOf(metadata)
    .filter(({ topic, leader }) => brokers.ids.includes(leader) && !renewed.includes(topic))
    .map(({ topic, partition }) => ({ topic, partition, offset: Infinity }));
  const ends: End[] = [];
  await repeatUntil(clearing, deadline, async () => {
    const ranges = await brokers.ranges(open);
    const existing = ranges.includes(null) ? (await clearing.store.metadata()).topics : metadata.topics;
    open = open.flatMap((known, index) => {
      const range = ranges[index] ?? null;
      if (range === null) return Object.hasOwn(existing, known.topic) ? known : [];
      const end = { ...known, offset: Math.min(known.offset, range.written) };
      if (range.committed < end.offset) return end;
      ends.push(end);
      return [];
    });
    return open.length === 0;
  });
  const [first] = open;
  if (first === undefined) return ends;
  throw late(
    deadline,
    `the leader of partition ${first.partition} of topic ${first.topic} does not commit its messages`,
  );
}

/**
 * A consumer without a committed offset would begin at the end after a rebalance, and miss messages of the next test.
 */
async function advanceOffsets({ store }: Clearing, groupId: string, ends: readonly End[]): Promise<void> {
  const [group, committed] = await Promise.all([store.groups.describe(groupId), store.groups.fetchOffsets(groupId)]);
  const topics = new Set([...(group ? subscriptionOf(group) : []), ...committed.map(({ topic }) => topic)]);
  for (const offsets of inParts(ends.filter(({ topic }) => topics.has(topic))))
    await store.propose({ type: 'advance_offsets', data: { groupId, offsets } satisfies AdvanceOffsets });
}

function* inParts<Item>(items: readonly Item[]): Generator<Item[], void, void> {
  for (let from = 0; from < items.length; from += PARTITIONS_PER_OPERATION)
    yield items.slice(from, from + PARTITIONS_PER_OPERATION);
}
