/** DescribeProducers: the producers with sequence numbers that a partition knows, and their open transactions. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { describeProducers } from '../../kafka/protocol/schemas/transactions.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import type { Broker } from '../broker.js';
import type { PartitionLog } from '../log/partition-log.js';
import type { Exchange } from './exchange.js';
import { mergeTopics } from './repeated-entries.js';

type Answer = ResponseOf<typeof describeProducers>;
type DescribedPartition = Answer['topics'][number]['partitions'][number];

/** Transactions have no coordinators here that could be outdated. */
const NO_EPOCH = -1;

export function answerDescribeProducers({
  broker,
  asked,
  answer,
}: Exchange<RequestOf<typeof describeProducers>, Answer>): void {
  const topics = mergeTopics(asked.topics).map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => describe(broker, name, partitionIndex)),
  }));
  answer({ topics });
}

/** As in Kafka, followers answer too. */
function describe(broker: Broker, topic: string, partitionIndex: number): DescribedPartition {
  const info = broker.image.findTopic(topic)?.info;
  const replica = info && broker.replicaOf(info, partitionIndex);
  if (replica !== undefined) {
    return { partitionIndex, errorCode: ErrorCode.NONE, activeProducers: producersOf(replica.log) };
  }
  const isKnown = broker.image.findPartition(topic, partitionIndex) !== undefined;
  const errorCode = isKnown ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return { partitionIndex, errorCode, activeProducers: [] };
}

function producersOf({ producers, transactions }: PartitionLog): DescribedPartition['activeProducers'] {
  return producers.describe().map(({ producerId, epoch, lastSequence, lastTimestamp }) => ({
    producerId,
    producerEpoch: epoch,
    lastSequence,
    lastTimestamp,
    coordinatorEpoch: NO_EPOCH,
    currentTxnStartOffset: transactions.startOf(producerId) ?? -1,
  }));
}
