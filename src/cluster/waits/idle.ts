/**
 * `cluster.waitForIdle()`: looks at consumers, groups and transactions until all are quiet. Loaded by the first call.
 */
import { ClusterError } from '../../errors/errors.js';
import type { DescribedTransaction } from '../../metadata/transactions/queries.js';
import { isEnding } from '../../metadata/transactions/transaction.js';
import type { Clock } from '../../time/clock.js';
import type { MetadataStore } from '../../store/metadata-store.js';
import { checkDeadline, endsBy, type Deadline } from '../../store/waiting.js';
import type { BrokerSet } from '../hosts/broker-set.js';
import type { Consumers, ConsumerFacts } from './consumers.js';
import { findUnread, topicsRead, type PartitionRange } from './unread.js';
import { consumersOf, describeGroups, readOffsets } from './looks.js';
import { describeUncommitted, findUncommitted, type GroupOffsets } from './uncommitted.js';
import { printable } from '../../text/printable.js';

const MAX_NAMED = 5;
/** The Java client, librdkafka and kafka-go pause for up to a second before they repeat a write. */
const BACK_OFF_MS = 1_500;
/** A group whose lag stands for longer is taken to skip commits. */
const LONGEST_WORK_MS = 10_000;

export interface WatchedCluster {
  readonly store: MetadataStore;
  readonly brokers: BrokerSet;
  readonly clock: Clock;
  /** Whether a clear and the waits leave this topic alone. */
  readonly isKept?: (topic: string) => boolean;
  /** Waits before the next look. Rejects once the cluster has stopped. */
  readonly rest: (deadline: Deadline) => Promise<void>;
}

export interface Idleness {
  readonly quietMs: number;
  /** Members that have not fetched since this time in Unix ms are not waited for. */
  readonly activeSince: number;
}

export async function waitForIdle(cluster: WatchedCluster, quietMs: number, deadline: Deadline): Promise<void> {
  const busy = await findBusyAt(cluster, { quietMs, activeSince: 0 }, deadline);
  if (busy.length > 0)
    throw new ClusterError('Timeout', `no ${deadline.what} within the time given: ${busy.join('; ')}`);
}

/** Resolves with nothing once the cluster is idle, and otherwise at the deadline with who is busy. */
export async function findBusyAt(cluster: WatchedCluster, idleness: Idleness, deadline: Deadline): Promise<string[]> {
  const { quietMs } = idleness;
  let busy = [`the ${quietMs} ms of quietMs have not passed`];
  let quiet: { readonly sinceMs: number; readonly written: number } | null = null;
  // A commit that comes within the quiet time costs nothing more.
  let hasLagOutlasted = false;
  const isIdle = await repeatUntil(cluster, deadline, async () => {
    const lookedAtMs = cluster.clock.now();
    const consumers = await lookAtConsumers(cluster);
    const written = consumers.facts.activity.written.reduce(
      (sum, [topic, count]) => sum + (counts(cluster, topic) ? count : 0),
      0,
    );
    const { waiting, working } = await findBusy(cluster, consumers, idleness.activeSince);
    const found = hasLagOutlasted ? [...waiting, ...working] : waiting;
    if (found.length === 0 && quiet?.written === written) {
      const hasPassed = lookedAtMs - quiet.sinceMs >= quietMs;
      hasLagOutlasted ||= hasPassed && working.length > 0;
      return hasPassed && working.length === 0;
    }
    if (found.length > 0) busy = found;
    else if (quiet !== null) busy = [await describeWriters(cluster, quietMs)];
    quiet = found.length === 0 ? { sinceMs: cluster.clock.now(), written } : null;
    return false;
  });
  if (isIdle) return [];
  return firstOf(busy);
}

/** Clients choose their own names, which must not steer a terminal. */
export function firstOf(sentences: readonly string[]): string[] {
  const first = sentences.slice(0, MAX_NAMED).map(printable);
  return sentences.length > MAX_NAMED ? [...first, `and ${sentences.length - MAX_NAMED} more`] : first;
}

/** Resolves with false if the time runs out first. It goes on while the metadata have no quorum. */
export async function repeatUntil(
  { rest }: WatchedCluster,
  deadline: Deadline,
  isDone: () => Promise<boolean>,
): Promise<boolean> {
  const orRetry = (error: unknown): false => {
    if (error instanceof ClusterError && error.retryable) return false;
    throw error;
  };
  try {
    while (!(await endsBy(isDone().catch(orRetry), deadline))) {
      checkDeadline(deadline);
      await rest(deadline);
    }
    return true;
  } catch (error) {
    if (error instanceof ClusterError && error.code === 'Timeout') return false;
    throw error;
  }
}

export function counts({ isKept }: WatchedCluster, topic: string): boolean {
  return isKept?.(topic) !== true;
}

export async function lookAtConsumers(cluster: WatchedCluster): Promise<Consumers> {
  const { store, brokers, clock } = cluster;
  const groups = await describeGroups(store.groups);
  const consumers = consumersOf(brokers, groups, await brokers.activity(), clock.unixMs());
  brokers.habits.learn(consumers, (topic) => counts(cluster, topic));
  return consumers;
}

/** Both in sentences. */
interface Busy {
  readonly waiting: string[];
  /** The groups that commit as they work, and whose commits lag. */
  readonly working: string[];
}

