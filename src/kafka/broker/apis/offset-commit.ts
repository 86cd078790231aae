/** OffsetCommit: stores the offsets of a consumer group. */
import type { ErrorValue } from '../../../base/errors/errors.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { offsetCommit } from '../../protocol/schemas/groups.ts';
import type { RefusedOffset } from '../../../metadata/groups/operations.ts';
import { Operation } from '../security/access-rules.ts';
import { isWrongCoordinator } from './shared/brokers.ts';
import { callAsMember, callWithClaims, instanceOf, type Callback } from './shared/groups.ts';
import { defineHandler, errorForEachPartition } from './shared/handler.ts';
import { readCommit } from './shared/offset-commits.ts';
import { refusesOffsetsInZooKeeper } from './shared/old-versions.ts';

/** From this version on, clients know the error for a missing group. Older ones get ILLEGAL_GENERATION. */
const KNOWS_MISSING_GROUPS = 9;
/** From this version on, members of the consumer protocol can commit. */
const KNOWS_MEMBER_EPOCHS = 9;

export const offsetCommitHandler = defineHandler({
  api: offsetCommit,
  partitions: ['topics', 'partitions', 'partitionIndex'],
  authorize: ({ groupId }, access) =>
    access.group(Operation.Read, groupId) || {
      topics: (topic) => access.topic(Operation.Read, topic.topicId === NO_UUID ? topic.name : topic),
    },
  errorResponse: errorForEachPartition,
  handle(exchange) {
    const { broker, request, respond, header } = exchange;
    const { groupId, memberId } = request;
    const { offsets, reachesGroup, resultsOf } = readCommit(broker, request.topics);
    const done = (errorCode: ErrorNumber, refused: readonly RefusedOffset[] = []): void =>
      respond({ topics: resultsOf(errorCode, refused) });
    if (reachesGroup && refusesOffsetsInZooKeeper(exchange)) {
      const errorCode = ErrorCode.UNSUPPORTED_VERSION;
      respond({
        topics: request.topics.map((topic) => ({
          ...topic,
          partitions: topic.partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
        })),
      });
      return;
    }
    if (!reachesGroup || isWrongCoordinator(exchange, 'group', groupId)) {
      done(ErrorCode.NOT_COORDINATOR);
      return;
    }
    const generation = Math.max(-1, request.generationIdOrMemberEpoch);
    const isClassic = header.version < KNOWS_MEMBER_EPOCHS;
    const call = {
      groupId,
      memberId,
      generation,
      offsets,
      ...(offsets.length === 0 ? { createsGroup: true } : {}),
      ...(memberId === '' ? {} : { claims: { isClassic, ...instanceOf(request) } }),
    };
    const commit = (callback: Callback<RefusedOffset[]>): void =>
      callWithClaims(exchange, 'commitOffsets', [call], callback);
    callAsMember(
      broker,
      { groupId, memberId, groupInstanceId: request.groupInstanceId, isCommit: true },
      commit,
      (errorCode, refused, error) => done(errorForVersion(header.version, errorCode, error), refused ?? []),
    );
  },
});

/** Replaces an error that clients of this version do not know with the one that Kafka sends them. */
function errorForVersion(version: number, errorCode: ErrorNumber, error: ErrorValue | undefined): ErrorNumber {
  // An error that names a type is about a group that exists, but is of another type.
  const isGroupMissing = errorCode === ErrorCode.GROUP_ID_NOT_FOUND && error?.details?.['type'] === undefined;
  if (isGroupMissing && version < KNOWS_MISSING_GROUPS) return ErrorCode.ILLEGAL_GENERATION;
  if (errorCode === ErrorCode.STALE_MEMBER_EPOCH && version < KNOWS_MEMBER_EPOCHS) return ErrorCode.UNSUPPORTED_VERSION;
  return errorCode;
}
