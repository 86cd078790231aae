/** The members of groups with epochs. `transitions.ts` changes such groups. */
import type { ConsumerMember, GroupMember } from '../group-member.ts';
import { NO_PARTITIONS } from '../partition-sets.ts';

/** A member of this protocol. */
export type Consumer = GroupMember & { readonly consumer: ConsumerMember };

/** The initial state of a member. */
export const NEW_CONSUMER: ConsumerMember = {
  clientId: '',
  topics: [],
  memberEpoch: 0,
  previousMemberEpoch: 0,
  assigned: NO_PARTITIONS,
  revoking: NO_PARTITIONS,
  target: NO_PARTITIONS,
};

export function isConsumer(member: GroupMember): member is Consumer {
  return member.consumer !== undefined;
}
