/** DeleteTopics: deletes topics by name or by id, and responds once every running broker knows that. */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { deleteTopics } from '../../protocol/schemas/administration.ts';
import type { TopicInfo } from '../../../metadata/model.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { invalidRequest, outcomeOf } from './shared/outcome.ts';
import { LISTED_TWICE, splitRepeated } from './shared/repeated-entries.ts';
import { findTopic, type NamedTopic } from './shared/topics.ts';
import { OFFSETS_TOPIC_ID } from '../../../metadata/offsets-topic/state.ts';
import { standardError } from './shared/kafka-messages.ts';

type RequestedDeletion = RequestOf<typeof deleteTopics>['topics'][number];
type Deleted = ResponseOf<typeof deleteTopics>['responses'][number];

export const deleteTopicsHandler = defineHandler({
  api: deleteTopics,
  // A client that may only describe a topic learns whether it exists, so `handle` refuses it.
  authorize: (_, access) => {
    const check = (topic: NamedTopic): ErrorNumber => {
      const refusal = access.topic(Operation.Describe, topic);
      return topic.name !== '' ? refusal : refusal && access.topic(Operation.Delete, topic);
    };
    return (
      access.cluster(Operation.Delete) && {
        topics: ({ name, topicId }) => check({ name: name ?? '', topicId }),
        topicNames: (name) => check({ name, topicId: NO_UUID }),
      }
    );
  },
  errorResponse: ({ topics, topicNames }, errorCode) => ({
    responses: [...topics, ...topicNames.map((name) => ({ name }))].map((topic) => ({
      ...topic,
      ...standardError(errorCode),
    })),
  }),
  handle(exchange) {
    const { broker, access, request, respond, header } = exchange;
    const { timeoutMs } = request;
    const listed =
      header.version >= 6 ? request.topics : request.topicNames.map((name) => ({ name, topicId: NO_UUID }));
    if (broker.options.keepsTopics === true) {
      const errorCode = header.version < 3 ? ErrorCode.INVALID_REQUEST : ErrorCode.TOPIC_DELETION_DISABLED;
      respond({
        responses: listed.map((topic) => ({
          ...topic,
          errorCode,
          errorMessage: 'Topic deletion is disabled: delete.topic.enable is false.',
        })),
      });
      return;
    }
    const isNamedOnce = ({ name, topicId }: RequestedDeletion): boolean => (name === null) !== (topicId === NO_UUID);
    const unclear = listed.filter((topic) => !isNamedOnce(topic));
    const byText = splitRepeated(
      exchange,
      listed.filter(isNamedOnce),
      ({ name, topicId }) => `${topicId} ${name ?? ''}`,
    );
    const infoOf = ({ name, topicId }: RequestedDeletion): Readonly<TopicInfo> | undefined =>
      findTopic(broker, { name: name ?? '', topicId })?.info;
    const unknown = byText.once.filter((topic) => infoOf(topic) === undefined);
    const refusalOf = (topic: RequestedDeletion): ErrorNumber =>
      access.cluster(Operation.Delete) && access.topic(Operation.Delete, { ...topic, name: topic.name ?? '' });
    const forbidden = byText.once.filter((topic) => infoOf(topic) !== undefined && refusalOf(topic) !== ErrorCode.NONE);
    // A topic may be listed once by its name, and once by its id.
    const known = byText.once
      .filter((topic) => refusalOf(topic) === ErrorCode.NONE)
      .flatMap((topic) => infoOf(topic) ?? [])
      .map((info) => ({ name: info.name, topicId: topicIdOf(info) }));
    const { once, repeated } = splitRepeated(exchange, known, ({ name }) => name);
    const refusals = [
      ...unclear.map((topic) => ({ ...topic, ...invalidRequest('Specify a topic either by name or by id.') })),
      ...[...byText.repeated, ...repeated].map(([topic]) => ({ ...topic, ...LISTED_TWICE })),
      ...forbidden.map((topic) => ({
        ...topic,
        name: infoOf(topic)?.name ?? null,
        ...standardError(refusalOf(topic)),
      })),
      ...unknown.map((topic) => ({
        ...topic,
        ...standardError(topic.name === null ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
      })),
    ];
    const deleteOne = (topic: NamedTopic, done: (deleted: Deleted) => void): void => {
      // Kafka also allows deleting `__consumer_offsets`, and recreates it when a group needs it.
      if (broker.offsetsTopic.isNamed(topic.name)) done({ ...topic, errorCode: ErrorCode.NONE });
      else
        broker.shell.callStore('deleteTopic', [topic.name, { timeoutMs: Math.max(1, timeoutMs) }], (reply) =>
          done({ ...topic, ...outcomeOf(reply) }),
        );
    };
    mapConcurrently(once, deleteOne, (results) => {
      const deleted = results.filter(
        ({ errorCode, topicId }) => errorCode === ErrorCode.NONE && topicId !== OFFSETS_TOPIC_ID,
      );
      const areGone = (): boolean => deleted.every(({ topicId }) => broker.findTopicById(topicId) === undefined);
      const positions = new Map(listed.map(({ name, topicId }, index) => [name ?? topicId, index]));
      const positionOf = ({ name, topicId }: Deleted): number =>
        positions.get(name ?? '') ?? positions.get(topicId) ?? 0;
      const responses = [...results, ...refusals].sort((a, b) => positionOf(a) - positionOf(b));
      broker.whenAllKnow(areGone, () => respond({ responses }), timeoutMs);
    });
  },
});
