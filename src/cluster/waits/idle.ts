/**
 * `cluster.waitForIdle()`: looks at consumers, groups and transactions until all are quiet. Loaded by the first call.
 */
import { ClusterError } from '../../errors/errors.js';
import { partitionId } from '../../metadata/model.js';
import type { DescribedTransaction } from '../../metadata/transactions/queries.js';
import { isEnding } from '../../metadata/transactions/transaction.js';
import type { Clock } from '../../time/clock.js';
import type { MetadataStore } from '../../store/metadata-store.js';
import { checkDeadline, endsBy, type Deadline } from '../../store/waiting.js';
import type { BrokerSet } from '../hosts/broker-set.js';
import type { Consumers, ConsumerFacts } from './consumers.js';
import { findUnread, topicsRead, type PartitionRange } from './unread.js';
import { consumersOf, describeGroups } from './looks.js';

const MAX_NAMED = 5;
/** The Java client, librdkafka and kafka-go pause for up to a second before they repeat a write. */
const BACK_OFF_MS = 1_500;

export interface WatchedCluster {
  readonly store: MetadataStore;
  readonly brokers: BrokerSet;
  readonly clock: Clock;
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
  const isIdle = await repeatUntil(cluster, deadline, async () => {
    const lookedAtMs = cluster.clock.now();
    const consumers = await lookAtConsumers(cluster);
    const { written } = consumers.facts.activity;
    const found = await findBusy(cluster, consumers, idleness.activeSince);
    if (found.length === 0 && quiet?.written === written) return lookedAtMs - quiet.sinceMs >= quietMs;
    if (found.length > 0) busy = found;
    else if (quiet !== null) busy = [await describeWriters(cluster, quietMs)];
    quiet = found.length === 0 ? { sinceMs: cluster.clock.now(), written } : null;
    return false;
  });
  if (isIdle) return [];
  return busy.length > MAX_NAMED ? [...busy.slice(0, MAX_NAMED), `and ${busy.length - MAX_NAMED} more`] : busy;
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

export async function lookAtConsumers({ store, brokers, clock }: WatchedCluster): Promise<Consumers> {
  const groups = await describeGroups(store.groups);
  return consumersOf(brokers, groups, await brokers.activity(), clock.unixMs());
}

export async function findBusy(cluster: WatchedCluster, consumers: Consumers, activeSince: number): Promise<string[]> {
  const { store } = cluster;
  const unsettled = consumers.findUnsettled();
  if (unsettled.size > 0) return [...unsettled.values()];
  const offsetsOf = async ({ groupId }: { groupId: string }): Promise<[string, Map<string, number>]> => {
    const offsets = await store.groups.fetchOffsets(groupId);
    return [groupId, new Map(offsets.map(({ topic, partition, offset }) => [partitionId(topic, partition), offset]))];
  };
  const [transactions, ranges, committed] = await Promise.all([
    store.query({ type: 'list_transactions' }),
    readRanges(cluster, topicsRead(consumers)),
    Promise.all(consumers.facts.groups.map(offsetsOf)),
  ]);
  const open = (transactions.value as DescribedTransaction[]).filter(
    (each) => each.state === 'Ongoing' || isEnding(each),
  );
  return [
    ...open.map(({ transactionalId }) => `producer ${transactionalId} has an open transaction`),
    ...findUnwritten(consumers.facts),
    ...findUnread({ consumers, ranges, committed: new Map(committed), activeSince }),
  ];
}

function findUnwritten({ activity, unixMs }: ConsumerFacts): string[] {
  const writes = activity.connections.flatMap(({ clientId, lastWrite }) =>
    lastWrite ? { clientId, ...lastWrite } : [],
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

async function describeWriters({ brokers, clock }: WatchedCluster, quietMs: number): Promise<string> {
  const since = clock.unixMs() - Math.max(quietMs, 1_000);
  const writers = (await brokers.clients()).filter(
    ({ writes, lastRequest }) => writes.length > 0 && (lastRequest?.at ?? 0) >= since,
  );
  const named = writers.slice(0, MAX_NAMED).map(({ clientId, writes }) => {
    return `client ${clientId ?? 'without an id'} (to ${writes.slice(0, MAX_NAMED).join(', ')})`;
  });
  return `messages are still being written${named.length === 0 ? '' : ` by ${named.join(', ')}`}`;
}
