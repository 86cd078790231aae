/** OffsetForLeaderEpoch: where a leader epoch ends. With it, a consumer finds out whether the log was truncated. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { offsetForLeaderEpoch } from '../../protocol/schemas/records.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler } from './shared/handler.ts';
import { findLeaderReplica } from './shared/topics.ts';

export const offsetForLeaderEpochHandler = defineHandler({
  api: offsetForLeaderEpoch,
  authorize: (_, access) =>
    access.cluster(Operation.ClusterAction) && { topics: ({ topic }) => access.topic(Operation.Describe, topic) },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => ({ partition, errorCode, endOffset: -1 })),
    })),
  }),
  readsOffsetsTopic: ({ topics }, { offsetsTopic }) => topics.some(({ topic }) => offsetsTopic.isNamed(topic)),
  handle({ broker, request, respond }) {
    const topics = request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition, currentLeaderEpoch, leaderEpoch }) => {
        const leaderReplica = findLeaderReplica(
          broker,
          { name: topic, topicId: NO_UUID },
          partition,
          currentLeaderEpoch,
        );
        if (typeof leaderReplica === 'number')
          return { errorCode: leaderReplica, partition, leaderEpoch: -1, endOffset: -1 };
        const { epoch, endOffset } = leaderReplica.leadership.endOf(leaderEpoch);
        return { errorCode: ErrorCode.NONE, partition, leaderEpoch: epoch, endOffset };
      }),
    }));
    respond({ topics });
  },
});
