/** Fetch: returns committed messages from an offset on. Waits until there are enough, or until the client's timeout. */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Request as ReadRequest } from '../../protocol/frames.ts';
import { fetch } from '../../protocol/schemas/records.ts';
import type { Broker } from '../broker.ts';
import {
  CLOSING_EPOCH,
  isIncremental,
  NO_SESSION,
  OPENING_EPOCH,
  wantedIn,
  type FetchSession,
  type SessionPartition,
  type WantedPartition,
} from '../fetch-sessions.ts';
import { brokerSetting } from '../settings/catalog.ts';
import type { PartitionKey } from '../log/partition-state.ts';
import { allowEveryone, defineHandler, type Exchange } from './shared/handler.ts';
import { endpointsFor } from './shared/leader-hints.ts';
import {
  carryOut,
  countRead,
  isEarlyError,
  planRead,
  sendsElsewhere,
  type PartitionResponse,
  type PlannedRead,
} from './shared/partition-reads.ts';
import { READ_COMMITTED, USES_IDS } from './shared/topics.ts';

type Request = RequestOf<typeof fetch>;
type Response = ResponseOf<typeof fetch>;
type FetchExchange = Exchange<typeof fetch>;

export const fetchHandler = defineHandler({
  api: fetch,
  partitions: ['topics', 'partitions', 'partition'],
  // A request need not name the partitions of its session, so each is authorized when it is read.
  authorize: allowEveryone,
  errorResponse: ({ topics }, errorCode) => ({
    responses: topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(({ partition }) => ({ partitionIndex: partition, errorCode, highWatermark: -1 })),
    })),
  }),
  readsOffsetsTopic({ topics, sessionId }, { offsetsTopic, fetchSessions }) {
    if (topics.some(({ topic, topicId }) => offsetsTopic.isNamed(topic, topicId))) return true;
    const session = offsetsTopic.wasRead ? fetchSessions.find(sessionId) : undefined;
    return [...(session?.partitions.values() ?? [])].some(({ topic }) =>
      offsetsTopic.isNamed(topic.name, topic.topicId),
    );
  },
  handle(exchange) {
    const { broker, header, request, respond } = exchange;
    const { fetchSessions } = broker;
    if (!isIncremental(request)) fetchSessions.close(request.sessionId);
    const session = isIncremental(request)
      ? fetchSessions.resume(request, header.version >= USES_IDS, broker.shell.now())
      : null;
    if (typeof session === 'number') respond({ errorCode: session, responses: [] });
    else if (session === null) fetchAll(exchange);
    else fetchChanges(exchange, session);
  },
});

function fetchAll(exchange: FetchExchange): void {
  const { broker, header, request } = exchange;
  const wanted = wantedIn(request);
  whenDue(
    exchange,
    null,
    () => wanted,
    (reads) => {
      const results = readAll(exchange, reads);
      const opens = request.sessionEpoch === OPENING_EPOCH;
      const session = opens
        ? broker.fetchSessions.open(
            results.map(({ read }) => read.wanted),
            header.version >= USES_IDS,
            broker.shell.now(),
          )
        : null;
      const partitions = [...(session?.partitions.values() ?? [])];
      for (const [index, result] of results.entries()) {
        const partition = partitions[index];
        if (partition !== undefined) note(broker, partition, result);
      }
      send(exchange, session?.id ?? NO_SESSION, results);
    },
  );
}

function fetchChanges(exchange: FetchExchange, session: FetchSession): void {
  const { broker, access, respond } = exchange;
  const { epoch } = session;
  // The ACLs may have changed, or another user may have sent the request.
  if (!access.isUnrestricted) for (const partition of session.partitions.values()) broker.fetchSessions.wake(partition);
  const awake = (): SessionPartition[] => [...session.awake].sort((one, other) => one.turn - other.turn);
  whenDue(exchange, session, awake, (reads) => {
    if (session.epoch !== epoch) {
      respond({ errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH, sessionId: session.id, responses: [] });
      return;
    }
    const changes = readAll(exchange, reads).filter((result) => note(broker, result.read.wanted, result));
    // Partitions with messages go to the end, so that none starves when responses are full.
    for (const { read } of changes) if (read.bytes > 0) read.wanted.turn = session.turns += 1;
    send(exchange, session.id, changes);
  });
}

