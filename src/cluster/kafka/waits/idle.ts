/** `cluster.waitForIdle()`: polls consumers, groups and transactions until all are quiet. Loaded by the first call. */
import { ClusterError } from '../../../base/errors/errors.ts';
import type { LogRange } from '../../../kafka/broker/control/broker-snapshot.ts';
import type { DescribedTransaction } from '../../../metadata/transactions/queries.ts';
import { isEnding } from '../../../metadata/transactions/transaction.ts';
import { remainingMs, timeoutMessage, type Deadline } from '../../../consensus/client/waiting.ts';
import type { ConsumerFacts } from './consumers.ts';
import { findUnread, topicsRead } from './unread.ts';
import {
  isClearable,
  repeatUntil,
  watch,
  type ClusterParts,
  type ClusterSnapshot,
  type WatchedCluster,
} from './cluster-snapshot.ts';
import { findUncommittedGroups, warnOfUnmatchedGroups } from './committed.ts';
import { warnOfDepartedGroups } from './departed-groups.ts';
import { blameReplication, waitForReplication } from './replication.ts';
import { describeUncommitted, findUncommitted, type Uncommitted } from './uncommitted.ts';
import { printable, printableJson } from '../../../base/text/printable.ts';
import type { LookUp } from '../../../kafka/broker/clients/activity.ts';
import {
  BACK_OFF_MS,
  LONGEST_WORK_MS,
  NOTICEABLE_MS,
  STREAMS_LINGER_MS,
} from '../../../kafka/broker/wait-durations.ts';
import { descriptionOf, type BusyReason } from './busy-reason.ts';

const MAX_NAMED = 5;
/** What Kafka Streams puts into the client id of each consumer. */
const STREAMS_MARK = '-StreamThread-';

export interface Idleness {
  readonly quietMs: number;
  /** Members that have not fetched since this time in Unix ms are not waited for. */
  readonly activeSince: number;
  /** The earliest start of the quiet period, by `clock.now()`. */
  readonly notBeforeMs: number;
  /** Whether to wait for a group that `waitForCommits` names even if it is not connected. */
  readonly waitsForAbsent: boolean;
}

/**
 * Waits until the cluster is idle. The call itself counts as activity, since the test may just have started work that
 * no broker has seen yet.
 */
export async function waitForIdle(cluster: ClusterParts, quietMs: number, deadline: Deadline): Promise<void> {
  const idleness = { quietMs, activeSince: 0, notBeforeMs: cluster.clock.now(), waitsForAbsent: true };
  const watched = watch(cluster);
  const busy = await findBusyAt(watched, idleness, deadline);
  if (busy.length > 0) throw new ClusterError('Timeout', timeoutMessage(deadline, busy));
  warnOfUnmatchedGroups(cluster, await watched.snapshots.get());
  await warnOfDepartedGroups(cluster, await watched.snapshots.get());
  const behind = await waitForReplication(watched, deadline);
  if (behind.length > 0) throw new ClusterError('Timeout', timeoutMessage(deadline, firstOf(behind)));
}

/**
 * Resolves with an empty array once the cluster is idle, or at the deadline with descriptions of what is still busy.
 */
