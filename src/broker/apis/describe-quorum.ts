/** DescribeQuorum: the Raft nodes that store the metadata, in the terms of Kafka's controllers. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { describeQuorum } from '../../kafka/protocol/schemas/cluster.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import { CLUSTER_METADATA_TOPIC } from '../../metadata/model.js';
import type { Quorum, QuorumNode } from '../../store/broker-calls.js';
import type { Exchange } from './exchange.js';

type Answer = ResponseOf<typeof describeQuorum>;
type Partition = Answer['topics'][number]['partitions'][number];

export function answerDescribeQuorum({
  broker,
  asked,
  answer,
}: Exchange<RequestOf<typeof describeQuorum>, Answer>): void {
  broker.shell.callStore('describeQuorum', [], (answered) => {
    const quorum = 'error' in answered ? null : answered.value;
    const leader = quorum?.leader ?? null;
    const described = quorum === null || leader === null ? null : describe(quorum, leader);
    const topics = asked.topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }): Partition => {
        const isMetadata = topicName === CLUSTER_METADATA_TOPIC && partitionIndex === 0;
        if (!isMetadata) return { ...NOBODY, partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
        if (described === null) return { ...NOBODY, partitionIndex, errorCode: ErrorCode.LEADER_NOT_AVAILABLE };
        return { partitionIndex, errorCode: ErrorCode.NONE, ...described };
      }),
    }));
    const nodes = quorum?.nodes.map(({ id }) => ({ nodeId: id, listeners: [] })) ?? [];
    answer({ errorCode: ErrorCode.NONE, topics, nodes });
  });
}

const NOBODY = { leaderId: -1, leaderEpoch: -1, highWatermark: -1, currentVoters: [], observers: [] };

/** In Kafka, an end is the offset after the last entry. */
function describe(
  { term, commitIndex, nodes, askedAt }: Quorum,
  leader: number,
): Omit<Partition, 'partitionIndex' | 'errorCode'> {
  const describeNode = ({ id, lastLogIndex }: QuorumNode): Partition['observers'][number] => {
    // Nodes do not report when they last heard from the leader. One that has all committed entries has them now.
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
