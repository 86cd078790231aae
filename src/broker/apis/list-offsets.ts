/** ListOffsets: the start or the end of a partition, or its first message from a timestamp on. */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import { listOffsets } from '../../kafka/protocol/schemas/records.js';
import type { Broker } from '../broker.js';
import type { LogEnd } from '../host-messages.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler, errorForEachPartition } from './shared/handler.js';
import { findLed, READ_COMMITTED, type Led } from './shared/topics.js';

type ListResponse = ResponseOf<typeof listOffsets>;
type ListedPartition = ListResponse['topics'][number]['partitions'][number];
type RequestedPartition = RequestOf<typeof listOffsets>['topics'][number]['partitions'][number];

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
const NOWHERE = { errorCode: ErrorCode.NONE, timestamp: -1, offset: -1, leaderEpoch: -1 };

export const listOffsetsHandler = defineHandler({
  api: listOffsets,
  partitions: ['topics', 'partitions', 'partitionIndex'],
  authorize: (_, access) => ({ topics: ({ name }) => access.topic(Operation.Describe, name) }),
  errorResponse: errorForEachPartition,
  handle({ broker, request, respond, header }) {
    const list = (
      name: string,
      { partitionIndex, currentLeaderEpoch, timestamp }: RequestedPartition,
    ): ListedPartition => {
      const led = findLed(broker, { name, topicId: NO_UUID }, partitionIndex, currentLeaderEpoch);
      if (typeof led === 'number') return { partitionIndex, errorCode: led };
      const isKnown = timestamp >= 0 || header.version >= (SINCE[timestamp] ?? Infinity);
      if (!isKnown) return { partitionIndex, errorCode: ErrorCode.UNSUPPORTED_VERSION };
      const end = request.isolationLevel === READ_COMMITTED ? led.replica.stableEnd : led.replica.highWatermark;
      const place = broker.logs.attempt(led.replica, () => placeOf(led, { timestamp, end }, header.version));
      return { partitionIndex, ...(place ?? { errorCode: broker.logs.errorOf(led.replica) }) };
    };
    const topics = new Map<string, Map<number, ListedPartition>>();
    for (const { name, partitions } of request.topics) {
      const listed = topics.get(name) ?? new Map<number, ListedPartition>();
      topics.set(name, listed);
      for (const partition of partitions) {
        const { partitionIndex } = partition;
        const isTwice = listed.has(partitionIndex);
        const place = isTwice ? { partitionIndex, errorCode: ErrorCode.INVALID_REQUEST } : list(name, partition);
        listed.set(partitionIndex, place);
      }
    }
    respond({ topics: Array.from(topics, ([name, partitions]) => ({ name, partitions: [...partitions.values()] })) });
  },
});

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
