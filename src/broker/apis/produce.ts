/** Produce: appends a batch to each partition, and responds once as many replicas have it as the client requested. */
import { must } from '../../assert.js';
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import type { Request } from '../../kafka/protocol/frames.js';
import { readHeader } from '../../kafka/protocol/record-batch.js';
import { produce } from '../../kafka/protocol/schemas/records.js';
import { findUnkeyed } from '../../kafka/protocol/stored-records.js';
import type { Broker } from '../broker.js';
import { WRITE_RATE } from '../changing-settings.js';
import type { Leadership } from '../replication/leadership.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler, type Exchange, type RequestContext } from './shared/handler.js';
import { findLed, findTopic, type NamedTopic } from './shared/topics.js';
import { confirmPartition } from './shared/transactions.js';

type Response = ResponseOf<typeof produce>;
type PartitionResponse = Response['responses'][number]['partitionResponses'][number];

const ALL_IN_SYNC = -1;
const NO_ACKS = 0;
const NOTHING = new Uint8Array(0);
const NEEDS_KEY = 'A compacted topic takes no messages without a key.';

export const produceHandler = defineHandler({
  api: produce,
  partitions: ['topicData', 'partitionData', 'index'],
  authorize: ({ transactionalId }, access) =>
    (transactionalId === null ? ErrorCode.NONE : access.transactionalId(Operation.Write, transactionalId)) || {
      topicData: (topic) => access.topic(Operation.Write, topic),
    },
  errorResponse: ({ topicData }, errorCode) => ({
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({ index, errorCode })),
    })),
  }),
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const { acks, timeoutMs, topicData, transactionalId } = request;
    const deadline = broker.shell.now() + timeoutMs;
    const responses = topicData.map(({ name, topicId }) => ({
      name,
      topicId,
      partitionResponses: [] as PartitionResponse[],
    }));
    let open = topicData.reduce((sum, { partitionData }) => sum + partitionData.length, 0);
    const respondIfDone = (): void => {
      if (open === 0) respond({ responses, throttleTimeMs: throttleTimeOf(exchange) });
    };
    respondIfDone();
    for (const [place, topic] of topicData.entries()) {
      for (const { index, records } of topic.partitionData) {
        write(exchange, { topic, index, records, acks, deadline, transactionalId }, (partition) => {
          responses[place]?.partitionResponses.push(partition);
          open -= 1;
          respondIfDone();
        });
      }
    }
  },
});

interface Write {
  readonly topic: NamedTopic;
  readonly index: number;
  readonly records: Uint8Array | null;
  readonly acks: number;
  /** If not all in-sync replicas have the batch by then, the client learns that the outcome is unknown. */
  readonly deadline: number;
  readonly transactionalId: string | null;
}

/** With `acks=0` the response is not sent. */
export function wantsResponse({ api, message }: Request): boolean {
  return api.key !== produce.key || (message as RequestOf<typeof produce>).acks !== NO_ACKS;
}

/** Describes the first error of a response to Produce. */
export function findProduceError(response: object): string | null {
  const partitions = (response as Response).responses.flatMap(({ partitionResponses }) => partitionResponses);
  const failed = partitions.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed === undefined) return null;
  const name = Object.entries(ErrorCode).find(([, code]) => code === failed.errorCode)?.[0];
  return `a write with acks=0 failed with ${name ?? `error ${failed.errorCode}`}`;
}

/** How long the client should pause to keep its quota. */
function throttleTimeOf({ broker, header, request }: Exchange<typeof produce>): number {
  let bytes = 0;
  for (const { partitionData } of request.topicData) {
    for (const { records } of partitionData) bytes += records?.length ?? 0;
  }
  return broker.quotas.charge(broker.image, WRITE_RATE, { clientId: header.clientId, bytes, now: broker.shell.now() });
}

