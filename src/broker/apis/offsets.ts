/** Finds offsets in a partition: its start and end, the first message after a time, and the end of a leader epoch. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { listOffsets, offsetForLeaderEpoch } from '../../kafka/protocol/schemas/records.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import type { Broker } from '../broker.js';
import type { LogEnd } from '../host-messages.js';
import type { Exchange } from './exchange.js';
import { findLed, type Led } from './topics.js';

type ListAnswer = ResponseOf<typeof listOffsets>;
type ListedPartition = ListAnswer['topics'][number]['partitions'][number];

/** The isolation level of consumers that read only committed transactions. */
export const READ_COMMITTED = 1;
const LATEST = -1;
const EARLIEST = -2;
const LARGEST_TIMESTAMP = -3;
/** The first offset that is not only on remote storage. There is none here, so it equals the earliest. */
const EARLIEST_LOCAL = -4;
/** The version that introduced each special time. The missing ones refer to remote storage. */
const SINCE: Readonly<Record<number, number>> = { [-1]: 0, [-2]: 0, [-3]: 7, [-4]: 8, [-5]: 9, [-6]: 11 };
/**
 * OFFSET_NOT_AVAILABLE exists since this version. Older clients get another code that makes them repeat the request.
 */
const KNOWS_OFFSET_NOT_AVAILABLE = 5;

export function answerListOffsets(exchange: Exchange<RequestOf<typeof listOffsets>, ListAnswer>): void {
  const { broker, asked, answer, header } = exchange;
  const list = (name: string, { partitionIndex, currentLeaderEpoch, timestamp }: ListedAsked): ListedPartition => {
    const led = findLed(broker, { name, topicId: NO_UUID }, partitionIndex, currentLeaderEpoch);
    if (typeof led === 'number') return { partitionIndex, errorCode: led };
    const isKnown = timestamp >= 0 || header.version >= (SINCE[timestamp] ?? Infinity);
    if (!isKnown) return { partitionIndex, errorCode: ErrorCode.UNSUPPORTED_VERSION };
    const end = asked.isolationLevel === READ_COMMITTED ? led.replica.stableEnd : led.replica.highWatermark;
    const place = broker.logs.attempt(led.replica, () => placeOf(led, { timestamp, end }, header.version));
    return { partitionIndex, ...(place ?? { errorCode: broker.logs.errorOf(led.replica) }) };
  };
  const topics = new Map<string, Map<number, ListedPartition>>();
  for (const { name, partitions } of asked.topics) {
    const listed = topics.get(name) ?? new Map<number, ListedPartition>();
    topics.set(name, listed);
    for (const partition of partitions) {
      const { partitionIndex } = partition;
      const isTwice = listed.has(partitionIndex);
      const place = isTwice ? { partitionIndex, errorCode: ErrorCode.INVALID_REQUEST } : list(name, partition);
      listed.set(partitionIndex, place);
    }
  }
  answer({ topics: Array.from(topics, ([name, partitions]) => ({ name, partitions: [...partitions.values()] })) });
}

type ListedAsked = RequestOf<typeof listOffsets>['topics'][number]['partitions'][number];

const NOWHERE = { errorCode: ErrorCode.NONE, timestamp: -1, offset: -1, leaderEpoch: -1 };

function placeOf(
  { replica: { log }, leadership }: Led,
  { timestamp, end }: { readonly timestamp: number; readonly end: number },
  version: number,
): Omit<ListedPartition, 'partitionIndex'> {
  const at = (offset: number, time = -1): Omit<ListedPartition, 'partitionIndex'> => ({
    errorCode: ErrorCode.NONE,
    timestamp: time,
    offset,
    leaderEpoch: timestamp === LATEST ? leadership.epoch : (log.epochAt(offset) ?? leadership.epoch),
    oldStyleOffsets: [offset],
  });
  if (timestamp === EARLIEST || timestamp === EARLIEST_LOCAL) return at(log.startOffset);
  if (timestamp < LARGEST_TIMESTAMP) return NOWHERE;
  const found =
    timestamp === LATEST ? null : log.findTime(timestamp === LARGEST_TIMESTAMP ? log.maxTimestamp : timestamp);
  if (found !== null && found.offset < end) return at(found.offset, found.timestamp);
  if (!leadership.knowsItsEnd) {
    const isNew = version >= KNOWS_OFFSET_NOT_AVAILABLE;
    return { errorCode: isNew ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.LEADER_NOT_AVAILABLE };
  }
  return timestamp === LATEST ? at(end) : NOWHERE;
}

/** Null: another broker leads the partition, or this one does not know the end of the committed messages yet. */
export function findLogEnd(broker: Broker, { topic, partition, side }: LogEnd): number | null {
  const led = findLed(broker, { name: topic, topicId: NO_UUID }, partition);
  if (typeof led === 'number' || !led.leadership.knowsItsEnd) return null;
  return side === 'start' ? led.replica.log.startOffset : led.replica.highWatermark;
}

type EpochAnswer = ResponseOf<typeof offsetForLeaderEpoch>;

export function answerOffsetForLeaderEpoch(
  exchange: Exchange<RequestOf<typeof offsetForLeaderEpoch>, EpochAnswer>,
): void {
  const { broker, asked, answer } = exchange;
  const topics = asked.topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition, currentLeaderEpoch, leaderEpoch }) => {
      const led = findLed(broker, { name: topic, topicId: NO_UUID }, partition, currentLeaderEpoch);
      if (typeof led === 'number') return { errorCode: led, partition, leaderEpoch: -1, endOffset: -1 };
      const { epoch, endOffset } = led.leadership.endOf(leaderEpoch);
      return { errorCode: ErrorCode.NONE, partition, leaderEpoch: epoch, endOffset };
    }),
  }));
  answer({ topics });
}
