/**
 * Fetch: returns committed messages from an offset on. Waits until there are enough, or until the client's timeout.
 * Sessions are not supported: a client that requests one gets none, and lists all partitions each time.
 */
import { must } from '../../assert.js';
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { batchesIn, countRecords, endOfBatches, readHeader } from '../../kafka/protocol/record-batch.js';
import { fetch } from '../../kafka/protocol/schemas/records.js';
import type { Broker } from '../broker.js';
import { READ_RATE } from '../changing-settings.js';
import type { EpochEnd, PartitionLog } from '../log/partition-log.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler } from './shared/handler.js';
import { findLed, READ_COMMITTED, type Led, type NamedTopic } from './shared/topics.js';

type Request = RequestOf<typeof fetch>;
type RequestedPartition = Request['topics'][number]['partitions'][number];
type Response = ResponseOf<typeof fetch>;
type PartitionResponse = Response['responses'][number]['partitions'][number];

const NOTHING = new Uint8Array(0);
/** Kafka's default of `fetch.max.bytes`. It limits every response, whatever the client allows. */
const MAX_FETCHED_BYTES = 57_671_680;

export const fetchHandler = defineHandler({
  api: fetch,
  partitions: ['topics', 'partitions', 'partition'],
  authorize: (_, access) => ({ topics: (topic) => access.topic(Operation.Read, named(topic)) }),
  errorResponse: ({ topics }, errorCode) => ({
    responses: topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(({ partition }) => ({ partitionIndex: partition, errorCode })),
    })),
  }),
  handle({ broker, header, request, respond }) {
    if (request.sessionId !== 0) {
      respond({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, responses: [] });
      return;
    }
    const keys = request.topics.flatMap((topic) =>
      topic.partitions.flatMap(({ partition }) => {
        const led = findLed(broker, named(topic), partition);
        return typeof led === 'number' ? [] : [led.replica.state.key];
      }),
    );
    let isOpen = true;
    const respondIf = (isDue: boolean): boolean => {
      if (!isOpen) return true;
      const { responses, bytes, hasNews } = read(broker, request);
      if (!isDue && !hasNews && bytes < Math.min(request.minBytes, MAX_FETCHED_BYTES)) return false;
      isOpen = false;
      broker.stopAwaiting(keys, look);
      stopClock();
      if (bytes > 0) countRead(broker, responses, bytes);
      const taken = { clientId: header.clientId, bytes, now: broker.shell.now() };
      respond({ responses, throttleTimeMs: broker.quotas.charge(broker.image, READ_RATE, taken) });
      return true;
    };
    const look = (): boolean => respondIf(false);
    let stopClock = (): unknown => undefined;
    if (look()) return;
    stopClock = broker.deadlines.add(broker.shell.now() + request.maxWaitMs, () => {
      broker.stopAwaiting(keys, look); // even if the last read throws
      respondIf(true);
    });
    broker.awaitMessages(keys, look);
  },
});

function countRead(broker: Broker, responses: Response['responses'], bytes: number): void {
  let messages = 0;
  for (const { partitions } of responses) {
    for (const { records } of partitions) messages += countRecords(records ?? NOTHING);
  }
  broker.traffic.read.add(messages, bytes, broker.shell.now());
}

function named({ topic, topicId }: Request['topics'][number]): NamedTopic {
  return { name: topic, topicId };
}

interface Read {
  readonly responses: Response['responses'];
  readonly bytes: number;
  /** The response contains something that the client must learn at once. */
  readonly hasNews: boolean;
}

