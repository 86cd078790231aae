/** ShareFetch: applies a member's acknowledgements, and locks further messages for it. Waits until there are some. */
import type { RequestOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { shareFetch } from '../../protocol/schemas/share-records.ts';
import { acquireFrom, readableBytes, type Taken } from '../share/acquiring.ts';
import type { SharePartition } from '../share/share-partitions.ts';
import { CLOSING_EPOCH, OPENING_EPOCH, type SharedPartition, type ShareSession } from '../share/share-sessions.ts';
import {
  acknowledge,
  authorizeMember,
  findShared,
  memberOf,
  partitionsIn,
  responseOf,
  type PartitionOutcome,
} from './shared/acknowledgements.ts';
import { defineHandler, topLevelError, type Exchange } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { countRead } from './shared/partition-reads.ts';

type FetchExchange = Exchange<typeof shareFetch>;
type Fetched = PartitionOutcome & Taken;

const RECORD_LIMIT = 1;
const NOTHING: Taken = { records: new Uint8Array(0), acquiredRecords: [] };

export const shareFetchHandler = defineHandler({
  api: shareFetch,
  feature: 'share.version',
  partitions: ['topics', 'partitions', 'partitionIndex'],
  authorize: authorizeMember,
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const named = partitionsIn(request);
    const acknowledged = named.filter(({ acknowledgementBatches }) => acknowledgementBatches.length > 0);
    const session = sessionOf(exchange, acknowledged.length > 0);
    if (typeof session === 'number') {
      // As in Kafka, the error is delayed so that a client without a session does not retry in a tight loop.
      const waitMs = session === ErrorCode.SHARE_SESSION_LIMIT_REACHED ? request.maxWaitMs : 0;
      broker.deadlines.add(broker.shell.now() + waitMs, () => respond({ errorCode: session, responses: [] }));
      return;
    }
    const forgotten = request.forgottenTopicsData.flatMap(({ topicId, partitions }) =>
      partitions.map((partitionIndex) => ({ topicId, partitionIndex })),
    );
    session.update(named, forgotten);
    const results: { outcomes?: readonly PartitionOutcome[]; fetched?: readonly Fetched[] } = {};
    const finish = (part: typeof results): void => {
      const { outcomes, fetched } = Object.assign(results, part);
      if (outcomes !== undefined && fetched !== undefined) send(exchange, session, outcomes, fetched);
    };
    acknowledge(exchange, session, acknowledged, (outcomes) => finish({ outcomes }));
    const isIdle = request.shareSessionEpoch === CLOSING_EPOCH || request.maxRecords <= 0 || request.maxBytes <= 0;
    if (isIdle) finish({ fetched: [] });
    else fetch(exchange, session, (fetched) => finish({ fetched }));
  },
});

function sessionOf({ broker, request, connection }: FetchExchange, acknowledges: boolean): ShareSession | ErrorNumber {
  const member = memberOf(request);
  if (member === null || isRenewingAndFetching(request)) return ErrorCode.INVALID_REQUEST;
  if (request.shareSessionEpoch !== OPENING_EPOCH)
    return broker.shareSessions.resume(member, request.shareSessionEpoch);
  if (acknowledges) return ErrorCode.INVALID_REQUEST;
  // A session that is opened after its connection has closed would never be cleaned up.
  return connection?.isClosed === true
    ? ErrorCode.SHARE_SESSION_NOT_FOUND
    : broker.shareSessions.open(member, connection);
}

function isRenewingAndFetching({
  isRenewAck,
  maxBytes,
  minBytes,
  maxRecords,
  maxWaitMs,
}: RequestOf<typeof shareFetch>): boolean {
  return isRenewAck && [maxBytes, minBytes, maxRecords, maxWaitMs].some((limit) => limit !== 0);
}

interface Source {
  readonly wanted: SharedPartition;
  readonly shared: SharePartition | ErrorNumber;
}

