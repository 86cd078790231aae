/** ListPartitionReassignments: the partitions whose replicas are moving. */
import { ErrorCode } from '../../protocol/error-codes.js';
import { listPartitionReassignments } from '../../protocol/schemas/administration.js';
import { isReassigning } from '../../../metadata/partitions/reassignment.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler } from './shared/handler.js';
import { allPartitions, replicasOf } from './shared/topics.js';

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
