/** `cluster.clear()`: empties the cluster around the clients that are connected. Loaded by the first call. */
import { isDeepStrictEqual } from 'node:util';
import type { MetadataBaseline } from '../../metadata/baseline.js';
import type { GroupDescription } from '../../metadata/groups/queries.js';
import { subscriptionOf } from '../../metadata/groups/readers.js';
import type { TopicInfo } from '../../metadata/model.js';
import type { ClearMetadata } from '../../metadata/operations.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import { remainingMs, type Deadline } from '../../store/waiting.js';
import { counts, findBusyAt, lookAtConsumers, repeatUntil } from '../waits/idle.js';
import { findStrayGroups } from '../waits/unread.js';
import { deleteMessages } from './clear-messages.js';
import { inParts, late, markTopics, shapeOf, within, type Clearing } from './clearing.js';
import { planPlacement } from './placement.js';
import { findCutOffGroups, findReadingGroups, RECONNECT_MS, waitForRejoin } from './rejoin.js';
import { createMemberSweep } from './vanished-members.js';

/** Members find a coordinator that has moved at their next heartbeat, and some clients pause before they join again. */
const SETTLE_MS = 15_000;
const STREAMS_TOPIC = /-(changelog|repartition)$/;

/** The nodes must run. Every step can be repeated. Returns who was still busy. */
export async function clearCluster(clearing: Clearing): Promise<string[]> {
  const { brokers } = clearing;
  const hasRestarted = await brokers.revive();
  let busy = await awaitWork(clearing);
  const former = await clearMetadata(clearing);
  const hasMoved = (await restorePlacement(clearing)) || hasRestarted;
  // A consumer that was cut off has only now received what it had missed.
  if ((await awaitMembers(clearing, former, hasMoved)) || hasMoved) busy = await awaitWork(clearing);
  await deleteMessages(clearing, busy);
  return busy;
}

function awaitWork(clearing: Clearing): Promise<string[]> {
  const { brokers, idleTimeoutMs, quietMs, deadline } = clearing;
  if (idleTimeoutMs === 0 || !brokers.clientUses().hasClients) return Promise.resolve([]);
  const idleness = { quietMs, activeSince: clearing.clock.unixMs() - idleTimeoutMs };
  return findBusyAt(clearing, idleness, within(deadline, idleTimeoutMs));
}

/** Returns the topics as they were before. */
async function clearMetadata(clearing: Clearing): Promise<TopicInfo[]> {
  const { store, brokers, registry, baseline } = clearing;
  const [consumers, registered] = await Promise.all([lookAtConsumers(clearing), store.listBrokers()]);
  // No client could reach the replicas of a broker that is only a record.
  for (const { id } of brokers.ids.length === 0 ? [] : registered)
    if (!brokers.ids.includes(id)) await store.unregisterBroker(id);
  await createMemberSweep(clearing)(consumers);
  const living = consumers.facts.groups.filter((group) => consumers.goneFrom(group).length < group.members.length);
  const uses = brokers.clientUses().all();
  const topics = await store.listTopics();
  const isUsed = usedBy(uses.topic, living);
  const staying = topics.filter(({ name }) => isUsed(name) || !counts(clearing, name));
  const data: ClearMetadata = {
    baseline: await withFormerSettings(clearing, staying),
    topics: staying.map(({ name }) => name),
    groups: [...uses.group],
    transactionalIds: [...uses.transactionalId],
    renewedTopics: await registry.topics(),
  };
  await registry.resetWith(async () => {
    await brokers.reach((await store.propose({ type: 'clear_metadata', data })).index);
  }, baseline?.schemas ?? []);
  return topics;
}

/** Kafka Streams creates its internal topics only once, and may not have written to them yet. */
function usedBy(byConnections: ReadonlySet<string>, groups: readonly GroupDescription[]): (topic: string) => boolean {
  const subscribed = new Set(groups.flatMap((group) => [...subscriptionOf(group)]));
  const isInternal = (name: string): boolean =>
    STREAMS_TOPIC.test(name) && groups.some(({ groupId }) => name.startsWith(`${groupId}-`));
  return (name) => byConnections.has(name) || subscribed.has(name) || isInternal(name);
}

