/** DeleteTopics: deletes topics by name or by id, and responds once every running broker knows that. */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import { deleteTopics } from '../../kafka/protocol/schemas/administration.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import type { Broker } from '../broker.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler } from './shared/handler.js';
import { mapConcurrently } from './shared/map-concurrently.js';
import { outcomeOf } from './shared/outcome.js';
import { findTopic } from './shared/topics.js';

type RequestedDeletion = RequestOf<typeof deleteTopics>['topics'][number];
type Deleted = ResponseOf<typeof deleteTopics>['responses'][number];

export const deleteTopicsHandler = defineHandler({
  api: deleteTopics,
  authorize: (_, access) => ({
    topics: ({ name, topicId }) => access.topic(Operation.Delete, { name: name ?? '', topicId }),
    topicNames: (name) => access.topic(Operation.Delete, name),
  }),
  errorResponse: ({ topics, topicNames }, errorCode) => ({
    responses: [...topics, ...topicNames.map((name) => ({ name }))].map((topic) => ({ ...topic, errorCode })),
  }),
  handle({ broker, request, respond, header }) {
    const wanted =
      header.version >= 6 ? request.topics : request.topicNames.map((name) => ({ name, topicId: NO_UUID }));
    const { timeoutMs } = request;
    const finish = (responses: readonly Deleted[]): void => {
      const deleted = responses.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
      const areGone = (): boolean =>
        deleted.every(({ topicId }) => findTopic(broker, { name: '', topicId }) === undefined);
      broker.whenAllKnow(areGone, () => respond({ responses }), timeoutMs);
    };
    mapConcurrently<RequestedDeletion, Deleted>(
      wanted,
      (topic, done) => deleteTopic(broker, topic, timeoutMs, done),
      finish,
    );
  },
});

function deleteTopic(
  broker: Broker,
  topic: RequestedDeletion,
  timeoutMs: number,
  done: (deleted: Deleted) => void,
): void {
  const isById = topic.topicId !== NO_UUID;
  if (isById === (topic.name !== null)) {
    done({ ...topic, errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'name a topic either by name or by id' });
    return;
  }
  const info = findTopic(broker, { name: topic.name ?? '', topicId: topic.topicId })?.info;
  if (info === undefined) {
    done({ ...topic, errorCode: isById ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
    return;
  }
  const { name } = info;
  const topicId = topicIdOf(info);
  broker.shell.callStore('deleteTopic', [name, { timeoutMs: Math.max(1, timeoutMs) }], (reply) =>
    done({ name, topicId, ...outcomeOf(reply) }),
  );
}
