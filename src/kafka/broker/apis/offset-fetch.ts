/** OffsetFetch: returns the committed offsets of consumer groups. */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { offsetFetch } from '../../protocol/schemas/groups.ts';
import type { GroupQueryValue } from '../../../metadata/groups/queries.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import type { TransactionPartition } from '../../../metadata/transactions/transaction.ts';
import type { Broker } from '../broker.ts';
import { raiseCommitted } from '../shortcuts/cleared-offsets.ts';
import { partitionKey } from '../log/partition-state.ts';
import { Operation } from '../security/access-rules.ts';
import type { Access } from '../security/access.ts';
import { isWrongCoordinator } from './shared/brokers.ts';
import { callGroups, groupErrorOf } from './shared/groups.ts';
import { defineHandler, type RequestContext } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { indexByPartition } from './shared/partition-index.ts';
import { mergeTopics } from './shared/repeated-entries.ts';
import { findTopic, type NamedTopic } from './shared/topics.ts';
import { refusesOffsetsInZooKeeper } from './shared/old-versions.ts';

type Committed = GroupQueryValue['fetch_offsets'];
type FetchResponse = ResponseOf<typeof offsetFetch>;
type FetchedGroup = FetchResponse['groups'][number];
type FetchedTopic = FetchedGroup['topics'][number];
type FetchedPartition = FetchedTopic['partitions'][number];

/** Older versions have errors only for partitions. */
const KNOWS_GROUP_ERRORS = 2;

export const offsetFetchHandler = defineHandler({
  api: offsetFetch,
  authorize: ({ groupId, groups }, access) =>
    groups.length > 0
      ? { groups: (group) => access.group(Operation.Describe, group.groupId) }
      : access.group(Operation.Describe, groupId),
  errorResponse: ({ groups, topics }, errorCode, version = KNOWS_GROUP_ERRORS) => ({
    errorCode,
    topics: version < KNOWS_GROUP_ERRORS ? refusedTopics(topics, errorCode) : [],
    groups: groups.map(({ groupId }) => ({ groupId, errorCode })),
  }),
  handle(exchange) {
    const { broker, access, request, respond, header } = exchange;
    if (refusesOffsetsInZooKeeper(exchange)) {
      const errorCode = ErrorCode.UNSUPPORTED_VERSION;
      respond({ topics: refusedTopics(request.topics, errorCode), errorCode, groups: [] });
      return;
    }
    const byName = request.topics?.map((topic) => ({ ...topic, topicId: NO_UUID })) ?? null;
    const wanted = header.version >= 8 ? mergeGroups(request.groups) : [{ groupId: request.groupId, topics: byName }];
    const fetchGroup = (group: RequestedGroup, fetched: (group: FetchedGroup) => void): void => {
      const { groupId, topics } = group;
      checkMember(exchange, group, (refusal) => {
        if (refusal !== ErrorCode.NONE) {
          fetched({ groupId, errorCode: refusal, topics: [] });
          return;
        }
        const read = (pending: readonly TransactionPartition[] | null): void => {
          if (pending === null) {
            fetched({ groupId, errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, topics: [] });
            return;
          }
          broker.offsetCache.readCommitted(groupId, (result) => {
            const errorCode = 'error' in result ? groupErrorOf(result.error, 'fetchOffsets') : ErrorCode.NONE;
            // The start offsets of a share group are not commits.
            const committed = 'error' in result ? [] : result.value.filter(({ finished }) => finished === undefined);
            const found = markUnstable(topicsOf(broker, topics, afterClear(broker, groupId, committed)), pending);
            fetched({ groupId, errorCode, topics: hideForbidden(access, found, topics !== null) });
          });
        };
        // Read the pending offsets first, since a transaction that ends between the two reads changes the committed
        // offsets.
        if (request.requireStable) broker.offsetCache.readPending(groupId, read);
        else read([]);
      });
    };
    mapConcurrently(wanted, fetchGroup, (groups) => {
      const { topics = [], errorCode = ErrorCode.NONE } = groups[0] ?? {};
      const hasOwnError = errorCode === ErrorCode.NONE || header.version >= KNOWS_GROUP_ERRORS;
      respond({ topics: hasOwnError ? topics : refusedTopics(request.topics, errorCode), errorCode, groups });
    });
  },
});

interface RequestedTopic extends NamedTopic {
  readonly partitionIndexes: readonly number[];
}

interface RequestedGroup {
  readonly groupId: string;
  /** Only members of the consumer protocol send their member id. */
  readonly memberId?: string | null;
  readonly memberEpoch?: number;
  /** Null: all committed offsets. */
  readonly topics: readonly RequestedTopic[] | null;
}

