/** Commits, returns and deletes the offsets of consumer groups. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { offsetCommit, offsetDelete, offsetFetch } from '../../kafka/protocol/schemas/groups.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import type { CommittedOffset } from '../../metadata/groups/offsets.js';
import type { RefusedOffset } from '../../metadata/groups/operations.js';
import type { GroupQueryValue } from '../../metadata/groups/queries.js';
import { MAX_OFFSET_METADATA_LENGTH } from '../../metadata/limits.js';
import { partitionId, type TopicInfo } from '../../metadata/model.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import type { TransactionPartition } from '../../metadata/transactions/transaction.js';
import type { Broker } from '../broker.js';
import { askEach } from './ask-each.js';
import type { Exchange } from './exchange.js';
import { askAsMember, askGroups, type Told } from './groups.js';
import { findTopic, type NamedTopic } from './topics.js';
import { indexByPartition } from './partition-index.js';
import { groupBy, mergeTopics, onceEach } from './repeated-entries.js';

type Committed = GroupQueryValue['fetch_offsets'];
type FetchAnswer = ResponseOf<typeof offsetFetch>;
type FetchedGroup = FetchAnswer['groups'][number];
type FetchedTopic = FetchedGroup['topics'][number];

/** From this version on, clients know the error for a missing group. Older ones get ILLEGAL_GENERATION. */
const KNOWS_MISSING_GROUPS = 9;
/** From this version on, members of the consumer protocol can commit. */
const KNOWS_MEMBER_EPOCHS = 9;

export function answerOffsetCommit(
  exchange: Exchange<RequestOf<typeof offsetCommit>, ResponseOf<typeof offsetCommit>>,
): void {
  const { broker, asked, answer, header } = exchange;
  const { groupId, memberId, generationIdOrMemberEpoch: generation } = asked;
  const { offsets, resultsOf } = readCommit(broker, asked.topics);
  const done = (errorCode: ErrorNumber, refused: readonly RefusedOffset[] = []): void => {
    answer({ topics: resultsOf(errorCode, refused) });
  };
  if (offsets.length === 0) {
    done(ErrorCode.NONE);
    return;
  }
  const member = memberId === '' && generation < 0 ? {} : { memberId, generation };
  const commit = (told: Told<RefusedOffset[]>): void => {
    askGroups(broker, 'commitOffsets', [{ groupId, ...member, offsets }], told);
  };
  askAsMember(broker, asked, commit, (errorCode, refused) => {
    const isNews = errorCode === ErrorCode.GROUP_ID_NOT_FOUND && header.version < KNOWS_MISSING_GROUPS;
    const isTooOld = errorCode === ErrorCode.STALE_MEMBER_EPOCH && header.version < KNOWS_MEMBER_EPOCHS;
    const older = isTooOld ? ErrorCode.UNSUPPORTED_VERSION : errorCode;
    done(isNews ? ErrorCode.ILLEGAL_GENERATION : older, refused ?? []);
  });
}

type Committing = Omit<RequestOf<typeof offsetCommit>['topics'][number]['partitions'][number], 'commitTimestamp'>;

interface Commit {
  /** The offsets that can be stored, one for each partition. */
  readonly offsets: readonly Omit<CommittedOffset, 'committedAt'>[];
  /** Turns the answer of the store into a result for each partition of the request. */
  readonly resultsOf: (
    error: ErrorNumber,
    refused: readonly RefusedOffset[],
  ) => ResponseOf<typeof offsetCommit>['topics'];
}