export async function findBusyAt(cluster: WatchedCluster, idleness: Idleness, deadline: Deadline): Promise<string[]> {
  const { clock } = cluster;
  const { quietMs } = idleness;
  let { notBeforeMs } = idleness;
  const isExact = cluster.waitForCommits !== undefined;
  const needsQuiet = !isExact || quietMs > 0;
  let busy: BusyReason[] = [
    needsQuiet ? `the quiet period of ${quietMs} ms (quietMs) has not passed` : 'the offsets were not read in time',
  ];
  let quiet: { readonly endsMs: number; readonly written: number } | null = null;
  let lastBusy = null as ClusterSnapshot | null;
  // Lag matters only once it outlasts the quiet period, so a commit within that period adds no delay.
  const laggingSince = new Map<string, number>();
  const isQuiet = async (): Promise<boolean> => {
    const snapshot = await cluster.snapshots.get();
    const written = countWritten(cluster, snapshot);
    const waiting = isExact
      ? await findUncommittedGroups(cluster, snapshot, idleness.waitsForAbsent)
      : findBusy(cluster, snapshot, idleness.activeSince);
    const working = isExact ? [] : findWorking(cluster, snapshot);
    const lagging = laggingSince.size > 0 ? working : [];
    const found = [...waiting, ...findOpenTransactions(cluster, snapshot), ...lagging.map(describeUncommitted)];
    noteLag(cluster, lagging, laggingSince);
    if (found.length > 0) {
      cluster.onBusy?.(found.map(descriptionOf));
      [busy, lastBusy, quiet, notBeforeMs] = [found, snapshot, null, snapshot.beganMs];
      return false;
    }
    if (!needsQuiet) return true;
    if (quiet?.written !== written) {
      if (quiet !== null) busy = [await describeWriters(cluster, quietMs)];
      quiet = { endsMs: Math.max(notBeforeMs, lastActivityMs(cluster, snapshot)) + quietMs, written };
    }
    if (snapshot.beganMs < quiet.endsMs) return false;
    noteLag(cluster, working, laggingSince);
    if (working.length > 0) busy = working.map(describeUncommitted);
    return working.length === 0;
  };
  const unchangedForMs = (): number | undefined =>
    quiet === null ? undefined : Math.max(0, quiet.endsMs - clock.now());
  if (!(await repeatUntil(cluster, deadline, isQuiet, unchangedForMs)))
    return firstOf(lastBusy === null ? busy.map(descriptionOf) : blameReplication(cluster, lastBusy, busy));
  // Tests that wait for a timer fall into step with it, which looks like steady work. A pause shifts the next test.
  if (laggingSince.keys().some((groupId) => cluster.state.commitModes.mayHaveTimer(groupId))) {
    await cluster.sleep(Math.min(NOTICEABLE_MS, remainingMs(deadline)) / 2, deadline);
    cluster.snapshots.invalidate();
  }
  return [];
}

/** Records since when each group has delayed this wait, and warns once of a noticeable delay. */
function noteLag({ clock, state, warn }: ClusterParts, lags: readonly Uncommitted[], since: Map<string, number>): void {
  for (const { groupId } of lags.map(({ group }) => group)) {
    const sinceMs = since.getOrInsertComputed(groupId, () => clock.now());
    if (clock.now() - sinceMs <= NOTICEABLE_MS || state.slowGroups.has(groupId)) continue;
    state.slowGroups.add(groupId);
    warn?.(
      `Group ${printableJson(groupId)} has delayed a wait by over a second, since it seems to commit as it works. ` +
        'If it does, name it in waitForCommits. If it commits on a timer, the delays end after about five commits.',
    );
  }
}

function countWritten(cluster: WatchedCluster, { consumers }: ClusterSnapshot): number {
  return consumers.facts.activity.written.reduce(
    (sum, [topic, count]) => sum + (isClearable(cluster, topic) ? count : 0),
    0,
  );
}

/**
 * The time of the last activity, by `clock.now()`. Metadata changes made by the last clear do not count. The time is in
 * the future while Kafka Streams may still be buffering results.
 */
function lastActivityMs(cluster: WatchedCluster, { known, lastActivityAt, consumers }: ClusterSnapshot): number {
  const { state, clock } = cluster;
  const modifiedAt = known.lastModified > state.lastClear.endedAt ? known.lastModified : 0;
  // A time truncated to milliseconds may be up to 1 ms too early.
  const timeOf = (at: number): number => clock.now() - Math.max(0, clock.unixMs() - at - 1);
  const lingersUntil = timeOf(lastDeliveryToStreams(cluster, consumers.facts)) + STREAMS_LINGER_MS;
  return Math.max(timeOf(Math.max(lastActivityAt, modifiedAt)), lingersUntil);
}