/** Calls `done` once, when the fetch can be completed. `wanted` returns the partitions that may have changed. */
function whenDue<Wanted extends WantedPartition>(
  exchange: FetchExchange,
  session: FetchSession | null,
  wanted: () => readonly Wanted[],
  done: (reads: readonly PlannedRead<Wanted>[]) => void,
): void {
  const { broker, request } = exchange;
  const minBytes = Math.min(request.minBytes, maxBytesOf(exchange));
  const first = plan(exchange, wanted());
  const isPointless = first.every(isEarlyError) && first.length === (session?.partitions.size ?? first.length);
  const bytes = first.reduce((sum, read) => sum + read.bytes, 0);
  if (
    request.maxWaitMs <= 0 ||
    isPointless ||
    bytes >= minBytes ||
    isEnough(
      first.filter((read) => !isEarlyError(read)),
      minBytes,
    )
  ) {
    done(first);
    return;
  }
  const known = new Set(first.filter(isEarlyError).map((read) => read.wanted));
  const hadMessages = new Set(first.filter(({ extent }) => extent !== undefined).map((read) => read.wanted));
  const keys = first.flatMap(({ replica }) => replica?.state.key ?? []);
  const onWake = (key: PartitionKey): void => {
    keys.push(key);
    broker.awaitMessages([key], poll);
  };
  let isOpen = true;
  const stop = (): void => {
    isOpen = false;
    stopClock();
    broker.stopAwaiting(keys, poll);
    if (session?.onWake === onWake) session.onWake = null;
  };
  const poll = (): boolean => {
    if (!isOpen) return true;
    const reads = plan(exchange, wanted());
    // Kafka notices a negative limit only when it reads.
    const open = reads.filter((read) => !known.has(read.wanted) && read.errorCode !== ErrorCode.UNKNOWN_SERVER_ERROR);
    const hasRolled = open.some((read) => beginsSegment(read) && !hadMessages.has(read.wanted));
    if (!hasRolled && !isEnough(open, minBytes)) return false;
    stop();
    done(reads);
    return true;
  };
  const stopClock = broker.waits.endFetchBy(exchange, broker.shell.now() + request.maxWaitMs, () => {
    stop();
    done(plan(exchange, wanted()));
  });
  broker.awaitMessages(keys, poll);
  if (session !== null) session.onWake = onWake;
}

/**
 * Whether the read starts a newly rolled segment. Kafka completes a delayed fetch when the segment in which it started
 * is rolled.
 */
function beginsSegment({ extent, replica }: PlannedRead): boolean {
  return extent?.position === 0 && extent.segment !== replica?.log.segments[0];
}

/**
 * Whether the fetch can complete. A response never spans segments, so waiting cannot add data for a partition that is
 * read from an older segment.
 */
function isEnough(reads: readonly PlannedRead[], minBytes: number): boolean {
  let bytes = 0;
  for (const read of reads) {
    const { errorCode, extent, wanted } = read;
    if (errorCode !== ErrorCode.NONE || sendsElsewhere(read) || extent?.isBehind === true) return true;
    bytes += Math.min(extent?.readable ?? 0, Math.max(0, wanted.request.partitionMaxBytes));
  }
  return bytes >= minBytes;
}