async function findBusy(cluster: WatchedCluster, consumers: Consumers, activeSince: number): Promise<Busy> {
  const unsettled = consumers.findUnsettled();
  if (unsettled.size > 0) return { waiting: [...unsettled.values()], working: [] };
  const read = [...topicsRead(consumers)].filter((topic) => counts(cluster, topic));
  const [transactions, ranges, committed] = await Promise.all([
    listTransactions(cluster),
    readRanges(cluster, read),
    readOffsets(cluster.store.groups, consumers.facts.groups),
  ]);
  const open = transactions.filter((each) => isOpen(each) && isAtWork(cluster, consumers.facts, each));
  const waiting = [
    ...open.map(({ transactionalId }) => `producer ${transactionalId} has an open transaction`),
    ...findUnwritten(cluster, consumers.facts),
    ...findUnread({ consumers, ranges, committed, activeSince }),
  ];
  return { waiting, working: findWorking(cluster, consumers, committed) };
}

export async function listTransactions({ store }: WatchedCluster): Promise<DescribedTransaction[]> {
  const { value } = await store.query({ type: 'list_transactions' });
  return value as DescribedTransaction[];
}

export function isOpen(transaction: DescribedTransaction): boolean {
  return transaction.state === 'Ongoing' || isEnding(transaction);
}

/** One that an earlier test has left open counts again once it writes. */
function isAtWork(cluster: WatchedCluster, { activity }: ConsumerFacts, transaction: DescribedTransaction): boolean {
  const { transactionalId, number, partitions } = transaction;
  if (partitions.length > 0 && !partitions.some(({ topic }) => counts(cluster, topic))) return false;
  if (isEnding(transaction) || cluster.brokers.lastClear.openTransactions.get(transactionalId) !== number) return true;
  return activity.connections.some(
    (each) => each.transactionalId === transactionalId && each.partitions.some(({ written }) => written.length > 0),
  );
}

function findWorking(cluster: WatchedCluster, consumers: Consumers, committed: GroupOffsets): string[] {
  const { habits } = cluster.brokers;
  const { groups, unixMs } = consumers.facts;
  if (groups.every(({ groupId }) => habits.leastLagOf(groupId) === Infinity)) return [];
  const lagging = findUncommitted(consumers, committed).filter(
    ({ topic, group, from, to }) => counts(cluster, topic) && to - from >= habits.leastLagOf(group.groupId),
  );
  const moving = new Set(lagging.filter(({ movedAt }) => unixMs - movedAt < LONGEST_WORK_MS).map(({ group }) => group));
  for (const { group } of lagging) if (!moving.has(group)) habits.distrust(group.groupId);
  const working = lagging.filter(({ group }) => moving.has(group));
  return working.map(describeUncommitted);
}

function findUnwritten(cluster: WatchedCluster, { activity, unixMs }: ConsumerFacts): string[] {
  const writes = activity.connections.flatMap(({ clientId, lastWrite }) =>
    lastWrite?.topics.some((topic) => counts(cluster, topic)) === true ? { clientId, ...lastWrite } : [],
  );
  const doneAt = new Map<string, number>();
  for (const { clientId, outcome, at } of writes)
    if (outcome === 'done') doneAt.set(clientId, Math.max(at, doneAt.get(clientId) ?? 0));
  return writes.flatMap(({ clientId, outcome, at }) => {
    if (outcome === 'open') return `client ${clientId} waits for the response to a write`;
    const mayRepeat = outcome !== 'done' && unixMs - at < BACK_OFF_MS && at > (doneAt.get(clientId) ?? 0);
    return mayRepeat ? `client ${clientId} may repeat a write that was refused with ${outcome}` : [];
  });
}

async function readRanges(
  { store, brokers }: WatchedCluster,
  topics: Iterable<string>,
): Promise<Map<string, (PartitionRange | null)[]>> {
  const ranges = new Map<string, (PartitionRange | null)[]>();
  const partitions = [];
  for (const topic of topics) {
    const length = (await store.getTopic(topic, { consistency: 'local' }).catch(orMalformed))?.numPartitions ?? 0;
    ranges.set(topic, []);
    for (let partition = 0; partition < length; partition += 1) partitions.push({ topic, partition });
  }
  const found = await brokers.ranges(partitions);
  for (const [index, { topic, partition }] of partitions.entries()) {
    const range = found[index] ?? null;
    ranges.get(topic)?.push(range && { topic, partition, start: range.start, end: range.written });
  }
  return ranges;
}

/** A member may subscribe to a name that no topic can have. */
function orMalformed(error: unknown): undefined {
  if (error instanceof ClusterError && error.code === 'InvalidArgument') return undefined;
  throw error;
}

async function describeWriters(cluster: WatchedCluster, quietMs: number): Promise<string> {
  const { brokers, clock } = cluster;
  const since = clock.unixMs() - Math.max(quietMs, 1_000);
  const writers = (await brokers.clients())
    .map((client) => ({ ...client, writes: client.writes.filter((topic) => counts(cluster, topic)) }))
    .filter(({ writes, lastRequest }) => writes.length > 0 && (lastRequest?.at ?? 0) >= since);
  const named = writers.slice(0, MAX_NAMED).map(({ clientId, writes }) => {
    return `client ${clientId ?? 'without an id'} (to ${writes.slice(0, MAX_NAMED).join(', ')})`;
  });
  return `messages are still being written${named.length === 0 ? '' : ` by ${named.join(', ')}`}`;
}
