/** OffsetDelete: deletes committed offsets of topics that the group does not read. */
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import { offsetDelete } from '../../kafka/protocol/schemas/groups.js';
import { Operation } from '../security/access-rules.js';
import { callGroups } from './shared/groups.js';
import { defineHandler, errorForEachPartition } from './shared/handler.js';
import { mapConcurrently } from './shared/map-concurrently.js';
import { findTopic } from './shared/topics.js';

export const offsetDeleteHandler = defineHandler({
  api: offsetDelete,
  authorize: ({ groupId }, access) =>
    access.group(Operation.Delete, groupId) || { topics: ({ name }) => access.topic(Operation.Read, name) },
  errorResponse: (request, errorCode) =>
    errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED
      ? { errorCode, ...errorForEachPartition(request, errorCode) }
      : { errorCode },
  handle({ broker, request, respond }) {
    const { groupId } = request;
    type Topic = (typeof request.topics)[number];
    const remove = ({ name, partitions }: Topic, removed: (error: ErrorNumber) => void): void => {
      const numbers = [...new Set(partitions.map(({ partitionIndex }) => partitionIndex))];
      const known = numbers.filter((partition) => broker.image.findPartition(name, partition) !== undefined);
      const offsets = known.map((partition) => ({ topic: name, partition }));
      callGroups(broker, 'deleteOffsets', [{ groupId, offsets }], removed);
    };
    mapConcurrently(request.topics, remove, (errors) => {
      // Kafka reports a missing group once for all topics.
      const errorCode = errors.find((error) => error !== ErrorCode.NONE && error !== ErrorCode.NON_EMPTY_GROUP);
      if (errorCode !== undefined) {
        respond({ errorCode, topics: [] });
        return;
      }
      const topics = request.topics.map(({ name, partitions }, place) => {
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
      respond({ errorCode: ErrorCode.NONE, topics });
    });
  },
});