function mergeGroups(groups: readonly RequestedGroup[]): RequestedGroup[] {
  return Array.from(Map.groupBy(groups, ({ groupId }) => groupId).values(), (same) => ({
    ...same[0],
    topics: same.some(({ topics }) => topics === null) ? null : same.flatMap(({ topics }) => topics ?? []),
  }));
}

/** Marks offsets that an open transaction may still change as unstable, so that the client asks again. */
function markUnstable(topics: FetchedTopic[], pending: readonly TransactionPartition[]): FetchedTopic[] {
  if (pending.length === 0) return topics;
  const findOpen = indexByPartition(pending);
  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((found) =>
      findOpen(topic.name, found.partitionIndex) ? refused(found, ErrorCode.UNSTABLE_OFFSET_COMMIT) : found,
    ),
  }));
}

function refusedTopics(topics: RequestOf<typeof offsetFetch>['topics'], errorCode: number): FetchedTopic[] {
  return mergeTopics(topics ?? []).map(({ name, partitionIndexes }) => ({
    name,
    topicId: NO_UUID,
    partitions: partitionIndexes.map((partitionIndex) => refused({ partitionIndex }, errorCode)),
  }));
}

function refused({ partitionIndex }: Pick<FetchedPartition, 'partitionIndex'>, errorCode: number): FetchedPartition {
  return { partitionIndex, errorCode, committedOffset: -1, committedLeaderEpoch: -1, metadata: '' };
}

/** Checks the member's epoch. A removed or stale member must not resume from offsets that other members committed. */
function checkMember(
  exchange: RequestContext,
  { groupId, memberId = null, memberEpoch = -1 }: RequestedGroup,
  checked: (error: ErrorNumber) => void,
): void {
  const isElsewhere = isWrongCoordinator(exchange, 'group', groupId);
  if (isElsewhere || (memberId === null && memberEpoch < 0)) {
    checked(isElsewhere ? ErrorCode.NOT_COORDINATOR : ErrorCode.NONE);
    return;
  }
  callGroups(exchange.broker, 'describe', [groupId], (errorCode, group) => {
    if (group?.type !== 'consumer' && group?.type !== 'streams') {
      checked(errorCode);
      return;
    }
    const member = group.members.find((each) => each.memberId === memberId);
    if (member === undefined) checked(memberId === null ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.UNKNOWN_MEMBER_ID);
    else if (member.consumer?.memberEpoch === memberEpoch) checked(ErrorCode.NONE);
    else checked(member.type === 'classic' ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH);
  });
}

function afterClear({ cleared, image }: Broker, groupId: string, committed: Committed): Committed {
  return committed.map((each) => {
    const info = image.findTopic(each.topic)?.info;
    const key = info && partitionKey(topicIdOf(info), each.partition);
    const offset = key === undefined ? each.offset : raiseCommitted(cleared.offsets, groupId, key, each.offset);
    return offset === each.offset ? each : { ...each, offset, leaderEpoch: -1 };
  });
}

/** `requested`: null means all committed offsets. */
function topicsOf(broker: Broker, requested: readonly RequestedTopic[] | null, committed: Committed): FetchedTopic[] {
  const findCommitted = indexByPartition(committed);
  const wanted =
    requested ??
    committed.map(({ topic, partition }) => ({ name: topic, topicId: NO_UUID, partitionIndexes: [partition] }));
  return mergeTopics(wanted).map((topic) => {
    const info = findTopic(broker, topic)?.info;
    const name = info?.name ?? topic.name;
    const errorCode = info === undefined && topic.topicId !== NO_UUID ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.NONE;
    const partitions = topic.partitionIndexes.map((partitionIndex) => {
      const found = findCommitted(name, partitionIndex);
      return {
        partitionIndex,
        committedOffset: found?.offset ?? -1,
        committedLeaderEpoch: found?.leaderEpoch ?? -1,
        metadata: found?.metadata ?? '',
        errorCode,
      };
    });
    return { name, topicId: info === undefined ? topic.topicId : topicIdOf(info), partitions };
  });
}

/** Hides forbidden topics. One that the client has not named is left out, since the client must not learn of it. */
function hideForbidden(access: Access, topics: readonly FetchedTopic[], areNamed: boolean): FetchedTopic[] {
  return topics.flatMap((topic): FetchedTopic[] => {
    const errorCode = access.topic(Operation.Describe, topic.topicId === NO_UUID ? topic.name : topic);
    if (errorCode === ErrorCode.NONE) return [topic];
    return areNamed ? [{ ...topic, partitions: topic.partitions.map((found) => refused(found, errorCode)) }] : [];
  });
}