function write(exchange: RequestContext, request: Write, done: (response: PartitionResponse) => void): void {
  const { broker } = exchange;
  const appended = append(broker, request, null);
  if (appended !== 'unconfirmed') {
    finish(broker, request, appended, done);
    return;
  }
  const { producerId, producerEpoch } = must(readHeader(request.records ?? NOTHING), 'a batch that was checked');
  const topic = must(findTopic(broker, request.topic), 'the topic of a partition that is led here').info.name;
  const { transactionalId } = request;
  if (transactionalId === null) {
    finish(broker, request, ErrorCode.INVALID_TXN_STATE, done);
    return;
  }
  const producer = { transactionalId, producerId, producerEpoch };
  confirmPartition(exchange, producer, { topic, partition: request.index }, (confirmed) => {
    if (typeof confirmed === 'number') finish(broker, request, confirmed, done);
    else {
      const next = append(broker, request, confirmed.number);
      finish(broker, request, next === 'unconfirmed' ? ErrorCode.INVALID_TXN_STATE : next, done);
    }
  });
}

function finish(
  broker: Broker,
  request: Write,
  appended: Appended | ErrorNumber,
  done: (response: PartitionResponse) => void,
): void {
  const { index, acks, deadline } = request;
  if (typeof appended === 'number') {
    const reasons = appended === ErrorCode.INVALID_RECORD ? reasonsFor(broker, request) : {};
    done({ index, errorCode: appended, baseOffset: -1, ...reasons });
    return;
  }
  const { lastOffset, leadership, ...placed } = appended;
  if (acks !== ALL_IN_SYNC) {
    done({ index, errorCode: ErrorCode.NONE, ...placed });
    return;
  }
  leadership.whenCommitted(lastOffset, broker.deadlines, deadline, (errorCode) => {
    done({ index, errorCode, ...(errorCode === ErrorCode.NONE ? placed : { baseOffset: -1 }) });
  });
}

/** Names the messages that make a batch invalid, so that the producer can send the others again. */
function reasonsFor(
  broker: Broker,
  { topic, index, records }: Write,
): Pick<PartitionResponse, 'recordErrors' | 'errorMessage'> {
  const led = findLed(broker, topic, index);
  const isCompacted = typeof led !== 'number' && led.replica.state.compaction !== null;
  const places = isCompacted && records !== null && records.length > 0 ? findUnkeyed(records) : null;
  if (places === null || places.length === 0) return {};
  const recordErrors = places.map((batchIndex) => ({ batchIndex, batchIndexErrorMessage: NEEDS_KEY }));
  return { recordErrors, errorMessage: NEEDS_KEY };
}

interface Appended extends Pick<PartitionResponse, 'baseOffset' | 'logAppendTimeMs' | 'logStartOffset'> {
  readonly lastOffset: number;
  readonly leadership: Leadership;
}

/** `transaction`: see `Leadership.append`. */
function append(
  broker: Broker,
  { topic, index, records, acks }: Write,
  transaction: number | null,
): Appended | ErrorNumber | 'unconfirmed' {
  if (acks < ALL_IN_SYNC || acks > 1) return ErrorCode.INVALID_REQUIRED_ACKS;
  const led = findLed(broker, topic, index);
  if (typeof led === 'number') return led;
  const { replica, leadership } = led;
  if (records === null || records.length === 0) return ErrorCode.INVALID_RECORD;
  if (!broker.logs.hasRoom(records.length)) return ErrorCode.KAFKA_STORAGE_ERROR;
  const { endOffset } = replica.log;
  const appended =
    broker.logs.attempt(replica, () =>
      leadership.append(records, { acks, unixMs: broker.shell.unixMs(), transaction }),
    ) ?? ErrorCode.KAFKA_STORAGE_ERROR;
  if (typeof appended === 'number' || appended === 'unconfirmed') return appended;
  const messages = replica.log.endOffset - endOffset;
  // A repeated batch is already in the log, and is not counted again.
  if (messages > 0) broker.traffic.written.add(messages, records.length, broker.shell.now());
  broker.grew(replica, records.length);
  return { ...appended, leadership, logStartOffset: replica.log.startOffset };
}
