/** ListPartitionReassignments: the partitions whose replicas are moving. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { listPartitionReassignments } from '../../protocol/schemas/administration.ts';
import { isReassigning } from '../../../metadata/partitions/reassignment.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler } from './shared/handler.ts';
import { allPartitions, replicasOf } from './shared/topics.ts';

export const listPartitionReassignmentsHandler = defineHandler({
  api: listPartitionReassignments,
  authorize: (_, access) => access.cluster(Operation.Describe),
  errorResponse: ({ topics }, errorCode) => ({
    errorCode,
    topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })),
    })),
  }),
  handle({ broker, request, respond }) {
    const wanted =
      request.topics?.map(({ name: topic, partitionIndexes }) => ({ topic, partitions: partitionIndexes })) ??
      allPartitions(broker, isReassigning);
    const topics = wanted.map(({ topic, partitions }) => ({
      name: topic,
      partitions: partitions
        .flatMap((partition) => broker.image.findPartition(topic, partition) ?? [])
        .filter(isReassigning)
        .map((info) => ({
          partitionIndex: info.partition,
          replicas: replicasOf(info),
          addingReplicas: info.addingReplicas ?? [],
          removingReplicas: info.removingReplicas ?? [],
        })),
    }));
    respond({ errorCode: ErrorCode.NONE, topics: topics.filter(({ partitions }) => partitions.length > 0) });
  },
});
