/**
 * AlterPartitionReassignments: starts or cancels reassignments. Responds once every running broker has applied them.
 */
import { must } from '../../../base/errors/assert.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { alterPartitionReassignments } from '../../protocol/schemas/administration.ts';
import type { PartitionInfo } from '../../../metadata/model.ts';
import { isReassigning } from '../../../metadata/partitions/reassignment.ts';
import type { Broker } from '../broker.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, errorForEachPartition } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { errorNumberOf } from './shared/outcome.ts';
import { whenChanged } from './shared/topics.ts';
import { wrongReplicas } from './shared/kafka-messages.ts';

export const alterPartitionReassignmentsHandler = defineHandler({
  api: alterPartitionReassignments,
  authorize: (_, access) => access.cluster(Operation.Alter),
  errorResponse: (request, errorCode) => ({ errorCode, responses: errorForEachPartition(request, errorCode).topics }),
  handle({ broker, request, respond }) {
    const { topics, timeoutMs, allowReplicationFactorChange } = request;
    const wanted = topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, replicas }): Reassignment => ({ topic, partition, replicas })),
    );
    const reassign = (reassignment: Reassignment, done: (result: Reassigned) => void): void => {
      const refused = refusal(broker, reassignment, allowReplicationFactorChange);
      if (refused !== null) {
        done(refused);
        return;
      }
      const { replicas, ...partition } = reassignment;
      const change = { ...partition, replicas: replicas === null ? null : [...replicas] };
      broker.shell.callStore('alterReassignments', [[change], { timeoutMs: Math.max(1, timeoutMs) }], (reply) => {
        if ('error' in reply) {
          done({ errorCode: errorNumberOf(reply.error), errorMessage: reply.error.message });
          return;
        }
        const [partition] = reply.value;
        done({ errorCode: ErrorCode.NONE, errorMessage: null, ...(partition === undefined ? {} : { partition }) });
      });
    };
    // One call for each partition, so that a refused move does not stop the others.
    mapConcurrently(wanted, reassign, (results) => {
      const inOrder = results.values();
      const responses = topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => {
          const { errorCode, errorMessage } = must(inOrder.next().value, 'a result for each partition');
          return { partitionIndex, errorCode, errorMessage };
        }),
      }));
      const changed = results.flatMap(({ partition }) => partition ?? []);
      // Kafka responds to an empty request with the defaults of all fields.
      const echo = topics.length === 0 ? { errorMessage: '' } : { allowReplicationFactorChange };
      const errorMessage = broker.settings.release.has('kraft') ? null : '';
      const finish = (): void => respond({ errorMessage, ...echo, errorCode: ErrorCode.NONE, responses });
      whenChanged(broker, changed, finish, timeoutMs);
    });
  },
});

interface Reassignment {
  readonly topic: string;
  readonly partition: number;
  /** Null: cancels the reassignment. */
  readonly replicas: readonly number[] | null;
}

interface Reassigned {
  readonly errorCode: ErrorNumber;
  readonly errorMessage: string | null;
  readonly partition?: PartitionInfo;
}

const NO_MOVE: Reassigned = {
  errorCode: ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
  errorMessage: 'No partition reassignment is in progress.',
};

/** Errors that the metadata would not report, or not under the same code. */
function refusal(broker: Broker, reassignment: Reassignment, mayResize: boolean): Reassigned | null {
  const { image } = broker;
  const { topic, partition, replicas } = reassignment;
  const refuse = (errorCode: ErrorNumber, errorMessage: string): Reassigned => ({ errorCode, errorMessage });
  const known = image.findPartition(topic, partition);
  if (known === undefined) return refuseMissing(broker, reassignment);
  if (replicas === null) {
    return isReassigning(known) ? null : NO_MOVE;
  }
  const wrong = wrongReplicas(replicas, replicas.length, (id) => image.brokers.has(id));
  if (wrong !== null) return refuse(ErrorCode.INVALID_REPLICA_ASSIGNMENT, wrong);
  const size = known.replicas.length - (known.removingReplicas?.length ?? 0);
  if (mayResize || replicas.length === size) return null;
  const change = `The replication factor would change from ${size} to ${replicas.length}`;
  return refuse(ErrorCode.INVALID_REPLICATION_FACTOR, `${change}, which the request does not allow.`);
}

function refuseMissing({ image, settings }: Broker, { topic, partition, replicas }: Reassignment): Reassigned {
  // ZooKeeper-based Kafka does not check whether the partition of a cancellation exists.
  if (replicas === null && !settings.release.has('kraft')) return NO_MOVE;
  const missing = image.findTopic(topic) === undefined ? `a topic named ${topic}` : `partition ${topic}:${partition}`;
  return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: `Unable to find ${missing}.` };
}
