/** The invariants of a consumer protocol group. */
import { MAX_GENERATION } from '../../limits.ts';
import { partitionId } from '../../model.ts';
import type { GroupMember } from '../group-member.ts';
import type { Condition } from '../group-record.ts';
import { hasReachedTarget } from './reconciliation.ts';

/** Epochs wrap around, so a member that seems ahead by more than half of their range is behind. */
export const NO_MEMBER_AHEAD: Condition = [
  ({ members, generation }) =>
    [...members].every(({ consumer }) => {
      if (consumer === undefined) return false;
      const lead = consumer.memberEpoch - generation;
      return lead <= 0 || lead > MAX_GENERATION / 2;
    }),
  'no member is ahead of it',
];

export const EXCLUSIVE_PARTITIONS: Condition = [
  ({ members }) => !sharePartitions(members),
  'no two members have the same partition',
];

export const CONSUMER_CONDITIONS: readonly Condition[] = [
  [({ leader }) => leader === '', 'it has no leader'],
  [
    ({ state, members }) => members.length === 0 || state === (members.unready === 0 ? 'Stable' : 'Reconciling'),
    'it is Stable once all members have their partitions',
  ],
  [
    ({ members, generation }) =>
      [...members].every(
        ({ consumer, ready }) => consumer !== undefined && ready === hasReachedTarget(consumer, generation),
      ),
    'a member is ready once it has its partitions',
  ],
  EXCLUSIVE_PARTITIONS,
  NO_MEMBER_AHEAD,
];

/** `counts`: selects the topics to check. */
export function sharePartitions(members: Iterable<GroupMember>, counts = (_topic: string): boolean => true): boolean {
  const owned = new Set<string>();
  let count = 0;
  for (const { consumer } of members) {
    for (const held of [consumer?.assigned ?? {}, consumer?.revoking ?? {}]) {
      for (const [topic, partitions] of Object.entries(held).filter(([key]) => counts(key))) {
        for (const partition of partitions) owned.add(partitionId(topic, partition));
        count += partitions.length;
      }
    }
  }
  return owned.size < count;
}
