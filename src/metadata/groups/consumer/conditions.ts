/** The invariants of a consumer protocol group. */
import { partitionId } from '../../model.js';
import type { GroupMember } from '../group-member.js';
import type { Condition } from '../group-record.js';
import { hasReachedTarget } from './reconciliation.js';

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
  [({ members }) => !sharePartitions(members), 'no two members have the same partition'],
  [
    ({ members, generation }) => [...members].every(({ consumer }) => (consumer?.memberEpoch ?? 0) <= generation),
    'no member is ahead of it',
  ],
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
