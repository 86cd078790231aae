/** OffsetDelete: deletes committed offsets of topics that the group does not read. */
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { offsetDelete } from '../../protocol/schemas/groups.ts';
import { CONSUMER_TYPE } from '../../../metadata/groups/migration.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { Operation } from '../security/access-rules.ts';
import { callGroups, refuseGroup } from './shared/groups.ts';
import { defineHandler, topLevelError, type RequestContext } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';

export const offsetDeleteHandler = defineHandler({
  api: offsetDelete,
  authorize: ({ groupId }, access) => access.group(Operation.Delete, groupId),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, access, request, respond } = exchange;
    const { groupId } = request;
    const refusal = refuseGroup(exchange, groupId);
    const refuse = (errorCode: ErrorNumber): void => respond({ errorCode, topics: [] });
    if (refusal !== undefined) {
      refuse(refusal);
      return;
    }
    const refuseOffset = (name: string, partition: number): ErrorNumber =>
      access.topic(Operation.Read, name) ||
      (broker.image.findPartition(name, partition) === undefined
        ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        : ErrorCode.NONE);
    type Topic = (typeof request.topics)[number];
    const remove = ({ name, partitions }: Topic, removed: (error: ErrorNumber) => void): void => {
      const numbers = [...new Set(partitions.map(({ partitionIndex }) => partitionIndex))];
      const offsets = numbers
        .filter((each) => !refuseOffset(name, each))
        .map((partition) => ({ topic: name, partition }));
      callGroups(broker, 'deleteOffsets', [{ groupId, offsets, byGeneration: broker.options.strict }], removed);
    };
    const finish = (errors: readonly ErrorNumber[]): void => {
      const topics = request.topics.map(({ name, partitions }, topicIndex) => {
        const error =
          errors[topicIndex] === ErrorCode.NON_EMPTY_GROUP
            ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC
            : (errors[topicIndex] ?? 0);
        const resultOf = ({
          partitionIndex,
        }: Topic['partitions'][number]): { partitionIndex: number; errorCode: number } => {
          return { partitionIndex, errorCode: refuseOffset(name, partitionIndex) || error };
        };
        return { name, partitions: partitions.map(resultOf) };
      });
      const isRefused = (name: string): boolean =>
        broker.image.findTopic(name) === undefined || access.topic(Operation.Read, name) !== ErrorCode.NONE;
      respond({
        errorCode: ErrorCode.NONE,
        topics: topics.filter(({ name, partitions }) => partitions.length > 0 || isRefused(name)),
      });
    };
    callGroups(broker, 'describe', [groupId], (errorCode, group) => {
      if (!group || group.type === 'share') refuse(errorCode || ErrorCode.GROUP_ID_NOT_FOUND);
      else if (
        !group.type &&
        group.state !== 'Empty' &&
        group.protocolType !== CONSUMER_TYPE &&
        refusesOtherType(exchange)
      ) {
        refuse(ErrorCode.NON_EMPTY_GROUP);
      } else mapConcurrently(request.topics, remove, finish);
    });
  },
});

function refusesOtherType(exchange: RequestContext): boolean {
  return refusesLikeKafka(exchange, 'offsets-of-active-group', () => {
    return 'deleted offsets of a group whose members are not consumers; Apache Kafka responds with NON_EMPTY_GROUP';
  });
}