/** As in Kafka, each partition has its own result, and a missing one does not stop the others from being committed. */
export function readCommit(
  broker: Broker,
  topics: readonly (NamedTopic & { readonly partitions: readonly Committing[] })[],
): Commit {
  const known = topics.map((topic) => findTopic(broker, topic)?.info);
  const offsets = topics.flatMap(({ partitions }, place) => {
    const info = known[place];
    if (info === undefined) return [];
    const good = partitions.filter((partition) => refuseOffset(partition, info) === undefined);
    return good.map(({ partitionIndex, committedOffset, committedMetadata, committedLeaderEpoch }) => ({
      topic: info.name,
      partition: partitionIndex,
      offset: committedOffset,
      metadata: committedMetadata ?? '',
      ...(committedLeaderEpoch < 0 ? {} : { leaderEpoch: committedLeaderEpoch }),
    }));
  });
  const resultsOf: Commit['resultsOf'] = (errorCode, refused) => {
    const findRefused = indexByPartition(refused);
    const errorOf = (partition: Committing, info?: TopicInfo): ErrorNumber => {
      const isGone = findRefused(info?.name ?? '', partition.partitionIndex) !== undefined;
      return refuseOffset(partition, info) ?? (isGone ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode);
    };
    return topics.map(({ name, topicId, partitions }, place) => ({
      name,
      topicId,
      partitions: partitions.map((partition) => ({
        partitionIndex: partition.partitionIndex,
        errorCode: errorOf(partition, known[place]),
      })),
    }));
  };
  return { offsets: onceEach(offsets, ({ topic, partition }) => partitionId(topic, partition)), resultsOf };
}

function refuseOffset(
  { partitionIndex, committedOffset, committedMetadata }: Committing,
  topic?: TopicInfo,
): ErrorNumber | undefined {
  if (partitionIndex < 0 || partitionIndex >= (topic?.numPartitions ?? 0)) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (!Number.isSafeInteger(committedOffset)) return ErrorCode.OFFSET_OUT_OF_RANGE;
  const isTooLong = (committedMetadata ?? '').length > MAX_OFFSET_METADATA_LENGTH;
  return isTooLong ? ErrorCode.OFFSET_METADATA_TOO_LARGE : undefined;
}

interface AskedTopic extends NamedTopic {
  readonly partitionIndexes: readonly number[];
}

interface AskedGroup {
  readonly groupId: string;
  /** Only members of the consumer protocol tell who they are. */
  readonly memberId?: string | null;
  readonly memberEpoch?: number;
  /** Null: all committed offsets. */
  readonly topics: readonly AskedTopic[] | null;
}

export function answerOffsetFetch({
  broker,
  asked,
  answer,
  header,
}: Exchange<RequestOf<typeof offsetFetch>, FetchAnswer>): void {
  const byName = asked.topics?.map((topic) => ({ ...topic, topicId: NO_UUID })) ?? null;
  const wanted = header.version >= 8 ? mergeGroups(asked.groups) : [{ groupId: asked.groupId, topics: byName }];
  const ask = (group: AskedGroup, fetched: (group: FetchedGroup) => void): void => {
    const { groupId, topics } = group;
    checkMember(broker, group, (refusal) => {
      if (refusal !== ErrorCode.NONE) {
        fetched({ groupId, errorCode: refusal, topics: [] });
        return;
      }
      const read = (pending: readonly TransactionPartition[] | null): void => {
        if (pending === null) {
          fetched({ groupId, errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, topics: [] });
          return;
        }
        askGroups(broker, 'fetchOffsets', [groupId], (errorCode, committed) => {
          fetched({ groupId, errorCode, topics: markUnstable(topicsOf(broker, topics, committed ?? []), pending) });
        });
      };
      // Read first: a transaction that ends in between has changed the offsets.
      if (asked.requireStable) readPending(broker, groupId, read);
      else read([]);
    });
  };
  askEach(wanted, ask, (groups) => {
    answer({ topics: groups[0]?.topics ?? [], errorCode: groups[0]?.errorCode ?? ErrorCode.NONE, groups });
  });
}

function mergeGroups(groups: readonly AskedGroup[]): AskedGroup[] {
  return Array.from(groupBy(groups, ({ groupId }) => groupId).values(), (same) => ({
    ...same[0],
    topics: same.some(({ topics }) => topics === null) ? null : same.flatMap(({ topics }) => topics ?? []),
  }));
}

