/** `cluster.clear()`: empties the cluster around the clients that are connected. Loaded by the first call. */
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import { remainingMs, type Deadline } from '../../../consensus/client/waiting.ts';
import { warnOfUnmatchedGroups } from '../waits/committed.ts';
import { warnOfDepartedGroups } from '../waits/departed-groups.ts';
import { findBusyAt, isOpen } from '../waits/idle.ts';
import type { KnownMetadata, KnownTopic } from '../waits/known-metadata.ts';
import { getConsumers, repeatUntil, watch } from '../waits/cluster-snapshot.ts';
import { topicsOf } from '../waits/readers.ts';
import { findStrayGroups } from '../waits/unread.ts';
import { deleteMessages } from './clear-messages.ts';
import { clearMetadata } from './clear-metadata.ts';
import { inParts, isAsLeft, isTouched, late, shapeOf, within, type Clearing, type ClearRequest } from './clearing.ts';
import { planPlacement } from './placement.ts';
import { findCutOffGroups, findReadingGroups, waitForRejoin } from './rejoin.ts';
import { createMemberSweep } from './vanished-members.ts';
import { printableJson } from '../../../base/text/printable.ts';
import { ABSENCE_MS, REJOIN_MS, SILENCE_MS } from '../../../kafka/broker/wait-durations.ts';

/**
 * The nodes must be running. Every step can be repeated, and the steps share one cluster snapshot until one of them
 * changes something. Returns the work that was still in flight.
 */
export async function clearCluster(request: ClearRequest): Promise<string[]> {
  const clearing = watch(request);
  const { brokers } = clearing;
  const hasRestarted = await brokers.revive(async (prepared) => (await clearing.snapshots.get(prepared)).known.brokers);
  if (hasRestarted) clearing.snapshots.invalidate();
  const activeSince = clearing.clock.unixMs() - clearing.idleTimeoutMs;
  const wasCutOff = brokers.clientUses().cutOffGroups().length > 0;
  await awaitReconnects(clearing);
  let busy = await awaitWork(clearing, activeSince);
  const snapshot = await clearing.snapshots.get();
  const { known: former } = snapshot;
  // Without any group, the service's consumers may still be starting.
  if (former.groups.size > 0) warnOfUnmatchedGroups(clearing, snapshot);
  if (clearing.waitForCommits !== undefined) await warnOfDepartedGroups(clearing, snapshot);
  const restored = await clearMetadata(clearing);
  const hasMoved = (await restorePlacement(clearing)) || hasRestarted;
  // A consumer that was cut off has only now received what it had missed.
  if ((await awaitMembers(clearing, former, hasMoved)) || hasMoved || wasCutOff) {
    clearing.snapshots.invalidate();
    const earlier = busy;
    busy = await awaitWork(clearing, activeSince);
    if (busy.length === 0 && earlier.length > 0)
      clearing.warn?.(
        `clear() reached its limit of ${clearing.idleTimeoutMs} ms for work in flight, which ended only after it had restored the cluster: ${earlier.join('; ')}.`,
      );
  }
  const mayGetMarker = hasRemovedOpenTransaction(former, (await clearing.snapshots.get()).known);
  await deleteMessages(clearing, restored);
  // Until its messages are deleted, a new leader may abort such a transaction, and write the marker behind them.
  if (mayGetMarker) {
    clearing.snapshots.invalidate();
    await deleteMessages(clearing, restored);
  }
  return busy;
}

function hasRemovedOpenTransaction(former: KnownMetadata, known: KnownMetadata): boolean {
  const kept = new Set(known.transactions.map(({ transactionalId }) => transactionalId));
  return former.transactions.some((each) => isOpen(each) && !kept.has(each.transactionalId));
}

/** Only afterwards is it known whether such a member's group and topics are still in use. */
async function awaitReconnects(clearing: Clearing): Promise<void> {
  const { brokers, clock, deadline } = clearing;
  const isDecided = async (): Promise<boolean> => !(await clearing.snapshots.get()).consumers.hasReconnectingMember();
  const limitMs = Math.min(SILENCE_MS, remainingMs(deadline) / 2);
  const isInTime = await repeatUntil(clearing, within(deadline, limitMs), isDecided);
  brokers.clientUses().stopExpecting(({ at }) => !isInTime || clock.unixMs() - at >= SILENCE_MS);
}

function awaitWork(clearing: Clearing, activeSince: number): Promise<string[]> {
  const { brokers, idleTimeoutMs, quietMs, deadline } = clearing;
  if (idleTimeoutMs === 0 || !brokers.clientUses().hasClients) return Promise.resolve([]);
  const idleness = { quietMs, activeSince, notBeforeMs: -Infinity, waitsForAbsent: false };
  return findBusyAt(clearing, idleness, within(deadline, idleTimeoutMs));
}

/**
 * Restores the original replicas and leaders, since the next test may kill any broker. Returns whether any had moved.
 */
async function restorePlacement(clearing: Clearing): Promise<boolean> {
  const { store, brokers, baseline, deadline } = clearing;
  let lacking = '';
  const isRestored = await repeatUntil(clearing, deadline, async () => {
    const { known } = await clearing.snapshots.get();
    if (isAsLeft(clearing, known)) return true;
    const touched = [...known.topics.values()].filter((topic) => isTouched(clearing, known, topic));
    const plan = planPlacement(
      touched.flatMap(({ partitions }) => partitions),
      baseline?.metadata,
      brokers.ids,
    );
    const [first] = plan.unfinished;
    if (first === undefined) return true;
    lacking = `the replicas and leader of partition ${first.partition} of topic "${first.topic}" have not been restored`;
    for (const part of inParts(plan.leaderless)) await store.electLeaders('unclean', part);
    for (const part of inParts(plan.reassignments)) await store.alterReassignments(part);
    for (const part of inParts(plan.ledByOthers)) await store.electLeaders('preferred', part);
    return false;
  });
  if (!isRestored) throw late(deadline, lacking);
  if (lacking === '') return false;
  await brokers.waitForIndex((await clearing.snapshots.get()).known.changedAt);
  return true;
}

