/** The creation of a group, and the changes that are not specific to one group type. */
import { MemberList } from './member-list.ts';
import { update, type Draft } from '../update.ts';
import type { GroupState, Group } from './group-record.ts';

export function emptyGroup(groupId: string, timestamp: number): Group {
  return {
    groupId,
    type: 'classic',
    state: 'Empty',
    stateSince: timestamp,
    protocolType: '',
    protocol: '',
    generation: 0,
    leader: '',
    members: MemberList.of([]),
  };
}

/** Returns the same group if none of the ids is reserved. */
export function withoutReserved(group: Group, memberIds: readonly string[]): Group {
  const { reserved = [] } = group;
  const kept = reserved.filter(({ memberId }) => !memberIds.includes(memberId));
  if (kept.length === reserved.length) return group;
  return update(group, (next) => {
    if (kept.length === 0) delete next.reserved;
    else next.reserved = kept;
  });
}

/** `stateSince` changes only with the state, and never goes back. */
export function setState(group: Draft<Group>, state: GroupState, timestamp: number): void {
  if (state === group.state) return;
  group.state = state;
  group.stateSince = Math.max(group.stateSince, timestamp);
}
