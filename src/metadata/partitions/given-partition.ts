/** A new partition with an explicit placement: its replicas, its leader and its ISR. */
import { rejected, type OperationResult } from '../operation-result.ts';
import { checkAssignment, checkLeader, checkSubset } from './assignment.ts';
import { beginOn } from '../broker-states.ts';
import type { ReadableImage } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_BROKER_ID, MAX_REPLICATION_FACTOR } from '../limits.ts';
import type { GivenPlace, NewPartition } from '../model.ts';
import type { BeginningPartition } from './partition.ts';

export function readGivenPlace(input: InputReader): GivenPlace {
  return {
    replicas: readReplicas(input, 'replicas'),
    ...(input.has('isr') ? { isr: readReplicas(input, 'isr') } : {}),
    ...(input.has('leader') ? { leader: readLeader(input) } : {}),
  };
}

/** Reads a list of broker ids. */
export function readReplicas(input: InputReader, member: string): number[] {
  return input.integers(member, { from: 1, to: MAX_BROKER_ID }, MAX_REPLICATION_FACTOR);
}

export function readLeader(input: InputReader): number {
  return input.integer('leader', 0, MAX_BROKER_ID);
}

/**
 * Returns the initial partition for the current state of the brokers, or why it is impossible. The caller checks the
 * number of replicas.
 */
export function beginAsGiven(image: ReadableImage, wanted: NewPartition): OperationResult<BeginningPartition> {
  const refusal = checkAssignment(image, wanted.replicas);
  if (refusal !== undefined) return refusal;
  const { isr: active, offlineReplicas } = beginOn(image, wanted.replicas);
  const { isr = active } = wanted;
  const ineligible = isr.find((id) => wanted.replicas.includes(id) && !active.includes(id));
  if (ineligible !== undefined) {
    return rejected('IneligibleReplica', `Broker ${ineligible} is fenced or draining and cannot be in sync.`);
  }
  return (
    checkSubset(isr, wanted.replicas, 'isr') ??
    checkLeader(wanted.leader ?? 0, isr) ?? { value: { ...wanted, isr, offlineReplicas } }
  );
}
