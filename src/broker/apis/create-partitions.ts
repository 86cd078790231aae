/** CreatePartitions: responds once every running broker knows the new partitions. */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { createPartitions } from '../../kafka/protocol/schemas/administration.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler } from './shared/handler.js';
import { mapConcurrently } from './shared/map-concurrently.js';
import { outcomeOf } from './shared/outcome.js';
import { PartitionReservation } from './shared/partition-limits.js';
import { AS_IN_KAFKA } from './shared/topics.js';

type RequestedGrowth = RequestOf<typeof createPartitions>['topics'][number];
type Grown = ResponseOf<typeof createPartitions>['results'][number];

export const createPartitionsHandler = defineHandler({
  api: createPartitions,
  authorize: (_, access) => ({ topics: ({ name }) => access.topic(Operation.Alter, name) }),
  errorResponse: ({ topics }, errorCode) => ({ results: topics.map(({ name }) => ({ name, errorCode })) }),
  handle({ broker, request, respond }) {
    const { topics, validateOnly, timeoutMs } = request;
    const reservation = new PartitionReservation(broker);
    const grow = ({ name, count, assignments }: RequestedGrowth, done: (grown: Grown) => void): void => {
      const present = broker.image.findTopic(name)?.info.numPartitions;
      const excess = reservation.take(count - (present ?? count));
      if (present === undefined) done({ name, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
      else if (count <= present) done({ name, errorCode: ErrorCode.INVALID_PARTITIONS });
      else if (excess !== null) done({ name, errorCode: ErrorCode.INVALID_PARTITIONS, errorMessage: excess });
      else if (validateOnly) done({ name, errorCode: ErrorCode.NONE });
      else {
        const assignment = assignments?.map(({ brokerIds }) => brokerIds);
        const data = { topic: name, total: count, ...AS_IN_KAFKA, ...(assignment === undefined ? {} : { assignment }) };
        broker.shell.callStore('propose', [{ type: 'add_partitions', data }], (reply) => {
          reservation.noteOutcome(reply);
          done({ name, ...outcomeOf(reply) });
        });
      }
    };
    mapConcurrently<RequestedGrowth, Grown>(topics, grow, (results) => {
      const grown = topics.filter((_, place) => !validateOnly && results[place]?.errorCode === ErrorCode.NONE);
      const isGrown = ({ name, count }: RequestedGrowth): boolean =>
        (broker.image.findTopic(name)?.info.numPartitions ?? count) >= count;
      broker.whenAllKnow(
        () => grown.every(isGrown),
        () => {
          reservation.release();
          respond({ results });
        },
        timeoutMs,
      );
    });
  },
});
