/** Reads the offsets of a commit, with or without a transaction. */
import type { RequestOf, ResponseOf } from '../../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import { NO_UUID } from '../../../protocol/fields.ts';
import type { offsetCommit } from '../../../protocol/schemas/groups.ts';
import type { CommittedOffset } from '../../../../metadata/groups/offsets.ts';
import type { RefusedOffset } from '../../../../metadata/groups/operations.ts';
import { partitionId, type TopicInfo } from '../../../../metadata/model.ts';
import type { Broker } from '../../broker.ts';
import { brokerSetting } from '../../settings/catalog.ts';
import { indexByPartition } from './partition-index.ts';
import { onceEach } from './repeated-entries.ts';
import { findTopic, type NamedTopic } from './topics.ts';

type Committing = Omit<RequestOf<typeof offsetCommit>['topics'][number]['partitions'][number], 'commitTimestamp'>;

interface Commit {
  /** The offsets that can be stored, one for each partition. */
  readonly offsets: readonly Omit<CommittedOffset, 'committedAt'>[];
  /** Whether any of the partitions exists. Only then does Kafka ask the coordinator. */
  readonly reachesGroup: boolean;
  /** Turns the response of the store into a result for each partition of the request. */
  readonly resultsOf: (
    error: ErrorNumber,
    refused: readonly RefusedOffset[],
  ) => ResponseOf<typeof offsetCommit>['topics'];
}

/**
 * Reads a commit request. As in Kafka, each partition has its own result, and a missing one does not stop the others.
 */
export function readCommit(
  broker: Broker,
  topics: readonly (NamedTopic & { readonly partitions: readonly Committing[] })[],
): Commit {
  const known = topics.map((topic) => findTopic(broker, topic)?.info);
  const offsets = topics.flatMap(({ partitions }, topicIndex) => {
    const info = known[topicIndex];
    if (info === undefined) return [];
    const good = partitions.filter(
      (partition) => exists(partition, info) && refuseOffset(broker, partition) === undefined,
    );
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
    const errorOf = (partition: Committing, topicId: string, info?: TopicInfo): ErrorNumber => {
      if (info === undefined && topicId !== NO_UUID) return ErrorCode.UNKNOWN_TOPIC_ID;
      const isGone = findRefused(info?.name ?? '', partition.partitionIndex) !== undefined;
      if (isGone || !exists(partition, info)) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      return errorCode || (refuseOffset(broker, partition) ?? ErrorCode.NONE);
    };
    const results = topics.map(({ name, topicId, partitions }, topicIndex) => ({
      name,
      topicId,
      partitions: partitions.map((partition) => ({
        partitionIndex: partition.partitionIndex,
        errorCode: errorOf(partition, topicId, known[topicIndex]),
      })),
    }));
    return results.filter(({ partitions }, topicIndex) => partitions.length > 0 || known[topicIndex] === undefined);
  };
  const reachesGroup = topics.some(({ partitions }, topicIndex) =>
    partitions.some((each) => exists(each, known[topicIndex])),
  );
  return {
    reachesGroup,
    offsets: onceEach(offsets, ({ topic, partition }) => partitionId(topic, partition)),
    resultsOf,
  };
}

function exists({ partitionIndex }: Committing, topic?: TopicInfo): boolean {
  return partitionIndex >= 0 && partitionIndex < (topic?.numPartitions ?? 0);
}

function refuseOffset(
  { options }: Broker,
  { committedOffset, committedMetadata }: Committing,
): ErrorNumber | undefined {
  if (!Number.isSafeInteger(committedOffset)) return ErrorCode.OFFSET_OUT_OF_RANGE;
  const isTooLong = (committedMetadata ?? '').length > Math.max(0, brokerSetting(options, 'offset.metadata.max.bytes'));
  return isTooLong ? ErrorCode.OFFSET_METADATA_TOO_LARGE : undefined;
}
