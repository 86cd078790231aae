/**
 * DescribeTopicPartitions: lists the partitions of many topics in pages. Each page ends with a cursor for the next
 * request.
 */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { describeTopicPartitions } from '../../protocol/schemas/cluster.ts';
import { compareCodeUnits } from '../../../metadata/code-units.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import { brokerSetting } from '../settings/catalog.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler } from './shared/handler.ts';
import {
  describePartition,
  errorOfName,
  isInternal,
  listedTopics,
  reportsEligibleLeaders,
  visibleTopics,
} from './shared/topics.ts';
import type { Broker } from '../broker.ts';

type Request = RequestOf<typeof describeTopicPartitions>;
type Response = ResponseOf<typeof describeTopicPartitions>;
type TopicResponse = Response['topics'][number];

export const describeTopicPartitionsHandler = defineHandler({
  api: describeTopicPartitions,
  authorize: (_, access) => ({ topics: ({ name }) => access.topic(Operation.Describe, name) }),
  errorResponse: ({ topics }, errorCode) => ({ topics: topics.map(({ name }) => ({ errorCode, name })) }),
  handle({ broker, access, request, respond }) {
    if (!isSound(request)) {
      // The response has no error code of its own.
      const errorCode = ErrorCode.INVALID_REQUEST;
      respond({ topics: request.topics.map(({ name }) => ({ errorCode, name, topicId: NO_UUID, partitions: [] })) });
      return;
    }
    const { topics, nextCursor = null } = describe(broker, request);
    respond({ topics: visibleTopics(access, topics, true), nextCursor });
  },
});

/** A cursor must point into the topics of the request. */
function isSound({ topics, cursor }: Request): boolean {
  if (cursor === null) return true;
  return cursor.partitionIndex >= 0 && (topics.length === 0 || topics.some(({ name }) => name === cursor.topicName));
}

function describe(broker: Broker, { topics: requested, responsePartitionLimit, cursor }: Request): Response {
  const { image, options } = broker;
  const first = cursor ?? { topicName: '', partitionIndex: 0 };
  const names = (requested.length === 0 ? listedTopics(broker).map(({ info }) => info) : requested).map(
    ({ name }) => name,
  );
  const topics: TopicResponse[] = [];
  let left = Math.max(1, Math.min(brokerSetting(options, 'max.request.partition.size.limit'), responsePartitionLimit));
  for (const name of [...new Set(names)].sort(compareCodeUnits)) {
    if (name < first.topicName) continue;
    if (left === 0) return { topics, nextCursor: { topicName: name, partitionIndex: 0 } };
    const start = name === first.topicName ? first.partitionIndex : 0;
    const topic = describeTopic(broker, name, [start, start + left]);
    topics.push(topic);
    left -= topic.partitions.length;
    const next = start + topic.partitions.length;
    if (next < image.listPartitions(name).length) {
      return { topics, nextCursor: { topicName: name, partitionIndex: next } };
    }
  }
  return { topics };
}

function describeTopic(broker: Broker, name: string, [start, end]: readonly [number, number]): TopicResponse {
  const { image } = broker;
  const info = image.findTopic(name)?.info;
  if (info === undefined) return { errorCode: errorOfName(name), name, topicId: NO_UUID, partitions: [] };
  const partitions = image
    .listPartitions(name)
    .slice(start, end)
    .map((partition) => {
      const eligible = reportsEligibleLeaders(broker, partition) ? partition.isr : [];
      return {
        errorCode: ErrorCode.NONE,
        ...describePartition(broker, partition),
        eligibleLeaderReplicas: eligible,
        lastKnownElr: eligible,
      };
    });
  return { errorCode: ErrorCode.NONE, name, topicId: topicIdOf(info), isInternal: isInternal(info), partitions };
}
