/**
 * What one partition adds to the response to a Fetch. It is planned from the index, and read only when the response is
 * due.
 */
import { must } from '../../../../base/errors/assert.ts';
import type { ResponseOf } from '../../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import { batchesIn, countRecords, endOfBatches, gapBatch, readHeader } from '../../../protocol/record-batch.ts';
import type { fetch } from '../../../protocol/schemas/records.ts';
import { skipCleared } from '../../shortcuts/cleared-offsets.ts';
import type { WantedPartition } from '../../fetch-sessions.ts';
import { refusesLikeKafka } from '../../findings/findings.ts';
import { foldEmptyBatches } from '../../log/folded-batches.ts';
import type { EpochEnd, LogExtent, PartitionLog } from '../../log/partition-log.ts';
import { endOfEpoch } from '../../replication/leadership.ts';
import type { Replica } from '../../replication/replica.ts';
import { Operation } from '../../security/access-rules.ts';
import { mayReadFollowers, preferredReplica, type FetchContext } from './follower-reads.ts';
import type { RequestContext } from './handler.ts';
import { currentLeaderOf } from './leader-hints.ts';
import { findLeaderReplicaIn, findTopic } from './topics.ts';
import { READ_RATE } from '../../client-quotas.ts';

export type PartitionResponse = ResponseOf<typeof fetch>['responses'][number]['partitions'][number];

const NOTHING = new Uint8Array(0);
const NAMES_LEADER = 16;
const KNOWS_STORAGE_ERROR = 6;
/** Kafka finds these errors before it looks at a log. Their partitions come last in the response. */
const EARLY_ERRORS: readonly number[] = [
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
];

export interface ReadLimits {
  /** The bytes of the response limit that the earlier partitions have left. */
  readonly maxBytes: number;
  /** No earlier partition has messages, so this one gets a batch of any size. */
  readonly isFirst: boolean;
  readonly isCommitted: boolean;
}

export interface PlannedRead<Wanted extends WantedPartition = WantedPartition> {
  readonly wanted: Wanted;
  readonly errorCode: ErrorNumber;
  readonly replica?: Replica;
  /** The offset at which the consumer continues, if `cluster.clear()` has deleted the messages at its position. */
  readonly skipsTo?: number;
  readonly diverging?: EpochEnd;
  /** The follower to which the consumer is sent, instead of getting messages. */
  readonly preferred?: number;
  /** Absent: there are no messages to read. */
  readonly extent?: LogExtent;
  /** The partition's bytes in the response. As in Kafka, they may end within a batch. */
  readonly bytes: number;
  /** The next batch does not fit into the bytes that this partition may use. */
  readonly isCrowdedOut?: boolean;
}

export function isEarlyError({ errorCode }: PlannedRead): boolean {
  return EARLY_ERRORS.includes(errorCode);
}

/** Whether the consumer must continue at another offset or broker. Such a response is sent at once. */
export function sendsElsewhere({ diverging, preferred }: PlannedRead): boolean {
  return diverging !== undefined || preferred !== undefined;
}

export function planRead<Wanted extends WantedPartition>(
  context: FetchContext,
  wanted: Wanted,
  limits: ReadLimits,
): PlannedRead<Wanted> {
  const { access, broker, connection } = context;
  const { topic, request } = wanted;
  const replica = access.topic(Operation.Read, topic) || findWanted(context, wanted);
  if (typeof replica === 'number') return { wanted, errorCode: replica, bytes: 0 };
  if (broker.formerTopics.takeOutdated(connection, replica.state, request.fetchOffset, broker.shell.now()))
    return { wanted, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE, bytes: 0 };
  // The cluster's own helpers do not skip cleared offsets, since they must notice that messages are gone.
  const offset = context.isOwn
    ? request.fetchOffset
    : skipCleared(broker.cleared.offsets, replica, request.fetchOffset);
  const plain = { wanted, errorCode: ErrorCode.NONE, replica, bytes: 0 };
  const empty = offset === request.fetchOffset ? plain : { ...plain, skipsTo: offset };
  const preferred = preferredReplica(context, replica, offset);
  if (preferred !== undefined) return { ...empty, preferred };
  const diverging = checkPosition(replica, offset, request.lastFetchedEpoch);
  if (typeof diverging === 'number') return { wanted, errorCode: diverging, bytes: 0 };
  return diverging === null ? planMessages(context, empty, limits) : { ...empty, diverging };
}

