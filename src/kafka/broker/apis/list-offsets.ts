/** ListOffsets: the start or the end of a partition, or its first message from a timestamp on. */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { MalformedMessage } from '../../protocol/bytes.ts';
import { decompress, UNCOMPRESSED } from '../../protocol/compression.ts';
import { ContentTooLarge } from '../../protocol/decompressed-bytes.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { HEADER_BYTES, readHeader } from '../../protocol/record-batch.ts';
import { checkRecords } from '../../protocol/record-checks.ts';
import { listOffsets } from '../../protocol/schemas/records.ts';
import type { TimedOffset } from '../../protocol/stored-records.ts';
import type { Broker } from '../broker.ts';
import type { Replica } from '../replication/replica.ts';
import { Operation } from '../security/access-rules.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { defineHandler, errorForEachPartition, type Exchange } from './shared/handler.ts';
import { findLeaderReplica, READ_COMMITTED } from './shared/topics.ts';
import type { NamedPartition } from '../log/partition-state.ts';

export interface LogEnd extends NamedPartition {
  /**
   * `start`: the log start offset. `stable`: the last stable offset. `written`: the log end offset. Default: the high
   * watermark.
   */
  readonly side?: 'start' | 'stable' | 'written';
  /** If set, only the leader in this epoch returns an offset. */
  readonly leaderEpoch?: number;
}

type ListExchange = Exchange<typeof listOffsets>;
type ListResponse = ResponseOf<typeof listOffsets>;
type ListedPartition = ListResponse['topics'][number]['partitions'][number];
type RequestedPartition = RequestOf<typeof listOffsets>['topics'][number]['partitions'][number];

/**
 * Values of `replicaId`. Only consumers are limited to committed messages, and debugging tools may also query a
 * follower.
 */
const CONSUMER = -1;
const ANY_REPLICA = -2;
const LATEST = -1;
const EARLIEST = -2;
const LARGEST_TIMESTAMP = -3;
/** The earliest offset on local storage. There is no remote storage here, so it equals the earliest offset. */
const EARLIEST_LOCAL = -4;
/** The version that introduced each special timestamp. Those not listed refer to remote storage. */
const SINCE: Readonly<Record<number, number>> = { [-1]: 0, [-2]: 0, [-3]: 7, [-4]: 8, [-5]: 9, [-6]: 11 };
/**
 * OFFSET_NOT_AVAILABLE exists since this version. Older clients get another code that makes them repeat the request.
 */
const KNOWS_OFFSET_NOT_AVAILABLE = 5;
const NOWHERE = { errorCode: ErrorCode.NONE, timestamp: -1, offset: -1, leaderEpoch: -1 };

export const listOffsetsHandler = defineHandler({
  api: listOffsets,
  partitions: ['topics', 'partitions', 'partitionIndex'],
  authorize: (_, access) => ({ topics: ({ name }) => access.topic(Operation.Describe, name) }),
  errorResponse: errorForEachPartition,
  readsOffsetsTopic: ({ topics }, { offsetsTopic }) => topics.some(({ name }) => offsetsTopic.isNamed(name)),
  handle(exchange) {
    const { broker, request, respond, header } = exchange;
    const { release } = broker.settings;
    const list = (
      name: string,
      { partitionIndex, currentLeaderEpoch, timestamp }: RequestedPartition,
    ): ListedPartition => {
      broker.formerTopics.forget(exchange.connection, name, partitionIndex);
      const since = timestamp >= 0 ? 0 : (SINCE[timestamp] ?? Infinity);
      if (header.version < since && release.has('checksSpecialTimes'))
        return { partitionIndex, errorCode: ErrorCode.UNSUPPORTED_VERSION };
      const replica = findListed(exchange, name, partitionIndex, currentLeaderEpoch);
      if (typeof replica === 'number') return { partitionIndex, errorCode: replica };
      // A release that does not know a special timestamp treats it as a time before all messages.
      const time = since > Math.max(header.version, release.newestOf(listOffsets)) ? 0 : timestamp;
      const position = broker.logs.attempt(replica, () => positionOf(exchange, replica, time));
      return { partitionIndex, ...(position ?? { errorCode: broker.logs.errorOf(replica) }) };
    };
    const topics = new Map<string, Map<number, ListedPartition>>();
    for (const { name, partitions } of request.topics) {
      const listed = topics.get(name) ?? new Map<number, ListedPartition>();
      if (partitions.length > 0) topics.set(name, listed);
      for (const partition of partitions) {
        const { partitionIndex } = partition;
        const isTwice = listed.has(partitionIndex);
        const position = isTwice ? { partitionIndex, errorCode: ErrorCode.INVALID_REQUEST } : list(name, partition);
        listed.set(partitionIndex, position);
      }
    }
    respond({ topics: Array.from(topics, ([name, partitions]) => ({ name, partitions: [...partitions.values()] })) });
  },
});

