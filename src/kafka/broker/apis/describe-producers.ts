/** DescribeProducers: the producers with sequence numbers that a partition knows, and their open transactions. */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeProducers } from '../../protocol/schemas/transactions.ts';
import type { Broker } from '../broker.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler } from './shared/handler.ts';
import { mergeTopics } from './shared/repeated-entries.ts';
import { refuseMissing } from './shared/topics.ts';
import { standardError } from './shared/kafka-messages.ts';

type Response = ResponseOf<typeof describeProducers>;
type DescribedPartition = Response['topics'][number]['partitions'][number];

export const describeProducersHandler = defineHandler({
  api: describeProducers,
  authorize: (_, access) => ({ topics: ({ name }) => access.topic(Operation.Read, name) }),
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...standardError(errorCode) })),
    })),
  }),
  handle({ broker, request, respond }) {
    const topics = mergeTopics(request.topics).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => describe(broker, name, partitionIndex)),
    }));
    respond({ topics });
  },
});

/** As in Kafka, followers respond too. */
function describe(broker: Broker, topic: string, partitionIndex: number): DescribedPartition {
  const info = broker.image.findTopic(topic)?.info;
  const replica = info && broker.replicaOf(info, partitionIndex);
  if (replica !== undefined) {
    return { partitionIndex, errorCode: ErrorCode.NONE, activeProducers: producersOf(replica.log) };
  }
  const isKnown = broker.image.findPartition(topic, partitionIndex) !== undefined;
  const refusal = isKnown ? { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER } : refuseMissing(broker, topic);
  return { partitionIndex, ...refusal, activeProducers: [] };
}

function producersOf({ producers, transactions }: PartitionLog): DescribedPartition['activeProducers'] {
  return producers.describe().map(({ producerId, epoch, lastSequence, lastTimestamp }) => ({
    producerId,
    producerEpoch: epoch,
    lastSequence,
    lastTimestamp,
    // A log learns the coordinator epoch only from a transaction marker. Coordinators are stateless here, so it never
    // increases.
    coordinatorEpoch: transactions.lastNumberOf(producerId) > 0 ? 0 : -1,
    currentTxnStartOffset: transactions.startOf(producerId) ?? -1,
  }));
}
