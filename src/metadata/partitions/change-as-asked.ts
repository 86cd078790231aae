/**
 * Sets a partition's leader, lists or epoch to given values. The result must be consistent: the leader is in the ISR or
 * there is none, the ISR and the offline replicas are replicas, and the leader epoch grows with each new leader.
 * Brokers must be active only for new replicas and where a leader must be found. `change-and-elect.ts` contains the
 * changes that follow from rules.
 */
import { has } from '../../base/versions/rules.ts';
import type { OperationResult } from '../operation-result.ts';
import { rejected } from '../operation-result.ts';
import type { Refusal } from './assignment.ts';
import { checkLeader, checkReplicas, checkSubset } from './assignment.ts';
import { brokerStates } from '../broker-states.ts';
import type { ReadableImage } from '../image.ts';
import { electLeader } from './elections.ts';
import { MAX_GIVEN_EPOCH } from '../limits.ts';
import type { PartitionInfo } from '../model.ts';
import { type PartitionParts, revisePartition } from './partition.ts';
import { completed, isReassigning, withIsr } from './reassignment.ts';

/** Absent values stay as they are, or follow from the given ones. */
export interface WantedChange {
  leader?: number;
  leaderEpoch?: number;
  replicas?: number[];
  isr?: number[];
  offlineReplicas?: number[];
  /** The leader epoch grows even if the leader stays. */
  epochMustGrow?: boolean;
}

type Lists = Omit<PartitionParts, 'leader' | 'leaderEpoch'>;
type Leadership = Pick<PartitionInfo, 'leader' | 'leaderEpoch'>;

/** Returns `current` itself if nothing changes. */
export function changeAsAsked(
  image: ReadableImage,
  current: PartitionInfo,
  wanted: WantedChange,
  timestamp: number,
): OperationResult<PartitionInfo> {
  const lists = wantsLists(wanted) ? changedLists(image, current, wanted) : { value: current };
  if ('error' in lists) return lists;
  const leadership = changedLeadership(image, current, lists.value, wanted);
  if ('error' in leadership) return leadership;
  // Built field by field, since spreading frozen records would take longer than everything else.
  const { replicas, isr, offlineReplicas, addingReplicas, removingReplicas } = lists.value;
  const { leader, leaderEpoch } = leadership.value;
  const parts = { leader, leaderEpoch, replicas, isr, offlineReplicas, addingReplicas, removingReplicas };
  return { value: revisePartition(current, parts, timestamp) };
}

function wantsLists({ replicas, isr, offlineReplicas }: WantedChange): boolean {
  return replicas !== undefined || isr !== undefined || offlineReplicas !== undefined;
}

/**
 * A removed replica also leaves the other lists, unless those are given too. A given list of replicas is final: it ends
 * a reassignment. So does an ISR that completes it.
 */
function changedLists(image: ReadableImage, current: PartitionInfo, wanted: WantedChange): OperationResult<Lists> {
  const replicas = wanted.replicas ?? current.replicas;
  const staying = (ids: number[]): number[] => (wanted.replicas ? ids.filter((id) => replicas.includes(id)) : ids);
  const isr = wanted.isr ?? staying(current.isr);
  const refusal =
    (wanted.replicas && checkReplicas(image, replicas, current.replicas)) ??
    (wanted.isr ? checkSubset(isr, replicas, 'isr') : checkSomeStay(current.isr, isr)) ??
    (wanted.offlineReplicas && checkSubset(wanted.offlineReplicas, replicas, 'offlineReplicas'));
  if (refusal !== undefined) return refusal;
  const offlineReplicas = wanted.offlineReplicas
    ? withFenced(image, wanted.offlineReplicas, replicas)
    : staying(current.offlineReplicas);
  const isPlain = wanted.replicas !== undefined || !isReassigning(current);
  if (isPlain) return { value: { replicas, isr, offlineReplicas } };
  return { value: duringReassignment(current, isr, offlineReplicas, image.rules) };
}

function duringReassignment(current: PartitionInfo, isr: number[], offline: number[], rules: number): Lists {
  const assignment = completed(withIsr(current, isr), rules);
  const stays = (id: number): boolean => assignment.replicas.includes(id);
  const ended = assignment.replicas !== current.replicas;
  return { ...assignment, offlineReplicas: ended ? offline.filter(stays) : offline };
}

/** Checks that an in-sync replica stays, since the data survives only on those. */
function checkSomeStay(isr: readonly number[], staying: readonly number[]): Refusal {
  if (isr.length === 0 || staying.length > 0) return undefined;
  return rejected(
    'InvalidAssignment',
    `None of the new replicas is in sync. Keep a replica of the ISR [${isr.join(', ')}].`,
  );
}

/** Replicas on fenced brokers are offline, whatever was given. */
function withFenced(image: ReadableImage, offline: number[], replicas: readonly number[]): number[] {
  const { isFenced } = brokerStates(image);
  const missing = replicas.filter((id) => isFenced(id) && !offline.includes(id));
  return missing.length === 0 ? offline : [...offline, ...missing];
}

function changedLeadership(
  image: ReadableImage,
  current: PartitionInfo,
  { replicas, isr }: Lists,
  wanted: WantedChange,
): OperationResult<Leadership> {
  const leader = wanted.leader ?? successor(image, current.leader, replicas, isr);
  if (leader === undefined)
    return rejected(
      'InvalidAssignment',
      `Leader ${current.leader} cannot be removed, since no other active replica is in sync.`,
    );
  const reassigned = wanted.replicas === undefined && replicas.length < current.replicas.length;
  const epochGrows = leader !== current.leader || wanted.epochMustGrow === true || reassigned;
  const lowestEpoch = current.leaderEpoch + (epochGrows ? 1 : 0);
  const givenEpoch = wanted.leaderEpoch ?? lowestEpoch;
  if (givenEpoch < lowestEpoch) {
    return rejected('StaleEpoch', `The leader epoch must be at least ${lowestEpoch}, but got ${givenEpoch}.`);
  }
  // Later elections continue from this epoch, and Kafka's clients allow only 32 bits.
  const leaderEpoch = has(image.rules, 'shortLeaderEpochs')
    ? Math.max(lowestEpoch, Math.min(givenEpoch, MAX_GIVEN_EPOCH))
    : givenEpoch;
  return checkLeader(leader, isr) ?? { value: { leader, leaderEpoch } };
}

/** If the leader is removed, the first active replica in sync follows. Undefined: there is none. */
function successor(image: ReadableImage, leader: number, replicas: number[], isr: number[]): number | undefined {
  if (leader === 0 || replicas.includes(leader)) return leader;
  const elected = electLeader('online', { leader: 0, replicas, isr }, brokerStates(image)).leader;
  return elected === 0 ? undefined : elected;
}