function read(broker: Broker, { topics, isolationLevel, ...request }: Request): Read {
  const maxBytes = Math.min(request.maxBytes, MAX_FETCHED_BYTES);
  const isCommitted = isolationLevel === READ_COMMITTED;
  let bytes = 0;
  let hasNews = false;
  const responses = topics.map((topic) => ({
    topic: topic.topic,
    topicId: topic.topicId,
    partitions: topic.partitions.map((partition) => {
      const response = readPartition(broker, named(topic), partition, { maxBytes: maxBytes - bytes, isCommitted });
      bytes += response.records?.length ?? 0;
      hasNews ||= response.errorCode !== ErrorCode.NONE || (response.divergingEpoch ?? null) !== null;
      return { abortedTransactions: isCommitted ? [] : null, ...response };
    }),
  }));
  return { responses, bytes, hasNews };
}

function readPartition(
  broker: Broker,
  topic: NamedTopic,
  request: RequestedPartition,
  { maxBytes, isCommitted }: { readonly maxBytes: number; readonly isCommitted: boolean },
): PartitionResponse {
  const { partition, currentLeaderEpoch, fetchOffset, partitionMaxBytes } = request;
  const led = findLed(broker, topic, partition, currentLeaderEpoch);
  const nothing = { partitionIndex: partition, highWatermark: -1, records: NOTHING };
  if (typeof led === 'number') return { ...nothing, errorCode: led };
  const { log, highWatermark } = led.replica;
  const diverging = checkPosition(led, request);
  if (typeof diverging === 'number') return { ...nothing, errorCode: diverging };
  const { stableEnd } = led.replica;
  const state = { highWatermark, lastStableOffset: stableEnd, logStartOffset: log.startOffset };
  if (diverging !== null) return { ...nothing, ...state, errorCode: ErrorCode.NONE, divergingEpoch: diverging };
  const limit = isCommitted ? stableEnd : highWatermark;
  const readLog = (): Uint8Array => readMessages(log, fetchOffset, Math.min(maxBytes, partitionMaxBytes), limit);
  const records = maxBytes <= 0 || fetchOffset >= limit ? NOTHING : broker.logs.attempt(led.replica, readLog);
  if (records === undefined) return { ...nothing, errorCode: broker.logs.errorOf(led.replica) };
  const response = { partitionIndex: partition, errorCode: ErrorCode.NONE, ...state, records };
  if (!isCommitted) return response;
  const abortedTransactions = log.transactions.abortedWithin(fetchOffset, endOfBatches(records, fetchOffset));
  return { ...response, abortedTransactions };
}

/** Returns an error, or where the log departs from what the client has read, or null if the client may read on. */
function checkPosition(
  { replica: { log }, leadership }: Led,
  { fetchOffset, lastFetchedEpoch }: RequestedPartition,
): ErrorNumber | EpochEnd | null {
  // Messages of a later epoch can only have come from another log.
  if (fetchOffset < log.startOffset || lastFetchedEpoch > leadership.epoch) return ErrorCode.OFFSET_OUT_OF_RANGE;
  const end = lastFetchedEpoch < 0 ? null : leadership.endOf(lastFetchedEpoch);
  if (end !== null && (end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset)) return end;
  return fetchOffset > log.endOffset ? ErrorCode.OFFSET_OUT_OF_RANGE : null;
}

/**
 * Reads on where compaction has left only batches without messages. Some clients would ask for the same offset again,
 * since they do not look at the offsets of a batch.
 */
function readMessages(log: PartitionLog, offset: number, maxBytes: number, limit: number): Uint8Array {
  const parts: Uint8Array[] = [];
  for (let from = offset; ;) {
    const batches = log.read(from, maxBytes, limit);
    parts.push(batches);
    if (batches.length === 0 || hasMessages(batches, offset)) break;
    from = endOfBatches(batches, from);
  }
  return parts.length === 1 && parts[0] !== undefined ? parts[0] : Buffer.concat(parts);
}

/** Whether there certainly is a message from this offset on. */
function hasMessages(batches: Uint8Array, from: number): boolean {
  for (const batch of batchesIn(batches)) {
    const { baseOffset, lastOffset, count } = must(readHeader(batch), 'a batch');
    if (count > 0 && (baseOffset >= from || count === lastOffset - baseOffset + 1)) return true;
  }
  return false;
}
