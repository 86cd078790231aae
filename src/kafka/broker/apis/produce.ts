/** Produce: appends a batch to each partition, and responds once as many replicas have it as the client requested. */
import { must } from '../../../base/errors/assert.ts';
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { CODECS, ZSTD } from '../../protocol/compression.ts';
import { ErrorCode, errorName, type ErrorNumber } from '../../protocol/error-codes.ts';
import type { Request } from '../../protocol/frames.ts';
import { compressionOf, HEADER_BYTES, onlyBatchIn, readHeader, sizeOfBatch } from '../../protocol/record-batch.ts';
import { produce } from '../../protocol/schemas/records.ts';
import type { Broker } from '../broker.ts';
import { WRITE_RATE } from '../client-quotas.ts';
import { withHint } from '../findings/error-hints.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { validateBatch, type Refusal } from '../log/log-validator.ts';
import type { Appended } from '../replication/leadership.ts';
import { Operation } from '../security/access-rules.ts';
import { noteWrite } from './shared/advice.ts';
import { confirmBatch, isHeldUp, needsConfirmation } from './shared/first-batches.ts';
import { defineHandler, type Exchange } from './shared/handler.ts';
import { currentLeaderOf, endpointsFor } from './shared/leader-hints.ts';
import {
  findLeaderReplica,
  findTopic,
  findLeaderReplicaIn,
  isUnknownPartition,
  type LeaderReplica,
  type NamedTopic,
} from './shared/topics.ts';

type ProduceExchange = Exchange<typeof produce>;
type Response = ResponseOf<typeof produce>;
type PartitionResponse = Response['responses'][number]['partitionResponses'][number];

const ALL_IN_SYNC = -1;
const NO_ACKS = 0;
const NOTHING = new Uint8Array(0);
/** The versions that introduced format 2, Zstandard, and hints at the new leader. */
const NEEDS_FORMAT_2 = 3;
const KNOWS_ZSTD = 7;
const NAMES_LEADER = 10;
/** With these errors, Kafka does not say where the log starts. */
const WITHOUT_LOG_START: readonly number[] = [
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
];

export const produceHandler = defineHandler({
  api: produce,
  partitions: ['topicData', 'partitionData', 'index'],
  authorize: (request, access) =>
    (request.transactionalId !== null && isTransactional(request)
      ? access.transactionalId(Operation.Write, request.transactionalId)
      : ErrorCode.NONE) || {
      topicData: (topic) => access.topic(Operation.Write, topic),
    },
  errorResponse,
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const errorOfAll = findErrorOfAll(exchange);
    if (errorOfAll !== null) {
      respond(errorResponse(request, errorOfAll));
      return;
    }
    const deadline = broker.shell.now() + request.timeoutMs;
    const topics = collectWrites(exchange);
    const responses = topics.map(({ topic: { name, topicId } }) => ({
      name,
      topicId,
      partitionResponses: [] as PartitionResponse[],
    }));
    let open = topics.reduce((sum, { writes }) => sum + writes.length, 0);
    const respondIfDone = (): void => {
      if (open > 0) return;
      const endpoints = endpointsFor(
        exchange,
        responses.flatMap(({ partitionResponses }) => partitionResponses),
      );
      respond({ responses, throttleTimeMs: throttleTimeOf(exchange), ...endpoints });
    };
    respondIfDone();
    for (const [topicIndex, { topic, writes }] of topics.entries()) {
      for (const { index, batch, errorCode } of writes) {
        const done = (outcome: Outcome): void => {
          const refused = errorCode === null ? outcome : { errorCode };
          responses[topicIndex]?.partitionResponses.push(responseOf(exchange, topic, index, refused));
          open -= 1;
          respondIfDone();
        };
        if (batch === null) done({ errorCode: ErrorCode.NONE });
        else write(exchange, { topic, index, batch, deadline, done });
      }
    }
  },
});