function plan<Wanted extends WantedPartition>(
  exchange: FetchExchange,
  wanted: readonly Wanted[],
): PlannedRead<Wanted>[] {
  const isCommitted = exchange.request.isolationLevel === READ_COMMITTED;
  let maxBytes = maxBytesOf(exchange);
  let isFirst = true;
  const reads = wanted.map((partition) => {
    const read = planRead(exchange, partition, { maxBytes, isFirst, isCommitted });
    if (!isEarlyError(read)) maxBytes = Math.max(0, maxBytes - read.bytes);
    isFirst &&= read.bytes === 0;
    return read;
  });
  const rankOf = (read: PlannedRead): number =>
    read.errorCode === ErrorCode.UNKNOWN_TOPIC_ID ? 1 : 2 * Number(isEarlyError(read));
  return reads.some(isEarlyError) ? reads.sort((one, other) => rankOf(one) - rankOf(other)) : reads;
}

interface Result<Wanted extends WantedPartition = WantedPartition> {
  readonly read: PlannedRead<Wanted>;
  readonly response: PartitionResponse;
}

function readAll<Wanted extends WantedPartition>(
  exchange: FetchExchange,
  reads: readonly PlannedRead<Wanted>[],
): Result<Wanted>[] {
  const isCommitted = exchange.request.isolationLevel === READ_COMMITTED;
  return reads.map((read) => ({ read, response: carryOut(exchange, read, isCommitted) }));
}

/** Records the state sent to the consumer for a session partition. Returns whether it has changed. */
function note(broker: Broker, partition: SessionPartition, { read, response }: Result): boolean {
  const { errorCode, highWatermark, logStartOffset = -1 } = response;
  const hasMoved = highWatermark !== partition.highWatermark || logStartOffset !== partition.logStartOffset;
  Object.assign(partition, { highWatermark, logStartOffset });
  if (errorCode !== ErrorCode.NONE || read.replica === undefined || sendsElsewhere(read)) return true;
  if (partition.request.fetchOffset >= highWatermark) broker.fetchSessions.rest(partition, read.replica.state.key);
  return hasMoved || read.bytes > 0 || read.skipsTo !== undefined;
}

function send(exchange: FetchExchange, sessionId: number, results: readonly Result[]): void {
  const partitions = results.map(({ response }) => response);
  const throttleTimeMs = exchange.isOwn ? 0 : countRead(exchange, partitions);
  const responses: Response['responses'] = byTopic(results.map(({ read, response }) => [read.wanted.topic, response]));
  exchange.respond({ sessionId, responses, throttleTimeMs, ...endpointsFor(exchange, partitions) });
}

/** Groups partitions by topic. Only adjacent ones share an entry, since the partition order is significant. */
function byTopic<Partition>(entries: readonly (readonly [WantedPartition['topic'], Partition])[]) {
  const topics: { topic: string; topicId: string; partitions: Partition[] }[] = [];
  for (const [{ name, topicId }, partition] of entries) {
    const last = topics.at(-1);
    if (last?.topic === name && last.topicId === topicId) last.partitions.push(partition);
    else topics.push({ topic: name, topicId, partitions: [partition] });
  }
  return topics;
}

/**
 * Turns a Fetch into one that names all its partitions and has no session. The consumer learns from the response that
 * its session has ended. Other requests stay as they are.
 */
export function withoutSession<Received extends ReadRequest>(broker: Broker, received: Received): Received {
  if (received.api.key !== fetch.key) return received;
  const request = received.message as Request;
  const { fetchSessions } = broker;
  const usesIds = received.header.version >= USES_IDS;
  const session = isIncremental(request) ? fetchSessions.resume(request, usesIds, broker.shell.now()) : null;
  if (typeof session === 'number') return received;
  const wanted = session === null ? wantedIn(request) : [...session.partitions.values()];
  fetchSessions.close(request.sessionId);
  const topics = byTopic(wanted.map(({ topic, request }) => [topic, request]));
  return {
    ...received,
    message: { ...request, topics, forgottenTopicsData: [], sessionId: NO_SESSION, sessionEpoch: CLOSING_EPOCH },
  };
}

/** The broker's limit holds for every response, whatever the client allows. */
function maxBytesOf({ broker, request }: FetchExchange): number {
  return Math.min(request.maxBytes, brokerSetting(broker.options, 'fetch.max.bytes'));
}
