/** DescribeQuorum: the Raft nodes that store the metadata, in the terms of Kafka's controllers. */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { describeQuorum } from '../../protocol/schemas/cluster.ts';
import { CLUSTER_METADATA_TOPIC } from '../../../metadata/model.ts';
import type { Quorum, QuorumNode } from '../../../metadata/store/broker-calls.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, topLevelError } from './shared/handler.ts';

type Response = ResponseOf<typeof describeQuorum>;
type Partition = Response['topics'][number]['partitions'][number];

const SEVERAL = 'described several partitions of the quorum; Apache Kafka responds with UNKNOWN_TOPIC_OR_PARTITION';
const NOBODY = { leaderId: -1, leaderEpoch: -1, highWatermark: -1, currentVoters: [], observers: [] };

export const describeQuorumHandler = defineHandler({
  api: describeQuorum,
  authorize: (_, access) => access.cluster(Operation.Describe),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const count = request.topics.flatMap(({ partitions }) => partitions).length;
    const isRefused = count > 1 && refusesLikeKafka(exchange, 'several-quorums', () => SEVERAL);
    broker.shell.callStore('describeQuorum', [], (reply) => {
      const quorum = 'error' in reply ? null : reply.value;
      const leader = quorum?.leader ?? null;
      const described = quorum === null || leader === null ? null : describe(quorum, leader);
      const topics = request.topics.map(({ topicName, partitions }) => ({
        topicName,
        partitions: partitions.map(({ partitionIndex }): Partition => {
          const isMetadata = topicName === CLUSTER_METADATA_TOPIC && partitionIndex === 0;
          if (!isMetadata || isRefused)
            return { ...NOBODY, partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
          if (described === null) return { ...NOBODY, partitionIndex, errorCode: ErrorCode.LEADER_NOT_AVAILABLE };
          return { partitionIndex, errorCode: ErrorCode.NONE, ...described };
        }),
      }));
      const nodes = quorum?.nodes.map(({ id }) => ({ nodeId: id, listeners: [] })) ?? [];
      respond({ errorCode: ErrorCode.NONE, topics, nodes });
    });
  },
});

/** In Kafka, an end offset is the offset after the last entry. */
function describe(
  { term, commitIndex, nodes, askedAt }: Quorum,
  leader: number,
): Omit<Partition, 'partitionIndex' | 'errorCode'> {
  const describeNode = ({ id, lastLogIndex }: QuorumNode): Partition['observers'][number] => {
    // Nodes do not report their last contact with the leader. A node that has all committed entries counts as caught up
    // now.
    const time = lastLogIndex !== null && lastLogIndex >= commitIndex ? askedAt : -1;
    return {
      replicaId: id,
      replicaDirectoryId: NO_UUID,
      logEndOffset: lastLogIndex === null ? -1 : lastLogIndex + 1,
      lastFetchTimestamp: time,
      lastCaughtUpTimestamp: time,
    };
  };
  return {
    leaderId: leader,
    leaderEpoch: term,
    highWatermark: commitIndex + 1,
    currentVoters: nodes.filter(({ isVoter }) => isVoter).map(describeNode),
    observers: nodes.filter(({ isVoter }) => !isVoter).map(describeNode),
  };
}