function errorResponse({ topicData }: RequestOf<typeof produce>, errorCode: number): Response {
  return {
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({ index, errorCode, baseOffset: -1 })),
    })),
  };
}

function isTransactional({ topicData }: RequestOf<typeof produce>): boolean {
  return topicData.some(({ partitionData }) =>
    partitionData.some(({ records }) => readHeader(records ?? NOTHING)?.isTransactional),
  );
}

/** Finds a batch error for which Kafka refuses all batches of the request. */
function findErrorOfAll(exchange: ProduceExchange): ErrorNumber | null {
  const { broker, header, request } = exchange;
  if (request.transactionalId === null && isTransactional(request))
    return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  if (!broker.options.strict) return null;
  for (const topic of request.topicData) {
    for (const { index, records } of topic.partitionData) {
      const isKnown = !isUnknownPartition(findLeaderReplicaIn(exchange, topic, index));
      const errorCode = findFatalError(records ?? NOTHING, isKnown, header.version);
      if (errorCode !== null && refusesLikeKafka(exchange, 'unreadable-batch', describeUnreadable)) return errorCode;
    }
  }
  return null;
}

function findFatalError(records: Uint8Array, isKnownPartition: boolean, version: number): ErrorNumber | null {
  if (sizeOfBatch(records, 0) === 'corrupt') return ErrorCode.CORRUPT_MESSAGE;
  const batch = onlyBatchIn(records);
  if (typeof batch === 'string' || !isKnownPartition) return null;
  const compression = version < KNOWS_ZSTD ? compressionOf(batch) : null;
  const isUnreadable = compression !== ZSTD && (batch.length < HEADER_BYTES || (compression ?? 0) >= CODECS.length);
  return isUnreadable ? ErrorCode.UNKNOWN_SERVER_ERROR : null;
}

function describeUnreadable(): string {
  return 'sent a batch whose header cannot be read; Apache Kafka refuses all batches of the request';
}

/** If a request repeats a partition, Kafka writes the last readable batch and reports the last error. */
interface Entry {
  readonly index: number;
  batch: Uint8Array | null;
  errorCode: ErrorNumber | null;
}

function collectWrites(exchange: ProduceExchange): { readonly topic: NamedTopic; readonly writes: Entry[] }[] {
  const topics = new Map<string, { topic: NamedTopic; writes: Entry[]; known: Map<number, Entry> }>();
  for (const { name, topicId, partitionData } of exchange.request.topicData) {
    const own = topics.get(name || topicId) ?? {
      topic: { name, topicId },
      writes: [],
      known: new Map<number, Entry>(),
    };
    if (partitionData.length > 0) topics.set(name || topicId, own);
    for (const { index, records } of partitionData) {
      let entry = own.known.get(index);
      if (entry === undefined || !refusesLikeKafka(exchange, 'repeated-partition', describeRepetition)) {
        entry = { index, batch: null, errorCode: null };
        own.known.set(index, entry);
        own.writes.push(entry);
      }
      const batch = unwrap(exchange, own.topic, index, records ?? NOTHING);
      if (typeof batch === 'number') entry.errorCode = batch;
      else entry.batch = batch;
    }
  }
  return [...topics.values()];
}

function describeRepetition(): string {
  return 'sent several batches for one partition in one request; Apache Kafka writes only the last';
}

/** Makes the checks that Kafka makes before it looks for the partition's leader. */
function unwrap(
  exchange: ProduceExchange,
  topic: NamedTopic,
  index: number,
  records: Uint8Array,
): Uint8Array | ErrorNumber {
  const { version } = exchange.header;
  const leaderReplica = findLeaderReplicaIn(exchange, topic, index);
  if (isUnknownPartition(leaderReplica)) return leaderReplica;
  if (exchange.broker.offsetsTopic.isNamed(topic.name, topic.topicId)) return ErrorCode.INVALID_TOPIC_EXCEPTION;
  const batch = onlyBatchIn(records);
  if (batch === 'oldFormat')
    return version < NEEDS_FORMAT_2 ? ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT : ErrorCode.INVALID_RECORD;
  if (version < KNOWS_ZSTD && sizeOfBatch(records, 0) !== 0 && compressionOf(records) === ZSTD) {
    const describe = (): string =>
      `sent Zstandard in version ${version} of Produce; Apache Kafka responds with UNSUPPORTED_COMPRESSION_TYPE`;
    if (refusesLikeKafka(exchange, 'zstd-in-old-version', describe)) return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
  }
  if (batch === 'corrupt') return ErrorCode.CORRUPT_MESSAGE;
  return batch === 'invalid' ? ErrorCode.INVALID_RECORD : batch;
}