function fetch(exchange: FetchExchange, session: ShareSession, done: (fetched: readonly Fetched[]) => void): void {
  const { sharePartitions, shell } = exchange.broker;
  const deadline = shell.now() + exchange.request.maxWaitMs;
  const open = (wanted: SharedPartition, opened: (source: Source) => void): void => {
    const leaderReplica = findShared(exchange, wanted);
    const find = (): SharePartition | undefined =>
      typeof leaderReplica === 'number' ? undefined : sharePartitions.find(session.groupId, leaderReplica.replica);
    const claimed = (errorCode: ErrorNumber): void => {
      wanted.isClaimed = errorCode === ErrorCode.NONE;
      opened({ wanted, shared: errorCode || (find() ?? ErrorCode.NOT_LEADER_OR_FOLLOWER) });
    };
    if (typeof leaderReplica === 'number') claimed(leaderReplica);
    else if (wanted.isClaimed === true && find()?.deliveries) claimed(ErrorCode.NONE);
    // A group that begins at the end must not begin before it.
    else if (!leaderReplica.leadership.hasReliableHighWatermark) claimed(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    else sharePartitions.claim(session.groupId, leaderReplica.replica, leaderReplica.leadership, claimed);
  };
  mapConcurrently(session.partitions, open, (sources) => awaitMessages(exchange, session, { sources, deadline }, done));
}

function awaitMessages(
  exchange: FetchExchange,
  session: ShareSession,
  { sources, deadline }: { readonly sources: readonly Source[]; readonly deadline: number },
  done: (fetched: readonly Fetched[]) => void,
): void {
  const { broker, request } = exchange;
  const leaderReplica = sources.flatMap(({ shared }) => (typeof shared === 'number' ? [] : [shared]));
  const keys = leaderReplica.map(({ replica }) => replica.state.key);
  let isOver = false;
  const poll = (isDue = false): boolean => {
    const mustEnd = isDue || !session.isOpen || leaderReplica.length === 0 || !leaderReplica.every(isLed);
    const isEnough = (): boolean =>
      request.minBytes <= 1 ||
      leaderReplica.reduce((sum, each) => sum + readableBytes(broker, each), 0) >= request.minBytes;
    if (isOver || !(mustEnd || isEnough())) return isOver;
    const fetched = session.isOpen ? acquire(exchange, session, sources) : [];
    if (!mustEnd && fetched.every(({ acquiredRecords }) => acquiredRecords.length === 0)) return false;
    isOver = true;
    stopClock();
    broker.stopAwaiting(keys, poll);
    done(fetched);
    return true;
  };
  const stopClock = broker.waits.endFetchBy(exchange, deadline, () => poll(true));
  if (!poll()) broker.awaitMessages(keys, poll);
}

function isLed({ replica, leadership, deliveries }: SharePartition): boolean {
  return replica.leadership === leadership && deliveries !== null;
}

function acquire(
  { broker, request }: FetchExchange,
  { memberId }: ShareSession,
  sources: readonly Source[],
): Fetched[] {
  const { batchSize, shareAcquireMode } = request;
  let { maxRecords } = request;
  let maxBytes = Math.min(request.maxBytes, broker.settings.number('fetch.max.bytes'));
  return sources.map(({ wanted, shared }) => {
    const refused = (errorCode: ErrorNumber): Fetched => ({ ...wanted, errorCode, ...NOTHING });
    if (typeof shared === 'number') return refused(shared);
    if (!isLed(shared)) return refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    if (maxRecords <= 0 || maxBytes <= 0) return refused(ErrorCode.NONE);
    const limits = { memberId, maxRecords, maxBytes, batchSize, isExact: shareAcquireMode === RECORD_LIMIT };
    const taken = broker.logs.attempt(shared.replica, () => acquireFrom(broker, shared, limits) ?? NOTHING);
    if (taken === undefined) return refused(broker.logs.errorOf(shared.replica));
    for (const { firstOffset, lastOffset } of taken.acquiredRecords) maxRecords -= lastOffset - firstOffset + 1;
    maxBytes -= taken.records.length;
    return { ...wanted, errorCode: ErrorCode.NONE, ...taken };
  });
}

function send(
  exchange: FetchExchange,
  session: ShareSession,
  outcomes: readonly PartitionOutcome[],
  fetched: readonly Fetched[],
): void {
  const isFirst = exchange.request.shareSessionEpoch === OPENING_EPOCH;
  const idOf = ({ topicId, partitionIndex }: SharedPartition): string => `${topicId}:${partitionIndex}`;
  const changes = fetched.filter(
    ({ errorCode, acquiredRecords }) => isFirst || errorCode || acquiredRecords.length > 0,
  );
  const partitions = new Map<string, Fetched & { acknowledgeErrorCode?: ErrorNumber }>(
    changes.map((each) => [idOf(each), each]),
  );
  for (const outcome of outcomes) {
    const known = partitions.get(idOf(outcome)) ?? { ...outcome, errorCode: ErrorCode.NONE, ...NOTHING };
    partitions.set(idOf(outcome), { ...known, acknowledgeErrorCode: outcome.errorCode });
  }
  const throttleTimeMs = countRead(exchange, changes);
  exchange.respond({ throttleTimeMs, ...responseOf(exchange, session, [...partitions.values()]) });
}
