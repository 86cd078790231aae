/**
 * Reconciles a consumer protocol member with its target assignment, in the steps of KIP-848: first it revokes
 * partitions, then it receives those that no other member owns.
 */
import { has } from '../../../base/versions/rules.ts';
import type { Assignment } from '../assignors.ts';
import type { ConsumerMember, GroupMember } from '../group-member.ts';
import type { MemberList } from '../member-list.ts';
import {
  areSameSets,
  haveCommon,
  isEmptySet,
  lookUpIn,
  NO_PARTITIONS,
  selectFrom,
  unionOf,
  type Holds,
} from '../partition-sets.ts';
import { update } from '../../update.ts';

export interface ReconcileContext {
  /** The current generation of the group, to which the member's target belongs. */
  readonly generation: number;
  /** The partitions that the member reports as owned. Null if it has not reported them. */
  readonly owned: Assignment | null;
  /** Whether no other member has the partition. */
  readonly isFree: Holds;
  /** The topics that the member subscribes to from now on. Null: its subscription has not changed. */
  readonly newTopicIds: readonly string[] | null;
  readonly rules: number;
}

type Step = Pick<ConsumerMember, 'memberEpoch' | 'assigned' | 'revoking'>;

/** Returns the same object if the member cannot make progress yet, or has reached its target. */
export function reconciled(member: ConsumerMember, circumstances: ReconcileContext): ConsumerMember {
  const step = hasReachedTarget(member, circumstances.generation) ? null : nextStep(member, circumstances);
  if (step === null) return member;
  const { memberEpoch, assigned, revoking } = step;
  const isSameEpoch = memberEpoch === member.memberEpoch;
  const previousMemberEpoch =
    isSameEpoch && !has(circumstances.rules, 'kafkaReconciliation') ? member.previousMemberEpoch : member.memberEpoch;
  const isSame = areSameSets(assigned, member.assigned) && areSameSets(revoking, member.revoking);
  if (isSame && isSameEpoch && previousMemberEpoch === member.previousMemberEpoch) return member;
  return update(member, (next) => {
    Object.assign(next, step);
    next.previousMemberEpoch = previousMemberEpoch;
    if (has(circumstances.rules, 'lateCommits')) next.received = receivedAfter(member, step);
  });
}

/** Returns null if the member must first revoke partitions. */
function nextStep(member: ConsumerMember, circumstances: ReconcileContext): Step | null {
  const { generation, owned, isFree, rules } = circumstances;
  const { memberEpoch, assigned, revoking, target } = member;
  const stillReads = (partitions: Assignment): boolean =>
    !isEmptySet(partitions) && (owned === null || haveCommon(owned, partitions));
  if (stillReads(revoking)) return withoutUnsubscribed(member, circumstances);
  const isWanted = lookUpIn(target);
  const lost = selectFrom(assigned, (topic, partition) => !isWanted(topic, partition));
  if (stillReads(lost)) {
    const epoch =
      !has(rules, 'kafkaReconciliation') && !isEmptySet(revoking) ? Math.min(memberEpoch + 1, generation) : memberEpoch;
    return { memberEpoch: epoch, assigned: selectFrom(assigned, isWanted), revoking: lost };
  }
  const hasAlready = lookUpIn(assigned);
  const available = selectFrom(target, (topic, partition) => hasAlready(topic, partition) || isFree(topic, partition));
  return { memberEpoch: generation, assigned: available, revoking: NO_PARTITIONS };
}

/** Removes the topics that the member no longer subscribes to, even while it is revoking other partitions. */
function withoutUnsubscribed(
  { memberEpoch, assigned, revoking }: Step,
  { newTopicIds, rules }: ReconcileContext,
): Step | null {
  if (!has(rules, 'kafkaReconciliation') || newTopicIds === null) return null;
  const topicIds = new Set(newTopicIds);
  const lost = selectFrom(assigned, (topic) => !topicIds.has(topic));
  if (isEmptySet(lost)) return null;
  const kept = selectFrom(assigned, (topic) => topicIds.has(topic));
  return { memberEpoch, assigned: kept, revoking: unionOf(revoking, lost) };
}

function receivedAfter(
  { received = [], assigned: before }: ConsumerMember,
  step: Step,
): NonNullable<ConsumerMember['received']> {
  const had = lookUpIn(before);
  const holds = lookUpIn(step.assigned);
  const isRevoking = lookUpIn(step.revoking);
  const stays: Holds = (topic, partition) =>
    isRevoking(topic, partition) || (holds(topic, partition) && had(topic, partition));
  const gained = selectFrom(step.assigned, (topic, partition) => !had(topic, partition));
  return [
    ...received.map(({ memberEpoch, partitions }) => ({ memberEpoch, partitions: selectFrom(partitions, stays) })),
    { memberEpoch: step.memberEpoch, partitions: gained },
  ].filter(({ partitions }) => !isEmptySet(partitions));
}

/** Whether the member has had the partition since this epoch, or longer. */
export function heldSince({ assigned, revoking, received = [] }: ConsumerMember, epoch: number): Holds {
  const held = [assigned, revoking].map(lookUpIn);
  const later = received.filter(({ memberEpoch }) => memberEpoch > epoch).map(({ partitions }) => lookUpIn(partitions));
  return (topic, partition) =>
    epoch >= 0 && held.some((holds) => holds(topic, partition)) && !later.some((holds) => holds(topic, partition));
}

/** Whether the member has exactly what it should have in this generation. */
export function hasReachedTarget(member: ConsumerMember, generation: number): boolean {
  return (
    member.memberEpoch === generation && isEmptySet(member.revoking) && areSameSets(member.assigned, member.target)
  );
}

type Owners = ReadonlyMap<string, ReadonlyMap<number, string>>;

/** Caches the partition owners per member list, which is immutable. */
const known = new WeakMap<MemberList, Owners>();

/** Whether no member but this one has the partition, or still has to give it up. */
export function freeFor(members: MemberList, memberId: string): Holds {
  const byTopic = known.getOrInsertComputed(members, ownersOf);
  return (topic, partition) => {
    const owner = byTopic.get(topic)?.get(partition);
    return owner === undefined || owner === memberId;
  };
}

function ownersOf(members: Iterable<GroupMember>): Owners {
  const owners = new Map<string, Map<number, string>>();
  for (const { memberId, consumer } of members) {
    if (consumer === undefined) continue;
    for (const held of [consumer.assigned, consumer.revoking]) {
      for (const [topic, partitions] of Object.entries(held)) {
        const byPartition = owners.getOrInsertComputed(topic, () => new Map<number, string>());
        for (const partition of partitions) byPartition.set(partition, memberId);
      }
    }
  }
  return owners;
}