type Outcome = Refusal & Partial<Pick<PartitionResponse, 'baseOffset' | 'logAppendTimeMs' | 'logStartOffset'>>;

interface Write {
  readonly topic: NamedTopic;
  readonly index: number;
  readonly batch: Uint8Array;
  /** If not all in-sync replicas have the batch by then, the client learns that the outcome is unknown. */
  readonly deadline: number;
  readonly done: (outcome: Outcome) => void;
}

function responseOf(
  { broker, header: { version } }: ProduceExchange,
  topic: NamedTopic,
  index: number,
  outcome: Outcome,
): PartitionResponse {
  const response = { index, baseOffset: -1, ...outcome };
  const hasMoved = outcome.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER && version >= NAMES_LEADER;
  return hasMoved
    ? { ...response, currentLeader: currentLeaderOf(broker, findTopic(broker, topic)?.info.name ?? '', index) }
    : response;
}

/** With `acks=0` the response is not sent. */
export function wantsResponse({ api, message }: Request): boolean {
  return api.key !== produce.key || (message as RequestOf<typeof produce>).acks !== NO_ACKS;
}

/**
 * Whether the batch is already appended when the handler returns, so that only replication remains. A transactional
 * write may have to query the metadata first.
 */
export function isWrittenAtOnce({ api, message }: Request): boolean {
  return api.key === produce.key && (message as RequestOf<typeof produce>).transactionalId === null;
}

/** Describes the first error of a response to Produce. */
export function findProduceError(response: object): string | null {
  const partitions = (response as Response).responses.flatMap(({ partitionResponses }) => partitionResponses);
  const failed = partitions.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  return failed === undefined ? null : `a write with acks=0 failed with ${errorName(failed.errorCode)}`;
}

/** How long the client should pause to keep its quota. */
function throttleTimeOf({ broker, header, access, request, isOwn }: Exchange<typeof produce>): number {
  if (isOwn) return 0;
  let bytes = 0;
  for (const { partitionData } of request.topicData) {
    for (const { records } of partitionData) bytes += records?.length ?? 0;
  }
  return broker.quotas.charge(broker.image, WRITE_RATE, {
    user: access.user,
    clientId: header.clientId,
    bytes,
    now: broker.shell.now(),
  });
}

/** `transaction`: see `Leadership.append`. */
function write(exchange: ProduceExchange, request: Write, transaction: number | null = null): void {
  const { broker } = exchange;
  const { acks } = exchange.request;
  const { topic, index, deadline, done } = request;
  const leaderReplica =
    acks < ALL_IN_SYNC || acks > 1 ? ErrorCode.INVALID_REQUIRED_ACKS : findLeaderReplica(broker, topic, index);
  if (typeof leaderReplica === 'number') {
    done({ errorCode: leaderReplica });
    return;
  }
  const isFirst = transaction === null && beginsTransaction(exchange, leaderReplica, request.batch);
  const appended = isFirst ? 'unconfirmed' : append(exchange, leaderReplica, request.batch, transaction);
  const logStartOffset = leaderReplica.replica.log.startOffset;
  if (appended === 'unconfirmed') confirm(exchange, request, leaderReplica);
  else if ('errorCode' in appended)
    done(WITHOUT_LOG_START.includes(appended.errorCode) ? appended : { ...appended, logStartOffset });
  else {
    const { baseOffset, lastOffset, logAppendTimeMs } = appended;
    const finish = (errorCode: ErrorNumber): void => done({ errorCode, baseOffset, logAppendTimeMs, logStartOffset });
    if (acks === ALL_IN_SYNC) leaderReplica.leadership.whenCommitted(lastOffset, broker.deadlines, deadline, finish);
    else finish(ErrorCode.NONE);
  }
}