function findListed(
  { broker, request }: ListExchange,
  name: string,
  partition: number,
  epoch: number,
): Replica | ErrorNumber {
  const leaderReplica = findLeaderReplica(broker, { name, topicId: NO_UUID }, partition, epoch);
  if (typeof leaderReplica !== 'number') return leaderReplica.replica;
  const info = broker.image.findTopic(name)?.info;
  const mayFollow = leaderReplica === ErrorCode.NOT_LEADER_OR_FOLLOWER && request.replicaId === ANY_REPLICA;
  return (mayFollow && info !== undefined ? broker.replicaOf(info, partition) : undefined) ?? leaderReplica;
}

type Position = Omit<ListedPartition, 'partitionIndex'>;

function positionOf(exchange: ListExchange, replica: Replica, timestamp: number): Position {
  const { log, state } = replica;
  const at = (offset: number, time = -1): Position => ({
    errorCode: ErrorCode.NONE,
    timestamp: time,
    offset,
    leaderEpoch: timestamp === LATEST ? state.leaderEpoch : (log.epochAt(offset) ?? state.leaderEpoch),
    oldStyleOffsets: [offset],
  });
  if (timestamp === EARLIEST || timestamp === EARLIEST_LOCAL) return at(log.startOffset);
  if (timestamp < LARGEST_TIMESTAMP) return NOWHERE;
  const end = visibleEnd(exchange.request, replica);
  const found = timestamp === LATEST ? null : findTime(log, timestamp);
  if (found !== null && found.offset < end) {
    return isUnreadable(exchange, replica, found)
      ? { errorCode: ErrorCode.INVALID_RECORD }
      : at(found.offset, found.timestamp);
  }
  return errorOfUnknownEnd(exchange, replica) ?? (timestamp === LATEST ? at(end) : NOWHERE);
}

/** As in Kafka, the largest timestamp may be that of a deleted message, as long as its segment exists. */
function findTime(log: Replica['log'], timestamp: number): TimedOffset | null {
  if (timestamp !== LARGEST_TIMESTAMP) return log.findTime(timestamp);
  return log.maxTimestamp < 0 ? null : log.findTime(log.maxTimestamp, 0);
}

function visibleEnd({ replicaId, isolationLevel }: ListExchange['request'], replica: Replica): number {
  if (replicaId !== CONSUMER) return replica.log.endOffset;
  return isolationLevel === READ_COMMITTED ? replica.lastStableOffset : replica.highWatermark;
}

function errorOfUnknownEnd({ request, header }: ListExchange, { leadership }: Replica): Position | null {
  if (request.replicaId !== CONSUMER || leadership?.hasReliableHighWatermark === true) return null;
  return {
    errorCode:
      header.version >= KNOWS_OFFSET_NOT_AVAILABLE ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.LEADER_NOT_AVAILABLE,
  };
}

/**
 * Kafka decompresses a batch up to the matching record. In doing so it checks the record lengths, which it skips on
 * append, and applies the current `max.decompressed.message.bytes`.
 */
function isUnreadable(exchange: ListExchange, { log, state }: Replica, found: TimedOffset): boolean {
  if (!exchange.broker.options.strict) return false;
  const batch = log.read(found.offset, 1, Infinity);
  const header = readHeader(batch);
  if (header === null || header.compression === UNCOMPRESSED) return false;
  const scan = { isFound: false };
  try {
    const records = decompress(header.compression, batch.subarray(HEADER_BYTES, header.bytes));
    const checks = { checksLengths: true, maxRecordBytes: state.validation.maxDecompressedBytes };
    checkRecords(header, records, checks, (_, offsetDelta, timestamp) => {
      scan.isFound ||= header.baseOffset + offsetDelta >= found.offset && timestamp >= found.timestamp;
    });
    return false;
  } catch (error) {
    if (!(error instanceof MalformedMessage)) throw error;
    const describe = (): string =>
      `looked up a time in a batch of topic ${state.topic} in which ${error.message}; Apache Kafka responds with INVALID_RECORD`;
    return (
      !scan.isFound && !(error instanceof ContentTooLarge) && refusesLikeKafka(exchange, 'malformed-records', describe)
    );
  }
}

/** Null: another broker leads the partition, or this leader does not know its high watermark yet. */
export function findLogEnd(broker: Broker, { topic, partition, side, leaderEpoch }: LogEnd): number | null {
  const leaderReplica = findLeaderReplica(broker, { name: topic, topicId: NO_UUID }, partition, leaderEpoch);
  if (typeof leaderReplica === 'number') return null;
  if (side === 'written') return leaderReplica.replica.log.endOffset;
  if (!leaderReplica.leadership.hasReliableHighWatermark) return null;
  if (side === 'stable') return leaderReplica.replica.lastStableOffset;
  return side === 'start' ? leaderReplica.replica.log.startOffset : leaderReplica.replica.highWatermark;
}
