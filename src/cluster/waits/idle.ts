/** `cluster.waitForIdle()`: polls consumers, groups and transactions until all are quiet. Loaded by the first call. */
import { ClusterError } from '../../errors/errors.js';
import type { DescribedTransaction } from '../../metadata/transactions/queries.js';
import { isEnding } from '../../metadata/transactions/transaction.js';
import type { Deadline } from '../../store/waiting.js';
import type { ConsumerFacts } from './consumers.js';
import { findUnread, topicsRead, type PartitionRange } from './unread.js';
import {
  isClearable,
  repeatUntil,
  watch,
  type ClusterParts,
  type ClusterSnapshot,
  type WatchedCluster,
} from './cluster-snapshot.js';
import { findUncommittedGroups, warnOfUnmatchedGroups } from './committed.js';
import { waitForReplication } from './replication.js';
import { describeUncommitted, findUncommitted } from './uncommitted.js';
import { printable } from '../../text/printable.js';
import { BACK_OFF_MS, type LookUp } from '../../broker/clients/activity.js';
import { timeoutMessage } from '../../store/waiting.js';

const MAX_NAMED = 5;
/** By default, messages that stay uncommitted for this long count as skipped, as some programs do after a failure. */
const LONGEST_WORK_MS = 10_000;
/** What Kafka Streams puts into the client id of each consumer, and the default `linger.ms` of its producers. */
const STREAMS = { mark: '-StreamThread-', lingerMs: 100 };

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
  let busy = [
    needsQuiet ? `the quiet period of ${quietMs} ms (quietMs) has not passed` : 'the offsets were not read in time',
  ];
  let quiet: { readonly endsMs: number; readonly written: number } | null = null;
  // Lag matters only once it outlasts the quiet period, so a commit within that period adds no delay.
  let hasLagOutlasted = false;
  const isQuiet = async (): Promise<boolean> => {
    const snapshot = await cluster.snapshots.get();
    const written = countWritten(cluster, snapshot);
    const { waiting, working } = isExact
      ? await findBusyByCommits(cluster, snapshot, idleness.waitsForAbsent)
      : findBusy(cluster, snapshot, idleness.activeSince);
    const found = hasLagOutlasted ? [...waiting, ...working] : waiting;
    if (found.length > 0) {
      [busy, quiet, notBeforeMs] = [found, null, snapshot.beganMs];
      return false;
    }
    if (!needsQuiet) return true;
    if (quiet?.written !== written) {
      if (quiet !== null) busy = [await describeWriters(cluster, quietMs)];
      quiet = { endsMs: Math.max(notBeforeMs, lastActivityMs(cluster, snapshot)) + quietMs, written };
    }
    if (snapshot.beganMs < quiet.endsMs) return false;
    hasLagOutlasted ||= working.length > 0;
    if (working.length > 0) busy = working;
    return working.length === 0;
  };
  const unchangedForMs = (): number | undefined =>
    quiet === null ? undefined : Math.max(0, quiet.endsMs - clock.now());
  const isIdle = await repeatUntil(cluster, deadline, isQuiet, unchangedForMs);
  if (isIdle) return [];
  return firstOf(busy);
}

export function countWritten(cluster: WatchedCluster, { consumers }: ClusterSnapshot): number {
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
  const lingersUntil = timeOf(lastDeliveryToStreams(cluster, consumers.facts)) + STREAMS.lingerMs;
  return Math.max(timeOf(Math.max(lastActivityAt, modifiedAt)), lingersUntil);
}

/** In Unix ms. 0 if there was none. */
function lastDeliveryToStreams(cluster: WatchedCluster, { activity }: ConsumerFacts): number {
  return activity.connections
    .filter(({ clientId }) => clientId.includes(STREAMS.mark))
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

/** Descriptions of what keeps the cluster from being idle. */
interface Busy {
  readonly waiting: string[];
  /** The groups that commit as they process messages, and whose commits lag. */
  readonly working: string[];
}

async function findBusyByCommits(
  cluster: WatchedCluster,
  snapshot: ClusterSnapshot,
  waitsForAbsent: boolean,
): Promise<Busy> {
  const groups = await findUncommittedGroups(cluster, snapshot, waitsForAbsent);
  return { waiting: [...groups, ...findOpenTransactions(cluster, snapshot)], working: [] };
}

function findBusy(cluster: WatchedCluster, snapshot: ClusterSnapshot, activeSince: number): Busy {
  const { known, consumers } = snapshot;
  const unsettled = consumers.findUnsettled();
  if (unsettled.size > 0) return { waiting: [...unsettled.values()], working: [] };
  const read = [...(snapshot.touchedTopics ?? topicsRead(consumers))].filter((topic) => isClearable(cluster, topic));
  const ranges = new Map(read.map((topic) => [topic, rangesOf(snapshot, topic)]));
  const waiting = [
    ...findOpenTransactions(cluster, snapshot),
    ...findUnwritten(cluster, consumers.facts),
    ...findReconnecting(cluster, snapshot),
    ...findLookingUp(cluster, snapshot),
    ...findUnread({ consumers, ranges, known, activeSince }),
  ];
  return { waiting, working: findWorking(cluster, snapshot) };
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

function findWorking(cluster: WatchedCluster, { consumers, known }: ClusterSnapshot): string[] {
  const { commitModes } = cluster.state;
  const { groups, unixMs } = consumers.facts;
  if (groups.every(({ groupId }) => commitModes.leastLagOf(groupId) === Infinity)) return [];
  const lagging = findUncommitted(consumers, known).filter(
    ({ topic, group, from, to }) => isClearable(cluster, topic) && to - from >= commitModes.leastLagOf(group.groupId),
  );
  const moving = new Set(lagging.filter(({ movedAt }) => unixMs - movedAt < LONGEST_WORK_MS).map(({ group }) => group));
  const working = lagging.filter(({ group }) => moving.has(group));
  return working.map(describeUncommitted);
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
    return stoppedAt !== undefined && facts.unixMs - Math.max(stoppedAt, registeredAt) < BACK_OFF_MS;
  });
  if (interrupted.length === 0 || facts.groups.length === 0) return [];
  if (![...uses.all().output].some((topic) => isClearable(cluster, topic))) return [];
  return interrupted.map(({ id }) => `a producer may retry a write, since broker ${id} has just stopped or restarted`);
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

function rangesOf({ known, rangeOf }: ClusterSnapshot, topic: string): (PartitionRange | null)[] {
  const found = known.topics.get(topic);
  const ranges = new Array<PartitionRange | null>(found?.info.numPartitions ?? 0).fill(null);
  for (const each of found?.partitions ?? []) {
    const range = rangeOf(each);
    ranges[each.partition] = range && { topic, partition: each.partition, start: range.start, end: range.written };
  }
  return ranges;
}

async function describeWriters(cluster: WatchedCluster, quietMs: number): Promise<string> {
  const { brokers, clock } = cluster;
  const since = clock.unixMs() - Math.max(quietMs, 1_000);
  const writers = (await brokers.clients())
    .map((client) => ({ ...client, writes: client.writes.filter((topic) => isClearable(cluster, topic)) }))
    .filter(({ writes, lastRequest }) => writes.length > 0 && (lastRequest?.at ?? 0) >= since);
  const named = writers.slice(0, MAX_NAMED).map(({ clientId, writes }) => {
    return `client ${clientId ?? 'without an id'} (to ${writes.slice(0, MAX_NAMED).join(', ')})`;
  });
  return `messages are still being written${named.length === 0 ? '' : ` by ${named.join(', ')}`}`;
}