/**
 * Waits for group members to settle. One that rejoins during the next test would get some messages twice, and one that
 * is still looking for a leader or a position would get them late, or never. Returns whether any had to be waited for.
 */
async function awaitMembers(clearing: Clearing, former: KnownMetadata, haveLeadersMoved: boolean): Promise<boolean> {
  const { brokers, deadline } = clearing;
  const { stuckGroups } = clearing.state;
  if (!brokers.clientUses().hasClients) return false;
  const settled = within(deadline, Math.min(REJOIN_MS, remainingMs(deadline) / 2));
  const { reshaped, shaken } = await findChanged(clearing, former);
  const hasAnyLeaderEpochChanged = haveLeadersMoved || shaken.size > 0;
  const hasLeaderEpochChanged = (topic: string): boolean => haveLeadersMoved || shaken.has(topic);
  let hasWaited = await awaitAssignments(clearing, reshaped, settled);
  const hasTimeLeft = !hasWaited || remainingMs(settled) > 0;
  const since = clearing.clock.unixMs();
  const sweep = createMemberSweep(clearing);
  let unsettled: string[] = [];
  let doubtful: readonly GroupDescription[] = [];
  const isInTime = await repeatUntil(clearing, settled, async () => {
    const consumers = hasAnyLeaderEpochChanged
      ? await getConsumers(clearing)
      : (await clearing.snapshots.get()).consumers;
    await sweep(consumers);
    ({ doubtful } = consumers);
    if (consumers.doubtful.some((group) => consumers.goneFrom(group).length > 0)) return false;
    unsettled = [
      ...consumers.findUnsettled().keys(),
      ...(hasAnyLeaderEpochChanged ? findStrayGroups(consumers, since, hasLeaderEpochChanged) : []),
    ];
    const isCutOff = clearing.clock.unixMs() - since < ABSENCE_MS && findCutOffGroups(clearing, consumers).length > 0;
    const isSettled = !isCutOff && unsettled.every((groupId) => stuckGroups.has(groupId));
    if (!isSettled) clearing.onBusy?.(['group members are rejoining']);
    hasWaited ||= !isSettled;
    return isSettled;
  });
  if (!isInTime && hasTimeLeft)
    warnOfLateGroups(clearing, settled, unsettled.length > 0 ? unsettled : doubtful.map(({ groupId }) => groupId));
  stuckGroups.clear();
  for (const groupId of unsettled) stuckGroups.add(groupId);
  return hasWaited;
}

function warnOfLateGroups({ warn }: Clearing, { limit }: Deadline, groupIds: readonly string[]): void {
  const groups =
    groupIds.length === 0
      ? 'consumers'
      : `the consumers of ${[...new Set(groupIds)].map((id) => `group ${printableJson(id)}`).join(', ')}`;
  warn?.(
    `clear() gave up after waiting ${limit} for ${groups} to rejoin and fetch their partitions. They can miss or repeat messages of the next test. Call waitForConsumers() there, or restart them.`,
  );
}

/** The topics whose id or partitions changed since the last clear, and those whose leader epochs changed. */
async function findChanged(
  clearing: Clearing,
  former: KnownMetadata,
): Promise<Record<'reshaped' | 'shaken', Set<string>>> {
  const epochsOf = ({ partitions }: KnownTopic): string => partitions.map(({ leaderEpoch }) => leaderEpoch).join();
  const changed = { reshaped: new Set<string>(), shaken: new Set<string>() };
  const { topics } = (await clearing.snapshots.get()).known;
  if (topics === former.topics && topics === clearing.state.lastClear.known.topics) return changed;
  for (const [name, topic] of topics) {
    const before = former.topics.get(name);
    const last = clearing.state.lastClear.known.topics.get(name) ?? topic;
    if (last === topic && before === topic) continue;
    const isRepartitioned = [last, before].some(
      (each) => each === undefined || shapeOf(each.info) !== shapeOf(topic.info),
    );
    if (isRepartitioned) changed.reshaped.add(name);
    if (epochsOf(last) !== epochsOf(topic)) changed.shaken.add(name);
  }
  return changed;
}

/**
 * Makes groups pick up changed partitions, which they would otherwise notice only minutes later. Returns whether any
 * group had to.
 */
async function awaitAssignments(
  clearing: Clearing,
  repartitioned: ReadonlySet<string>,
  deadline: Deadline,
): Promise<boolean> {
  if (repartitioned.size === 0) return false;
  const isAffected = (group: GroupDescription): boolean => !topicsOf(group).isDisjointFrom(repartitioned);
  // A consumer keeps its position in a replaced topic until its handler returns.
  const reading = await findReadingGroups(clearing, deadline, isAffected, clearing.waitForCommits);
  const lateGroup = await waitForRejoin(clearing, reading, deadline);
  if (lateGroup !== null) warnOfLateGroups(clearing, deadline, [lateGroup]);
  clearing.snapshots.invalidate();
  return reading.length > 0;
}
