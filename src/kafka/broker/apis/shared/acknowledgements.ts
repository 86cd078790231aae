/**
 * What ShareFetch and ShareAcknowledge have in common: the member, its acknowledgements, and the form of the response.
 */
import type { RequestOf } from '../../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import type { shareAcknowledge } from '../../../protocol/schemas/share-records.ts';
import { partitionId } from '../../../../metadata/model.ts';
import { Operation } from '../../security/access-rules.ts';
import type { Access } from '../../security/access.ts';
import { groupSetting } from '../../settings/group-settings.ts';
import { Acknowledgement, type Acknowledged } from '../../share/deliveries.ts';
import type { SharedPartition, ShareMember, ShareSession } from '../../share/share-sessions.ts';
import { CLOSING_EPOCH } from '../../share/share-sessions.ts';
import type { RequestContext } from './handler.ts';
import { currentLeaderOf, endpointsFor } from './leader-hints.ts';
import { findLeaderReplicaIn, type LeaderReplica } from './topics.ts';

type Request = RequestOf<typeof shareAcknowledge>;
type ShareExchange = RequestContext & { readonly request: Request };

const MAX_MEMBER_ID_LENGTH = 36;
const KNOWS_RENEW = 2;

export interface PartitionOutcome extends SharedPartition {
  readonly errorCode: ErrorNumber;
}

export function authorizeMember({ groupId }: Request, access: Access): ErrorNumber {
  return groupId === null ? ErrorCode.NONE : access.group(Operation.Read, groupId);
}

/** Null: the request is invalid. */
export function memberOf({ groupId, memberId }: Request): ShareMember | null {
  return groupId === null || !memberId || memberId.length > MAX_MEMBER_ID_LENGTH ? null : { groupId, memberId };
}

export function partitionsIn({
  topics,
}: Request): (SharedPartition & { acknowledgementBatches: readonly Acknowledged[] })[] {
  return topics.flatMap(({ topicId, partitions }) => partitions.map((partition) => ({ ...partition, topicId })));
}

export function findShared(
  context: RequestContext,
  { topicId, partitionIndex }: SharedPartition,
): LeaderReplica | ErrorNumber {
  const topic = { name: '', topicId };
  const name = context.broker.findTopicById(topicId)?.info.name;
  if (name === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  if (context.refused?.ids.has(partitionId(name, partitionIndex))) return context.refused.errorCode as ErrorNumber;
  return context.access.topic(Operation.Read, topic) || findLeaderReplicaIn(context, topic, partitionIndex);
}

/**
 * Applies the acknowledgements at once, and then closes the session if requested. Calls `done` once they are stored.
 */
export function acknowledge(
  exchange: ShareExchange,
  session: ShareSession,
  partitions: ReturnType<typeof partitionsIn>,
  done: (outcomes: readonly PartitionOutcome[]) => void,
): void {
  const { broker, request } = exchange;
  const outcomes: PartitionOutcome[] = [];
  for (const { acknowledgementBatches, ...partition } of partitions) {
    acknowledgeOne(exchange, session, { partition, batches: acknowledgementBatches }, (errorCode) => {
      if (outcomes.push({ ...partition, errorCode }) === partitions.length) done(outcomes);
    });
  }
  if (request.shareSessionEpoch === CLOSING_EPOCH) broker.shareSessions.close(session);
  if (partitions.length === 0) done([]);
}

function acknowledgeOne(
  exchange: ShareExchange,
  { groupId, memberId }: ShareMember,
  { partition, batches }: { readonly partition: SharedPartition; readonly batches: readonly Acknowledged[] },
  done: (errorCode: ErrorNumber) => void,
): void {
  const { sharePartitions } = exchange.broker;
  const leaderReplica = findShared(exchange, partition);
  const refusal =
    leaderReplica === ErrorCode.UNKNOWN_TOPIC_ID || areValid(exchange, batches)
      ? leaderReplica
      : ErrorCode.INVALID_REQUEST;
  const shared = typeof refusal === 'number' ? undefined : sharePartitions.find(groupId, refusal.replica);
  // A new leader has no locks, so the messages are delivered again.
  const errorCode =
    shared?.deliveries?.acknowledge(memberId, batches, sharePartitions.rulesOf(groupId)) ??
    (typeof refusal === 'number' ? refusal : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  if (shared === undefined || errorCode !== ErrorCode.NONE) done(errorCode);
  else sharePartitions.store(shared, done);
}

function areValid({ header, request }: ShareExchange, batches: readonly Acknowledged[]): boolean {
  const highest = header.version >= KNOWS_RENEW && request.isRenewAck ? Acknowledgement.renew : Acknowledgement.reject;
  return batches.every(
    ({ firstOffset, lastOffset, acknowledgeTypes: types }, index) =>
      firstOffset <= lastOffset &&
      firstOffset > (batches[index - 1]?.lastOffset ?? -Infinity) &&
      (types.length === 1 || types.length === lastOffset - firstOffset + 1) &&
      types.every((type) => type >= 0 && type <= highest),
  );
}

/** Groups the partitions by topic, and names the leaders of those that have moved. */
export function responseOf<Partition extends PartitionOutcome & { readonly acknowledgeErrorCode?: ErrorNumber }>(
  context: RequestContext,
  { groupId }: ShareMember,
  outcomes: readonly Partition[],
) {
  const { broker } = context;
  const partitions = outcomes.map((outcome) => {
    const hasMoved = [outcome.errorCode, outcome.acknowledgeErrorCode].includes(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const name = hasMoved ? broker.findTopicById(outcome.topicId)?.info.name : undefined;
    const currentLeader = name === undefined ? null : currentLeaderOf(broker, name, outcome.partitionIndex);
    return { ...outcome, currentLeader: currentLeader ?? undefined };
  });
  return {
    acquisitionLockTimeoutMs: groupSetting(broker, groupId, 'share.record.lock.duration.ms'),
    responses: Array.from(
      Map.groupBy(partitions, ({ topicId }) => topicId),
      ([topicId, own]) => ({ topicId, partitions: own }),
    ),
    ...endpointsFor(context, partitions),
  };
}