/** The partitions whose offsets depend on an open transaction. Null: the metadata did not answer. */
function readPending(
  broker: Broker,
  groupId: string,
  done: (pending: readonly TransactionPartition[] | null) => void,
): void {
  broker.shell.callStore('query', [{ type: 'pending_offsets', groupId }], (answer) => {
    done('error' in answer ? null : (answer.value.value as TransactionPartition[]));
  });
}

/** An open transaction may still change these offsets, so the client asks again. */
function markUnstable(topics: FetchedTopic[], pending: readonly TransactionPartition[]): FetchedTopic[] {
  if (pending.length === 0) return topics;
  const findOpen = indexByPartition(pending);
  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((found) => (findOpen(topic.name, found.partitionIndex) ? unstable(found) : found)),
  }));
}

function unstable({ partitionIndex }: FetchedTopic['partitions'][number]): FetchedTopic['partitions'][number] {
  const errorCode = ErrorCode.UNSTABLE_OFFSET_COMMIT;
  return { partitionIndex, errorCode, committedOffset: -1, committedLeaderEpoch: -1, metadata: '' };
}

/** A member that was removed, or does not know its newest epoch, must not go on from offsets of others. */
function checkMember(
  broker: Broker,
  { groupId, memberId = null, memberEpoch = -1 }: AskedGroup,
  checked: (error: ErrorNumber) => void,
): void {
  if (memberId === null && memberEpoch < 0) {
    checked(ErrorCode.NONE);
    return;
  }
  askGroups(broker, 'describe', [groupId], (errorCode, group) => {
    if (group?.type !== 'consumer') {
      checked(errorCode);
      return;
    }
    const member = group.members.find((each) => each.memberId === memberId)?.consumer;
    if (member === undefined) checked(ErrorCode.UNKNOWN_MEMBER_ID);
    else checked(member.memberEpoch === memberEpoch ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH);
  });
}

/** `asked`: null means all committed offsets. */
function topicsOf(broker: Broker, asked: readonly AskedTopic[] | null, committed: Committed): FetchedTopic[] {
  const findCommitted = indexByPartition(committed);
  const wanted =
    asked ??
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

type DeleteAnswer = ResponseOf<typeof offsetDelete>;

export function answerOffsetDelete({
  broker,
  asked,
  answer,
}: Exchange<RequestOf<typeof offsetDelete>, DeleteAnswer>): void {
  const { groupId } = asked;
  type Topic = (typeof asked.topics)[number];
  const remove = ({ name, partitions }: Topic, removed: (error: ErrorNumber) => void): void => {
    const numbers = [...new Set(partitions.map(({ partitionIndex }) => partitionIndex))];
    const known = numbers.filter((partition) => broker.image.findPartition(name, partition) !== undefined);
    const offsets = known.map((partition) => ({ topic: name, partition }));
    askGroups(broker, 'deleteOffsets', [{ groupId, offsets }], removed);
  };
  askEach(asked.topics, remove, (errors) => {
    // Kafka reports a missing group once for all topics.
    const errorCode = errors.find((error) => error !== ErrorCode.NONE && error !== ErrorCode.NON_EMPTY_GROUP);
    if (errorCode !== undefined) {
      answer({ errorCode, topics: [] });
      return;
    }
    const topics = asked.topics.map(({ name, partitions }, place) => {
      const count = findTopic(broker, { name, topicId: NO_UUID })?.info.numPartitions ?? 0;
      const isRead = errors[place] === ErrorCode.NON_EMPTY_GROUP;
      const errorOf = (partition: number): ErrorNumber => {
        if (partition < 0 || partition >= count) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        return isRead ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE;
      };
      return {
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: errorOf(partitionIndex) })),
      };
    });
    answer({ errorCode: ErrorCode.NONE, topics });
  });
}