/** `empty`: the read that finds no messages. */
function planMessages<Wanted extends WantedPartition>(
  context: RequestContext,
  empty: PlannedRead<Wanted> & { readonly replica: Replica },
  limits: ReadLimits,
): PlannedRead<Wanted> {
  const { broker } = context;
  const { wanted, replica, skipsTo } = empty;
  const { request } = wanted;
  const offset = skipsTo ?? request.fetchOffset;
  const limit = endFor(replica, limits.isCommitted);
  if (offset >= limit) return empty;
  const maxBytes = Math.min(limits.maxBytes, request.partitionMaxBytes);
  if (maxBytes < 0 && refusesLikeKafka(context, 'negative-fetch-size', describeNegativeSize)) {
    return { wanted, errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, bytes: 0 };
  }
  const extent = broker.logs.attempt(replica, () => replica.log.find(offset, maxBytes, limit));
  if (extent === undefined) return { wanted, errorCode: broker.logs.errorOf(replica), bytes: 0 };
  if (extent === null) return empty;
  const read = { wanted, errorCode: ErrorCode.NONE, replica, extent, ...shareOf(extent, maxBytes, limits.isFirst) };
  return skipsTo === undefined ? read : { ...read, skipsTo };
}

/**
 * Finds the requested partition. As in Kafka, a topic id keeps resolving to its name during a delayed fetch and in a
 * session, even if the topic is deleted.
 */
