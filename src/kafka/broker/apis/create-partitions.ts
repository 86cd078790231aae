/** CreatePartitions: responds once every running broker knows the new partitions. */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { createPartitions } from '../../protocol/schemas/administration.ts';
import { replicationFactorOf } from '../../../metadata/partitions/replication-factor.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, type RequestContext } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { invalidRequest, outcomeOf, SUCCESS, type Outcome } from './shared/outcome.ts';
import { PartitionReservation } from './shared/partition-limits.ts';
import { splitRepeated } from './shared/repeated-entries.ts';
import { assignmentRefusal } from './shared/topics.ts';
import { missingAssignments, noGrowth, standardError } from './shared/kafka-messages.ts';

type RequestedGrowth = RequestOf<typeof createPartitions>['topics'][number];
type Grown = ResponseOf<typeof createPartitions>['results'][number];

export const createPartitionsHandler = defineHandler({
  api: createPartitions,
  authorize: (_, access) => ({ topics: ({ name }) => access.topic(Operation.Alter, name) }),
  errorResponse: ({ topics }, errorCode) => ({
    results: topics.map(({ name }) => ({ name, ...standardError(errorCode) })),
  }),
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const { validateOnly, timeoutMs } = request;
    const { once: topics, repeated } = splitRepeated(exchange, request.topics, ({ name }) => name);
    const reservation = new PartitionReservation(broker);
    const grow = (topic: RequestedGrowth, done: (grown: Grown) => void): void => {
      const { name, count, assignments } = topic;
      const refusal = refusalOf(exchange, topic, reservation);
      if (refusal !== null || validateOnly) done({ name, ...(refusal ?? SUCCESS) });
      else {
        const assignment = assignments?.map(({ brokerIds }) => brokerIds);
        const firstLeaderEpoch = broker.firstEpochs.ofAddedPartitions(name);
        const data = {
          topic: name,
          total: count,
          firstLeaderEpoch,
          ...(assignment === undefined ? {} : { assignment }),
        };
        broker.shell.callStore('propose', [{ type: 'add_partitions', data }], (reply) => {
          reservation.noteOutcome(reply);
          done({ name, ...outcomeOf(reply) });
        });
      }
    };
    mapConcurrently<RequestedGrowth, Grown>(topics, grow, (results) => {
      const grown = topics.filter((_, index) => !validateOnly && results[index]?.errorCode === ErrorCode.NONE);
      const isGrown = ({ name, count }: RequestedGrowth): boolean =>
        (broker.image.findTopic(name)?.info.numPartitions ?? count) >= count;
      broker.whenAllKnow(
        () => grown.every(isGrown),
        () => {
          reservation.release();
          respond({
            results: [
              ...repeated.map(([{ name }]) => ({ name, ...invalidRequest('Duplicate topic name.') })),
              ...results,
            ],
          });
        },
        timeoutMs,
      );
    });
  },
});

function refusalOf(
  context: RequestContext,
  { name, count, assignments }: RequestedGrowth,
  reservation: PartitionReservation,
): Outcome | null {
  const record = context.broker.image.findTopic(name);
  const { release } = context.broker.settings;
  if (record === undefined) {
    const errorMessage = release.has('kraft') ? null : `The topic '${name}' does not exist.`;
    return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage };
  }
  const present = record.info.numPartitions;
  if (count <= present) {
    return { errorCode: ErrorCode.INVALID_PARTITIONS, errorMessage: noGrowth(name, present, count, release) };
  }
  const added = count - present;
  if (assignments !== null && assignments.length !== added) {
    return {
      errorCode: ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      errorMessage: missingAssignments(added, assignments.length, release),
    };
  }
  const lists = assignments?.map(({ brokerIds }) => brokerIds) ?? [];
  return assignmentRefusal(context.broker, lists, replicationFactorOf(record)) ?? reservation.take(added);
}
