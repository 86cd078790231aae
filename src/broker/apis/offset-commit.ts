/** OffsetCommit: stores the offsets of a consumer group. */
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { offsetCommit } from '../../kafka/protocol/schemas/groups.js';
import type { RefusedOffset } from '../../metadata/groups/operations.js';
import { Operation } from '../security/access-rules.js';
import { callAsMember, callGroups, type Callback } from './shared/groups.js';
import { defineHandler, errorForEachPartition } from './shared/handler.js';
import { readCommit } from './shared/offset-commits.js';

/** From this version on, clients know the error for a missing group. Older ones get ILLEGAL_GENERATION. */
const KNOWS_MISSING_GROUPS = 9;
/** From this version on, members of the consumer protocol can commit. */
const KNOWS_MEMBER_EPOCHS = 9;

export const offsetCommitHandler = defineHandler({
  api: offsetCommit,
  partitions: ['topics', 'partitions', 'partitionIndex'],
  authorize: ({ groupId }, access) =>
    access.group(Operation.Read, groupId) || { topics: (topic) => access.topic(Operation.Read, topic) },
  errorResponse: errorForEachPartition,
  handle({ broker, request, respond, header }) {
    const { groupId, memberId, generationIdOrMemberEpoch: generation } = request;
    const { offsets, resultsOf } = readCommit(broker, request.topics);
    const done = (errorCode: ErrorNumber, refused: readonly RefusedOffset[] = []): void =>
      respond({ topics: resultsOf(errorCode, refused) });
    if (offsets.length === 0) {
      done(ErrorCode.NONE);
      return;
    }
    const member = memberId === '' && generation < 0 ? {} : { memberId, generation };
    const commit = (callback: Callback<RefusedOffset[]>): void =>
      callGroups(broker, 'commitOffsets', [{ groupId, ...member, offsets }], callback);
    callAsMember(broker, request, commit, (errorCode, refused) => {
      const isNews = errorCode === ErrorCode.GROUP_ID_NOT_FOUND && header.version < KNOWS_MISSING_GROUPS;
      const isTooOld = errorCode === ErrorCode.STALE_MEMBER_EPOCH && header.version < KNOWS_MEMBER_EPOCHS;
      const older = isTooOld ? ErrorCode.UNSUPPORTED_VERSION : errorCode;
      done(isNews ? ErrorCode.ILLEGAL_GENERATION : older, refused ?? []);
    });
  },
});