function findWanted(context: FetchContext, wanted: WantedPartition): Replica | ErrorNumber {
  const { broker } = context;
  const { topic, request } = wanted;
  wanted.knownName ??= broker.findTopicById(topic.topicId)?.info.name;
  const leaderReplica = findLeaderReplicaIn(context, topic, request.partition, request.currentLeaderEpoch);
  if (typeof leaderReplica !== 'number') return leaderReplica.replica;
  if (leaderReplica === ErrorCode.NOT_LEADER_OR_FOLLOWER && mayReadFollowers(context))
    return findFollower(context, wanted) ?? leaderReplica;
  if (leaderReplica !== ErrorCode.UNKNOWN_TOPIC_ID || wanted.knownName === undefined) return leaderReplica;
  // librdkafka passes INCONSISTENT_TOPIC_ID on to its program, but recovers from an unknown id by itself.
  if (broker.formerTopics.isResetting) return leaderReplica;
  const successor = broker.image.findPartition(wanted.knownName, request.partition);
  if (successor === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return successor.replicas.includes(broker.options.id)
    ? ErrorCode.INCONSISTENT_TOPIC_ID
    : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

/**
 * Finds the follower replica that may serve this read. A possibly damaged log serves none until it has been compared
 * with the leader's log.
 */
function findFollower({ broker }: RequestContext, { topic, request }: WantedPartition): Replica | undefined {
  const record = findTopic(broker, topic);
  const replica = record && broker.replicaOf(record.info, request.partition);
  if (replica?.isWhole !== true) return undefined;
  replica.isRead = true;
  return replica;
}

function shareOf(
  { length, readable }: LogExtent,
  maxBytes: number,
  isFirst: boolean,
): Pick<PlannedRead, 'bytes' | 'isCrowdedOut'> {
  if (length <= maxBytes) return { bytes: Math.min(readable, maxBytes) };
  return isFirst ? { bytes: length } : { bytes: 0, isCrowdedOut: maxBytes > 0 };
}

function describeNegativeSize(): string {
  return 'fetched with a negative limit of bytes; Apache Kafka responds with UNKNOWN_SERVER_ERROR';
}

function endFor(replica: Replica, isCommitted: boolean): number {
  return isCommitted ? replica.lastStableOffset : replica.highWatermark;
}

/**
 * Returns an error, or the point where the log diverges from what the client has read, or null if the position is
 * valid.
 */
function checkPosition(
  { log, newestEpoch: newest }: Replica,
  fetchOffset: number,
  lastFetchedEpoch: number,
): ErrorNumber | EpochEnd | null {
  // Messages of a later epoch can only have come from another log.
  if (fetchOffset < log.startOffset || lastFetchedEpoch > newest) return ErrorCode.OFFSET_OUT_OF_RANGE;
  const end = lastFetchedEpoch < 0 ? null : endOfEpoch(log, lastFetchedEpoch, newest);
  if (end !== null && (end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset)) return end;
  return fetchOffset > log.endOffset ? ErrorCode.OFFSET_OUT_OF_RANGE : null;
}

export function carryOut(context: RequestContext, read: PlannedRead, isCommitted: boolean): PartitionResponse {
  const { broker } = context;
  const { wanted, replica, extent, bytes, diverging } = read;
  if (replica === undefined) return refusalOf(context, read);
  const { log, highWatermark, lastStableOffset } = replica;
  const { partition } = wanted.request;
  const fetchOffset = read.skipsTo ?? wanted.request.fetchOffset;
  const readLog = (found: LogExtent): Uint8Array => {
    // Only a strict broker sends the beginning of a batch that does not fit.
    const batches = found.segment.read(found.position, broker.options.strict ? bytes : found.length);
    const enough = hasMessages(batches, fetchOffset)
      ? batches
      : readOn(log, fetchOffset, bytes, endFor(replica, isCommitted));
    return context.isOwn ? enough : foldEmptyBatches(log, fetchOffset, enough);
  };
  const records =
    extent === undefined || bytes === 0
      ? withoutMessages(read, replica)
      : broker.logs.attempt(replica, () => readLog(extent));
  if (records === undefined) return refusalOf(context, { ...read, errorCode: broker.logs.errorOf(replica) });
  const listsAborted = isCommitted && !sendsElsewhere(read) && read.isCrowdedOut !== true;
  const aborted =
    !listsAborted || fetchOffset >= lastStableOffset
      ? []
      : log.transactions.abortedWithin(fetchOffset, endOfBatches(records, fetchOffset));
  return {
    partitionIndex: partition,
    errorCode: ErrorCode.NONE,
    highWatermark,
    lastStableOffset,
    logStartOffset: log.startOffset,
    divergingEpoch: diverging ?? null,
    preferredReadReplica: read.preferred,
    abortedTransactions: listsAborted ? aborted : null,
    records,
  };
}

/**
 * Returns an empty batch for an offset gap, so that a consumer can reach the log end, as Kafka Streams must when it
 * restores a store.
 */
function withoutMessages(read: PlannedRead, { state }: Replica): Uint8Array {
  const { skipsTo, extent } = read;
  const isAtEnd = skipsTo !== undefined && extent === undefined && !sendsElsewhere(read);
  return isAtEnd ? gapBatch(skipsTo - 1, state.leaderEpoch) : NOTHING;
}

function refusalOf({ broker, header: { version } }: RequestContext, read: PlannedRead): PartitionResponse {
  const { wanted, errorCode } = read;
  const { partition } = wanted.request;
  const hasMoved = errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.FENCED_LEADER_EPOCH;
  const isUnknown = errorCode === ErrorCode.KAFKA_STORAGE_ERROR && version < KNOWS_STORAGE_ERROR;
  return {
    partitionIndex: partition,
    errorCode: isUnknown ? ErrorCode.NOT_LEADER_OR_FOLLOWER : errorCode,
    highWatermark: -1,
    currentLeader:
      hasMoved && version >= NAMES_LEADER
        ? currentLeaderOf(broker, wanted.knownName ?? wanted.topic.name, partition)
        : null,
    abortedTransactions: isEarlyError(read) ? [] : null,
    records: NOTHING,
  };
}

/**
 * Reads past batches that compaction has emptied. Some clients ignore batch offsets and would fetch the same offset
 * again.
 */
function readOn(log: PartitionLog, offset: number, maxBytes: number, limit: number): Uint8Array {
  const parts: Uint8Array[] = [];
  for (let from = offset; ;) {
    const batches = log.read(from, maxBytes, limit);
    parts.push(batches);
    if (batches.length === 0 || hasMessages(batches, offset)) return Buffer.concat(parts);
    from = endOfBatches(batches, from);
  }
}

/** Whether there certainly is a message from this offset on. */
function hasMessages(batches: Uint8Array, from: number): boolean {
  for (const batch of batchesIn(batches)) {
    const { baseOffset, lastOffset, count } = must(readHeader(batch), 'a batch');
    if (count > 0 && (baseOffset >= from || count === lastOffset - baseOffset + 1)) return true;
  }
  return false;
}

/** Returns how long the client should pause to keep its quota. */
export function countRead(
  { broker, header, access }: RequestContext,
  partitions: readonly Pick<PartitionResponse, 'records'>[],
): number {
  let messages = 0;
  let bytes = 0;
  for (const { records } of partitions) {
    messages += records ? countRecords(records) : 0;
    bytes += records?.length ?? 0;
  }
  const now = broker.shell.now();
  if (bytes > 0) broker.traffic.read.add(messages, bytes, now);
  return broker.quotas.charge(broker.image, READ_RATE, {
    user: access.user,
    clientId: header.clientId,
    bytes,
    now,
  });
}
