/** ElectLeaders: preferred and unclean elections. Responds once every running broker knows the new leaders. */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { electLeaders } from '../../protocol/schemas/administration.ts';
import { needsElection } from '../../../metadata/partitions/elections.ts';
import type { PartitionInfo } from '../../../metadata/model.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler } from './shared/handler.ts';
import { errorNumberOf, type Outcome } from './shared/outcome.ts';
import { indexByPartition } from './shared/partition-index.ts';
import { allPartitions, whenChanged } from './shared/topics.ts';
import { standardError } from './shared/kafka-messages.ts';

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
      const findKnown = indexByPartition(known);
      const findElected = indexByPartition(elected);
      const outcomeOf = (topic: string, partition: number): Outcome => {
        const before = findKnown(topic, partition);
        if (before === undefined) {
          const missing =
            broker.image.findTopic(topic) === undefined ? `topic as ${topic}` : `partition as ${topic}-${partition}`;
          const errorMessage = broker.settings.release.has('kraft')
            ? `No such ${missing}`
            : 'The partition does not exist.';
          return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage };
        }
        if ('error' in reply) return standardError(errorNumberOf(reply.error));
        if (findElected(topic, partition) !== undefined) return { errorCode: ErrorCode.NONE };
        return standardError(isDue(before) ? noCandidate : ErrorCode.ELECTION_NOT_NEEDED);
      };
      const replicaElectionResults = wanted.map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({ partitionId, ...outcomeOf(topic, partitionId) })),
      }));
      whenChanged(broker, elected, () => respond({ replicaElectionResults }), timeoutMs);
    });
  },
});