/** In Unix ms. 0 if there was none. */
function lastDeliveryToStreams(cluster: WatchedCluster, { activity }: ConsumerFacts): number {
  return activity.connections
    .filter(({ clientId }) => clientId.includes(STREAMS_MARK))
    .flatMap(({ partitions }) => partitions.filter(({ topic }) => isClearable(cluster, topic)))
    .reduce((latest, { delivered }) => Math.max(latest, delivered.at(-1)?.lastAt ?? 0), 0);
}

/**
 * Shortens a list of descriptions for display. Clients choose their own names, so control characters must not reach a
 * terminal.
 */
function firstOf(sentences: readonly string[]): string[] {
  const first = sentences.slice(0, MAX_NAMED).map(printable);
  return sentences.length > MAX_NAMED ? [...first, `and ${sentences.length - MAX_NAMED} more`] : first;
}

function findBusy(cluster: WatchedCluster, snapshot: ClusterSnapshot, activeSince: number): BusyReason[] {
  const { known, consumers, rangeOf } = snapshot;
  const unsettled = consumers.findUnsettled();
  if (unsettled.size > 0) return [...unsettled.values()];
  const read = [...(snapshot.touchedTopics ?? topicsRead(consumers))].filter((topic) => isClearable(cluster, topic));
  const rangesOf = (topic: string): Map<number, LogRange | null> =>
    new Map(known.topics.get(topic)?.partitions.map((each) => [each.partition, rangeOf(each)]));
  const ranges = new Map(read.map((topic) => [topic, rangesOf(topic)]));
  return [
    ...findUnwritten(cluster, consumers.facts),
    ...findReconnecting(cluster, snapshot),
    ...findLookingUp(cluster, snapshot),
    ...findUnread({ consumers, ranges, known, activeSince }),
  ];
}

function findOpenTransactions(cluster: WatchedCluster, { known, consumers }: ClusterSnapshot): string[] {
  const open = known.transactions.filter((each) => isOpen(each) && isAtWork(cluster, consumers.facts, each));
  return open.map(({ transactionalId }) => `producer ${transactionalId} has an open transaction`);
}

export function isOpen(transaction: DescribedTransaction): boolean {
  return transaction.state === 'Ongoing' || isEnding(transaction);
}

/** Whether an open transaction counts as work. One that an earlier test left open counts again once it writes. */
function isAtWork(cluster: WatchedCluster, { activity }: ConsumerFacts, transaction: DescribedTransaction): boolean {
  const { transactionalId, number, partitions } = transaction;
  if (partitions.length > 0 && !partitions.some(({ topic }) => isClearable(cluster, topic))) return false;
  if (isEnding(transaction) || cluster.state.lastClear.openTransactions.get(transactionalId) !== number) return true;
  return activity.connections.some(
    (each) => each.transactionalId === transactionalId && each.partitions.some(({ written }) => written.length > 0),
  );
}

/** The lag of the groups that commit as they process messages. */
function findWorking(cluster: WatchedCluster, { consumers, known }: ClusterSnapshot): Uncommitted[] {
  const { commitModes } = cluster.state;
  const { groups, unixMs } = consumers.facts;
  if (groups.every(({ groupId }) => commitModes.leastLagOf(groupId) === Infinity)) return [];
  const lagging = findUncommitted(consumers, known).filter(
    ({ topic, group, from, to }) => isClearable(cluster, topic) && to - from >= commitModes.leastLagOf(group.groupId),
  );
  const moving = new Set(lagging.filter(({ movedAt }) => unixMs - movedAt < LONGEST_WORK_MS).map(({ group }) => group));
  return lagging.filter(({ group }) => moving.has(group));
}

