/** Creates and changes the record of a partition. */
import type { NewPartition, PartitionInfo } from '../model.ts';
import { isReassigning, type Assignment } from './reassignment.ts';

export type BeginningPartition = NewPartition & Pick<PartitionInfo, 'isr' | 'offlineReplicas'>;

/** The first replica in the ISR leads, unless `wanted` names another. */
export function newPartition(wanted: BeginningPartition, timestamp: number, leaderEpoch = 1): PartitionInfo {
  return {
    topic: wanted.topic,
    partition: wanted.partition,
    leader: wanted.leader ?? wanted.isr[0] ?? 0,
    replicas: wanted.replicas.slice(),
    isr: wanted.isr.slice(),
    offlineReplicas: wanted.offlineReplicas.slice(),
    leaderEpoch,
    partitionEpoch: 0,
    createdAt: timestamp,
    modifiedAt: timestamp,
  };
}

export type PartitionParts = Assignment & Pick<PartitionInfo, 'leader' | 'leaderEpoch' | 'offlineReplicas'>;

/** Returns the changed record with new epochs and times, or `current` itself if nothing differs. */
export function revisePartition(current: PartitionInfo, parts: PartitionParts, timestamp: number): PartitionInfo {
  if (isUnchanged(current, parts)) return current;
  const next: PartitionInfo = {
    topic: current.topic,
    partition: current.partition,
    leader: parts.leader,
    replicas: parts.replicas,
    isr: parts.isr,
    offlineReplicas: parts.offlineReplicas,
    leaderEpoch: parts.leaderEpoch,
    partitionEpoch: current.partitionEpoch + 1,
    createdAt: current.createdAt,
    modifiedAt: Math.max(current.modifiedAt, timestamp),
  };
  if (isReassigning(parts)) {
    next.addingReplicas = parts.addingReplicas ?? [];
    next.removingReplicas = parts.removingReplicas ?? [];
  }
  return next;
}

function isUnchanged(current: PartitionInfo, parts: PartitionParts): boolean {
  return (
    parts.leader === current.leader &&
    parts.leaderEpoch === current.leaderEpoch &&
    equalLists(parts.replicas, current.replicas) &&
    equalLists(parts.isr, current.isr) &&
    equalLists(parts.offlineReplicas, current.offlineReplicas) &&
    equalLists(parts.addingReplicas, current.addingReplicas) &&
    equalLists(parts.removingReplicas, current.removingReplicas)
  );
}

function equalLists(a: readonly number[] | undefined, b: readonly number[] | undefined): boolean {
  if (a === b) return true;
  return a !== undefined && b !== undefined && a.length === b.length && a.every((id, index) => id === b[index]);
}
