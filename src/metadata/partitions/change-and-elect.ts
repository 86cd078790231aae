/**
 * The controller's changes to a partition, by the rules of Kafka's controller (`PartitionChangeBuilder`): a
 * reassignment that can end is ended, and then a leader is elected. Cannot fail. `change-as-asked.ts` sets values that
 * an operator chose.
 */
import type { BrokerStates } from '../broker-states.ts';
import { type Election, electLeader } from './elections.ts';
import type { PartitionInfo } from '../model.ts';
import { revisePartition } from './partition.ts';
import type { Assignment } from './reassignment.ts';
import { completed } from './reassignment.ts';

export interface ChangeContext {
  readonly election: Election;
  readonly brokers: BrokerStates;
  readonly timestamp: number;
  readonly rules: number;
  /** The replica that the current leader has chosen to lead in a new epoch. */
  readonly successor?: number | undefined;
}

export interface PartitionTarget extends Assignment {
  /** Absent: the previous offline replicas, and new ones on fenced brokers. */
  readonly offlineReplicas?: number[];
  readonly renewed?: RenewedReplica | undefined;
}

/** A replica on a broker that has registered again since the replica was last in sync. */
export interface RenewedReplica {
  readonly id: number;
  readonly hasLostLog: boolean;
}

/**
 * Returns `current` itself if nothing changes. An ISR never becomes empty: its last member may return with all the
 * data, unless it has lost them. The leader epoch grows with each new leader (including none), when the leader's broker
 * has restarted, since its log may be shorter now, and when a replica is removed.
 */
export function changeAndElect(
  current: PartitionInfo,
  target: PartitionTarget,
  { election, brokers, timestamp, rules, successor }: ChangeContext,
): PartitionInfo {
  const { replicas, isr, addingReplicas, removingReplicas } = completed(target, rules);
  const { leader, unclean } = electLeader(election, { leader: successor ?? current.leader, replicas, isr }, brokers);
  const { renewed } = target;
  const epochGrows =
    leader !== current.leader || leader === (successor ?? renewed?.id) || losesReplica(current, replicas);
  const parts = {
    leader,
    leaderEpoch: current.leaderEpoch + (epochGrows ? 1 : 0),
    replicas,
    isr: unclean ? [leader] : neverEmpty(isr, current, renewed),
    offlineReplicas: target.offlineReplicas ?? current.offlineReplicas,
    addingReplicas,
    removingReplicas,
  };
  if (replicas !== current.replicas) {
    const isOffline = (id: number): boolean => parts.offlineReplicas.includes(id) || brokers.isFenced(id);
    parts.offlineReplicas = replicas.filter(isOffline);
  }
  return revisePartition(current, parts, timestamp);
}

function losesReplica(current: PartitionInfo, replicas: readonly number[]): boolean {
  return replicas !== current.replicas && current.replicas.some((id) => !replicas.includes(id));
}

function neverEmpty(isr: number[], current: PartitionInfo, renewed: RenewedReplica | undefined): number[] {
  return isr.length === 0 && renewed?.hasLostLog !== true ? current.isr : isr;
}
