/** ElectLeaders: preferred and unclean elections. Responds once every running broker knows the new leaders. */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { electLeaders } from '../../kafka/protocol/schemas/administration.js';
import { needsElection } from '../../metadata/partitions/elections.js';
import type { PartitionInfo } from '../../metadata/model.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler } from './shared/handler.js';
import { errorNumberOf } from './shared/outcome.js';
import { indexByPartition } from './shared/partition-index.js';
import { allPartitions, whenChanged } from './shared/topics.js';

/** Indexed by Kafka's numbers. */
const ELECTIONS = [
  { kind: 'preferred', noCandidate: ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE },
  { kind: 'unclean', noCandidate: ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE },
] as const;

function errorResponse(
  { topicPartitions }: RequestOf<typeof electLeaders>,
  errorCode: number,
): ResponseOf<typeof electLeaders> {
  const replicaElectionResults = (topicPartitions ?? []).map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode })),
  }));
  return { errorCode, replicaElectionResults };
}

export const electLeadersHandler = defineHandler({
  api: electLeaders,
  authorize: (_, access) => access.cluster(Operation.Alter),
  errorResponse,
  handle({ broker, request, respond }) {
    const { electionType, timeoutMs } = request;
    const election = ELECTIONS[electionType];
    if (election === undefined) {
      // Kafka does not look at the type if there is nothing to do.
      respond(
        errorResponse(request, request.topicPartitions?.length === 0 ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST),
      );
      return;
    }
    const { kind, noCandidate } = election;
    const isDue = (partition: PartitionInfo): boolean => needsElection(kind, partition);
    const wanted = request.topicPartitions ?? allPartitions(broker, isDue);
    const known = wanted.flatMap(({ topic, partitions }) =>
      partitions.flatMap((partition) => broker.image.findPartition(topic, partition) ?? []),
    );
    const partitions = [...new Set(known)].map(({ topic, partition }) => ({ topic, partition }));
    broker.shell.callStore('electLeaders', [kind, partitions, { timeoutMs: Math.max(1, timeoutMs) }], (reply) => {
      const elected = 'error' in reply ? [] : reply.value;
      const [findKnown, findElected] = [indexByPartition(known), indexByPartition(elected)];
      const errorOf = (topic: string, partition: number): ErrorNumber => {
        const before = findKnown(topic, partition);
        if (before === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        if ('error' in reply) return errorNumberOf(reply.error);
        if (findElected(topic, partition) !== undefined) return ErrorCode.NONE;
        return isDue(before) ? noCandidate : ErrorCode.ELECTION_NOT_NEEDED;
      };
      const replicaElectionResults = wanted.map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode: errorOf(topic, partitionId) })),
      }));
      whenChanged(broker, elected, () => respond({ replicaElectionResults }), timeoutMs);
    });
  },
});
