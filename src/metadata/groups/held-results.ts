/**
 * Join and sync responses are delayed until the group changes. Each waits for a change that concerns its own member. If
 * every change woke them all, joining a group of n members would cost n times as much.
 */
import type { Group } from './group-record.ts';

/** No group id contains U+0000. */
export function memberKey(groupId: string, memberId: string): string {
  return `${groupId}\u0000${memberId}`;
}

/** The keys of the members of `before` whose responses may be due now. */
export function keysOfDueResults(before: Group, after: Group | undefined): string[] {
  const isSamePhase = after?.state === before.state && after.generation === before.generation;
  const due = isSamePhase
    ? after.members.changesSince(before.members).gone
    : Array.from(before.members, ({ memberId }) => memberId);
  return due.map((memberId) => memberKey(before.groupId, memberId));
}