function findUnwritten(cluster: WatchedCluster, { activity, unixMs }: ConsumerFacts): string[] {
  const writes = activity.connections.flatMap(({ clientId, lastWrite }) =>
    lastWrite?.topics.some((topic) => isClearable(cluster, topic)) === true ? { clientId, ...lastWrite } : [],
  );
  const doneAt = new Map<string, number>();
  for (const { clientId, outcome, at } of writes)
    if (outcome === 'done') doneAt.set(clientId, Math.max(at, doneAt.get(clientId) ?? 0));
  return writes.flatMap(({ clientId, outcome, at }) => {
    if (outcome === 'open') return `client ${clientId} is waiting for the response to a write`;
    const mayRepeat = outcome !== 'done' && unixMs - at < BACK_OFF_MS && at > (doneAt.get(clientId) ?? 0);
    return mayRepeat ? `client ${clientId} may retry a write that was refused with ${outcome}` : [];
  });
}

/**
 * Finds the brokers for which a service may still hold messages. No broker sees a write that could not connect, and
 * the producer pauses before its next attempt. Without a group there is no service, and a test awaits its own writes.
 */
function findReconnecting(cluster: WatchedCluster, { known, consumers: { facts } }: ClusterSnapshot): string[] {
  const uses = cluster.brokers.clientUses();
  const interrupted = known.brokers.filter(({ id, registeredAt }) => {
    const stoppedAt = uses.lastStopOf(id);
    return stoppedAt > -Infinity && facts.unixMs - Math.max(stoppedAt, registeredAt) < BACK_OFF_MS;
  });
  if (interrupted.length === 0 || facts.groups.length === 0) return [];
  const { output, transactionalId } = uses.all();
  const topics = [...output].filter((topic) => isClearable(cluster, topic));
  const partitions = topics.flatMap((topic) => known.topics.get(topic)?.partitions ?? []);
  const leaders = partitions.flatMap(({ topic, partition, leader, leaderEpoch, replicas }) => {
    const before = cluster.state.lastClear.known.topics.get(topic)?.partitions[partition];
    // Epochs begin at 1. After an election in this test, any replica may have been the leader.
    return leaderEpoch === (before?.leaderEpoch ?? 1) ? leader : replicas;
  });
  // Any broker may have coordinated a transaction.
  const needed = interrupted.filter(
    ({ id }) => leaders.includes(id) || (topics.length > 0 && transactionalId.size > 0),
  );
  return needed.map(({ id }) => `a producer may retry a write, since broker ${id} has just stopped or restarted`);
}

/**
 * Finds producers that are still looking up leaders. After its first write has created a topic, a producer pauses
 * before it asks again.
 */
function findLookingUp(cluster: WatchedCluster, { known, consumers: { facts } }: ClusterSnapshot): string[] {
  const latest = new Map<string, LookUp>();
  for (const { clientId, lastLookUp } of facts.activity.connections)
    if (lastLookUp !== null && lastLookUp.at > (latest.get(clientId)?.at ?? facts.unixMs - BACK_OFF_MS))
      latest.set(clientId, lastLookUp);
  return [...latest].flatMap(([clientId, { missed }]) => {
    const topic = missed.find((name) => known.topics.has(name) && isClearable(cluster, name));
    return topic === undefined ? [] : `client ${clientId} has not yet learned of the new topic ${topic}`;
  });
}

async function describeWriters(cluster: WatchedCluster, quietMs: number): Promise<string> {
  const { brokers, clock } = cluster;
  const since = clock.unixMs() - Math.max(quietMs, NOTICEABLE_MS);
  const writers = (await brokers.clients())
    .map((client) => ({ ...client, writes: client.writes.filter((topic) => isClearable(cluster, topic)) }))
    .filter(({ writes, lastRequest }) => writes.length > 0 && (lastRequest?.at ?? 0) >= since);
  const named = writers.slice(0, MAX_NAMED).map(({ clientId, writes }) => {
    return `client ${clientId ?? 'without an id'} (to ${writes.slice(0, MAX_NAMED).join(', ')})`;
  });
  return `messages are still being written${named.length === 0 ? '' : ` by ${named.join(', ')}`}`;
}