function explained(exchange: ProduceExchange, { hint, ...refusal }: Refusal): Refusal {
  if (hint === undefined) return refusal;
  return { ...refusal, errorMessage: withHint(exchange, refusal.errorMessage ?? '', hint) };
}

function beginsTransaction(exchange: ProduceExchange, { replica }: LeaderReplica, batch: Uint8Array): boolean {
  const header = exchange.request.transactionalId === null ? null : readHeader(batch);
  return header !== null && needsConfirmation(exchange, replica.log, header);
}

/** Writes the first batch of a transaction once the metadata has confirmed its partition. */
function confirm(exchange: ProduceExchange, request: Write, { replica }: LeaderReplica): void {
  const { transactionalId } = exchange.request;
  if (transactionalId === null) {
    request.done({ errorCode: ErrorCode.INVALID_TXN_STATE });
    return;
  }
  const batch = must(readHeader(request.batch), 'a batch that was checked');
  confirmBatch(exchange, { transactionalId, replica, batch }, (confirmed) => {
    // Kafka detects this error in the log, so it reports the log start offset. It detects the other errors before it
    // opens the log.
    const logStartOffset = confirmed === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER ? replica.log.startOffset : -1;
    if (typeof confirmed === 'number') request.done({ errorCode: confirmed, logStartOffset });
    else write(exchange, request, confirmed.number);
  });
}

function append(
  exchange: ProduceExchange,
  { replica, leadership }: LeaderReplica,
  given: Uint8Array,
  transaction: number | null,
): Appended | Refusal | 'unconfirmed' {
  const { broker, request } = exchange;
  const { state, log } = replica;
  if (request.acks === ALL_IN_SYNC && state.isr.length < state.minInsyncReplicas)
    return { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS };
  if (given.length < HEADER_BYTES) return { errorCode: ErrorCode.CORRUPT_MESSAGE };
  const unixMs = broker.shell.unixMs();
  const refuses = (rule: string, describe: () => string): boolean => refusesBatch(exchange, rule, describe);
  const release = exchange.isOwn ? null : broker.settings.release;
  const batch = validateBatch(given, state, { unixMs, isStrict: broker.options.strict, release, refuses });
  if ('errorCode' in batch) return explained(exchange, batch);
  if (transaction === null && isHeldUp(exchange, replica, batch))
    return { errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER };
  if (!broker.logs.hasRoom(batch.length)) return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
  const { endOffset } = log;
  const appended = broker.logs.attempt(replica, () => leadership.append(batch, { unixMs, transaction }));
  countWritten(broker, replica, log.endOffset - endOffset, batch.length);
  if (log.endOffset > endOffset) noteWrite(exchange, request.acks, state, batch);
  if (appended === undefined) return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
  return typeof appended === 'number' ? { errorCode: appended } : appended;
}

/** A helper's message causes a finding only if it is refused. */
function refusesBatch({ broker, header, isOwn }: ProduceExchange, rule: string, describe: () => string): boolean {
  return refusesLikeKafka({ broker, header, isOwn: broker.options.strict ? undefined : isOwn }, rule, describe);
}

/** Counts a write in the traffic. A duplicate batch is already in the log, and is not counted again. */
function countWritten(broker: Broker, replica: LeaderReplica['replica'], messages: number, bytes: number): void {
  if (messages === 0) return;
  const { written, byTopic } = broker.traffic;
  written.add(messages, bytes, broker.shell.now());
  byTopic.set(replica.state.topic, messages + (byTopic.get(replica.state.topic) ?? 0));
  broker.grew(replica, bytes);
}
