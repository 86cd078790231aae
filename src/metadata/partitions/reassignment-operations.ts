/** Begins, changes and cancels reassignments. They end by themselves with the ISR that completes them. */
import type { OperationResult } from '../operation-result.ts';
import { malformed, rejected } from '../operation-result.ts';
import { checkReplicas } from './assignment.ts';
import { brokerStates } from '../broker-states.ts';
import type { ImageDraft, ReadableImage } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { electionOf } from './elections.ts';
import { readReplicas } from './given-partition.ts';
import { MAX_CHANGES_PER_OPERATION, MAX_REPLICATION_FACTOR } from '../limits.ts';
import type { PartitionInfo } from '../model.ts';
import { partitionId } from '../model.ts';
import type { OperationContext } from '../operation-handler.ts';
import type { ChangeContext } from './change-and-elect.ts';
import { changeAndElect } from './change-and-elect.ts';
import {
  type TopicPartition,
  findNamedPartitions,
  readTopicPartition,
  writePartitions,
} from './partition-operations.ts';
import { isReassigning, reassigned, reverted } from './reassignment.ts';

interface WantedReassignment extends TopicPartition {
  /** Null cancels the reassignment. */
  readonly replicas: number[] | null;
}

export function alterReassignments(
  draft: ImageDraft,
  input: InputReader,
  { timestamp }: OperationContext,
): OperationResult {
  const wanted = input.readers('changes', MAX_CHANGES_PER_OPERATION).map(readReassignment);
  if (input.problem !== undefined) return malformed(input.problem);
  const found = findNamedPartitions(draft, wanted);
  if ('error' in found) return found;
  const brokers = brokerStates(draft);
  const next: PartitionInfo[] = [];
  for (const [index, current] of found.value.entries()) {
    const replicas = wanted[index]?.replicas ?? null;
    const election = electionOf(current.record.info.config, draft);
    const context: ChangeContext = { election, brokers, timestamp, rules: draft.rules };
    const altered =
      replicas === null ? cancelled(current.partition, context) : begun(draft, current.partition, replicas, context);
    if ('error' in altered) return altered;
    next.push(altered.value);
  }
  const differing = next.filter((partition, index) => partition !== found.value[index]?.partition);
  if (differing.length === 0) return { value: next };
  writePartitions(draft, differing);
  return { value: next };
}

function readReassignment(input: InputReader): WantedReassignment {
  const replicas = input.value('replicas') === null ? null : readReplicas(input, 'replicas');
  return { ...readTopicPartition(input), replicas };
}

/** Begins a reassignment. The target may contain brokers in any state; fenced ones catch up when they return. */
function begun(
  image: ReadableImage,
  partition: PartitionInfo,
  target: readonly number[],
  context: ChangeContext,
): OperationResult<PartitionInfo> {
  const refusal = checkReplicas(image, target, target);
  if (refusal !== undefined) return refusal;
  const assignment = reassigned(partition, target);
  if (assignment.replicas.length > MAX_REPLICATION_FACTOR) {
    return rejected(
      'InvalidAssignment',
      `A reassignment can involve at most ${MAX_REPLICATION_FACTOR} old and new replicas, but this one has ${assignment.replicas.length}.`,
    );
  }
  return { value: changeAndElect(partition, assignment, { ...context, election: 'online' }) };
}

/**
 * Cancels a reassignment. If only new replicas are in sync, the first original replica then counts as in sync, and the
 * data that it lacks is lost.
 */
function cancelled(partition: PartitionInfo, context: ChangeContext): OperationResult<PartitionInfo> {
  const id = partitionId(partition.topic, partition.partition);
  if (!isReassigning(partition)) return rejected('InvalidAssignment', `Partition ${id} is not being reassigned.`);
  const { replicas, isr } = reverted(partition);
  if (isr.length > 0) return { value: changeAndElect(partition, { replicas, isr }, context) };
  if (context.election === 'unclean') {
    return { value: changeAndElect(partition, { replicas, isr: replicas.slice(0, 1) }, context) };
  }
  return rejected(
    'InvalidAssignment',
    `Cancelling the reassignment of partition ${id} would need an unclean election. Wait until an original replica is in sync.`,
  );
}