/** A topic in use outside the baseline stays, but loses the settings that a test has changed. */
async function withFormerSettings(clearing: Clearing, staying: readonly TopicInfo[]): Promise<MetadataBaseline> {
  const { store, brokers, baseline } = clearing;
  const { topics = [], settings = [] } = baseline?.metadata ?? {};
  const inBaseline = new Set(topics.map(({ name }) => name));
  const others = staying.filter(({ name }) => !inBaseline.has(name) && counts(clearing, name));
  // The brokers report a change once they know it.
  if (others.length > 0) await brokers.reach((await store.query({ type: 'list_brokers' })).index);
  const altered = others.flatMap((info) => {
    const { name, numPartitions: partitions, replicationFactor } = info;
    const known = brokers.lastClear.topics.get(name);
    const config =
      brokers.formerConfigOf(topicIdOf(info)) ?? (known?.shape === shapeOf(info) ? known.config : info.config);
    return isDeepStrictEqual(config, info.config) ? [] : { name, partitions, replicationFactor, config };
  });
  return { topics: [...topics, ...altered], settings };
}

/**
 * The next test may kill any broker, so it needs the replicas and leaders of the first. Returns whether any had moved.
 */
async function restorePlacement(clearing: Clearing): Promise<boolean> {
  const { store, brokers, baseline, deadline } = clearing;
  let lacking = '';
  const isRestored = await repeatUntil(clearing, deadline, async () => {
    const plan = planPlacement(Object.values((await store.metadata()).partitions), baseline?.metadata, brokers.ids);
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

/**
 * A member that joins again during the next test would get some of its messages twice, and one that still looks for a
 * leader or a position would get them late, or never. Returns whether there was any.
 */
async function awaitMembers(
  clearing: Clearing,
  former: readonly TopicInfo[],
  haveLeadersMoved: boolean,
): Promise<boolean> {
  const { brokers, stuckGroups, deadline } = clearing;
  if (!brokers.clientUses().hasClients) return false;
  const settled = within(deadline, Math.min(SETTLE_MS, remainingMs(deadline) / 2));
  const { reshaped, shaken } = await findChanged(clearing, former);
  const isShaken = (topic: string): boolean => haveLeadersMoved || shaken.has(topic);
  let hasWaited = await awaitAssignments(clearing, reshaped, settled);
  const since = clearing.clock.unixMs();
  const sweep = createMemberSweep(clearing);
  let unsettled: string[] = [];
  await repeatUntil(clearing, settled, async () => {
    const consumers = await lookAtConsumers(clearing);
    await sweep(consumers);
    if (consumers.facts.groups.some((group) => consumers.goneFrom(group).length > 0)) return false;
    unsettled = [...consumers.findUnsettled().keys(), ...findStrayGroups(consumers, since, isShaken)];
    const isCutOff = clearing.clock.unixMs() - since < RECONNECT_MS && findCutOffGroups(clearing, consumers).length > 0;
    const isSettled = !isCutOff && unsettled.every((groupId) => stuckGroups.has(groupId));
    hasWaited ||= !isSettled;
    return isSettled;
  });
  stuckGroups.clear();
  for (const groupId of unsettled) stuckGroups.add(groupId);
  return hasWaited;
}

/** Since the last clear: the topics with another id or other partitions, and those with other leader epochs. */
async function findChanged(
  { store, brokers }: Clearing,
  former: readonly TopicInfo[],
): Promise<Record<'reshaped' | 'shaken', Set<string>>> {
  const shapes = new Map(former.map((info) => [info.name, shapeOf(info)]));
  const changed = { reshaped: new Set<string>(), shaken: new Set<string>() };
  for (const [name, mark] of markTopics(await store.metadata())) {
    const known = brokers.lastClear.topics.get(name) ?? mark;
    if (known.shape !== mark.shape || shapes.get(name) !== mark.shape) changed.reshaped.add(name);
    if (known.leaderEpochs !== mark.leaderEpochs) changed.shaken.add(name);
  }
  return changed;
}

/** A group learns of other partitions only minutes later, unless it is made to. Returns whether any had to. */
async function awaitAssignments(
  clearing: Clearing,
  reshaped: ReadonlySet<string>,
  deadline: Deadline,
): Promise<boolean> {
  if (reshaped.size === 0) return false;
  const groupIds = await findReadingGroups(clearing, (group) =>
    [...subscriptionOf(group)].some((name) => reshaped.has(name)),
  );
  await waitForRejoin(clearing, groupIds, deadline);
  return groupIds.length > 0;
}
