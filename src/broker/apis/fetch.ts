/**
 * Fetch: returns committed messages from an offset on. Waits until there are enough, or until the client's time limit.
 * Sessions are not supported: a client that requests one gets none, and lists all partitions each time.
 */
import { must } from '../../assert.js';
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { fetch } from '../../kafka/protocol/schemas/records.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { batchesIn, countRecords, endOfBatches, readHeader } from '../../kafka/protocol/record-batch.js';
import type { Broker } from '../broker.js';
import type { EpochEnd, PartitionLog } from '../log/partition-log.js';
import { READ_RATE } from '../changing-settings.js';
import type { Exchange } from './exchange.js';
import { READ_COMMITTED } from './offsets.js';
import { findLed, type Led, type NamedTopic } from './topics.js';

type Asked = RequestOf<typeof fetch>;
type AskedPartition = Asked['topics'][number]['partitions'][number];
type Answer = ResponseOf<typeof fetch>;
type PartitionAnswer = Answer['responses'][number]['partitions'][number];

const NOTHING = new Uint8Array(0);
/** Kafka's default of `fetch.max.bytes`. It limits every answer, whatever the client allows. */
const MAX_FETCHED_BYTES = 57_671_680;

export function answerFetch({ broker, header, asked, answer }: Exchange<Asked, Answer>): void {
  if (asked.sessionId !== 0) {
    answer({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, responses: [] });
    return;
  }
  const keys = asked.topics.flatMap((topic) =>
    topic.partitions.flatMap(({ partition }) => {
      const led = findLed(broker, named(topic), partition);
      return typeof led === 'number' ? [] : [led.replica.state.key];
    }),
  );
  let isOpen = true;
  const answerIf = (isDue: boolean): boolean => {
    if (!isOpen) return true;
    const { answers, bytes, hasNews } = read(broker, asked);
    if (!isDue && !hasNews && bytes < Math.min(asked.minBytes, MAX_FETCHED_BYTES)) return false;
    isOpen = false;
    broker.stopAwaiting(keys, look);
    stopClock();
    if (bytes > 0) countRead(broker, answers, bytes);
    const taken = { clientId: header.clientId, bytes, now: broker.shell.now() };
    answer({ responses: answers, throttleTimeMs: broker.quotas.charge(broker.image, READ_RATE, taken) });
    return true;
  };
  const look = (): boolean => answerIf(false);
  let stopClock = (): unknown => undefined;
  if (look()) return;
  stopClock = broker.deadlines.add(broker.shell.now() + asked.maxWaitMs, () => {
    broker.stopAwaiting(keys, look); // even if the last read throws
    answerIf(true);
  });
  broker.awaitMessages(keys, look);
}

function countRead(broker: Broker, answers: Answer['responses'], bytes: number): void {
  let messages = 0;
  for (const { partitions } of answers) {
    for (const { records } of partitions) messages += countRecords(records ?? NOTHING);
  }
  broker.traffic.read.add(messages, bytes, broker.shell.now());
}

function named({ topic, topicId }: Asked['topics'][number]): NamedTopic {
  return { name: topic, topicId };
}

interface Read {
  readonly answers: Answer['responses'];
  readonly bytes: number;
  /** The answer contains something that the client must learn at once. */
  readonly hasNews: boolean;
}

function read(broker: Broker, { topics, isolationLevel, ...asked }: Asked): Read {
  const maxBytes = Math.min(asked.maxBytes, MAX_FETCHED_BYTES);
  const isCommitted = isolationLevel === READ_COMMITTED;
  let bytes = 0;
  let hasNews = false;
  const answers = topics.map((topic) => ({
    topic: topic.topic,
    topicId: topic.topicId,
    partitions: topic.partitions.map((partition) => {
      const answer = readPartition(broker, named(topic), partition, { room: maxBytes - bytes, isCommitted });
      bytes += answer.records?.length ?? 0;
      hasNews ||= answer.errorCode !== ErrorCode.NONE || (answer.divergingEpoch ?? null) !== null;
      return { abortedTransactions: isCommitted ? [] : null, ...answer };
    }),
  }));
  return { answers, bytes, hasNews };
}

function readPartition(
  broker: Broker,
  topic: NamedTopic,
  asked: AskedPartition,
  { room, isCommitted }: { readonly room: number; readonly isCommitted: boolean },
): PartitionAnswer {
  const { partition, currentLeaderEpoch, fetchOffset, partitionMaxBytes } = asked;
  const led = findLed(broker, topic, partition, currentLeaderEpoch);
  const nothing = { partitionIndex: partition, highWatermark: -1, records: NOTHING };
  if (typeof led === 'number') return { ...nothing, errorCode: led };
  const { log, highWatermark } = led.replica;
  const diverging = checkPosition(led, asked);
  if (typeof diverging === 'number') return { ...nothing, errorCode: diverging };
  const { stableEnd } = led.replica;
  const state = { highWatermark, lastStableOffset: stableEnd, logStartOffset: log.startOffset };
  if (diverging !== null) return { ...nothing, ...state, errorCode: ErrorCode.NONE, divergingEpoch: diverging };
  const limit = isCommitted ? stableEnd : highWatermark;
  const readLog = (): Uint8Array => readMessages(log, fetchOffset, Math.min(room, partitionMaxBytes), limit);
  const records = room <= 0 || fetchOffset >= limit ? NOTHING : broker.logs.attempt(led.replica, readLog);
  if (records === undefined) return { ...nothing, errorCode: broker.logs.errorOf(led.replica) };
  const answer = { partitionIndex: partition, errorCode: ErrorCode.NONE, ...state, records };
  if (!isCommitted) return answer;
  const abortedTransactions = log.transactions.abortedWithin(fetchOffset, endOfBatches(records, fetchOffset));
  return { ...answer, abortedTransactions };
}

/** Returns an error, or where the log departs from what the client has read, or null if the client may read on. */
function checkPosition(
  { replica: { log }, leadership }: Led,
  { fetchOffset, lastFetchedEpoch }: AskedPartition,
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
