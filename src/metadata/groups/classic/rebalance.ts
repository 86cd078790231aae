/**
 * The transitions of Kafka's classic protocol (KIP-62, ClassicGroup of Kafka 4.0) as functions from one group to the
 * next: members join, change and leave, a generation begins, and the leader's assignment settles it. Steps that need
 * not wait happen at once. There is no `group.initial.rebalance.delay.ms` here: brokers hold the first joins.
 */
import { MAX_GENERATION } from '../../limits.js';
import type { GroupMember, GroupProtocol } from '../group-member.js';
import type { Group } from '../group-record.js';
import type { MemberList } from '../member-list.js';

/** A member joins, or joins again with other protocols or time limits. */
export function withJoined(group: Group, joined: Omit<GroupMember, 'ready'>, timestamp: number): Group {
  const preparing = prepared(group, timestamp);
  return completedIfAllJoined(preparing, preparing.members.with({ ...joined, ready: true }), timestamp);
}

/**
 * A static member returns under another id. In a stable group it gets its old place at once, unless the members would
 * now choose another protocol.
 */
export function withReplaced(
  group: Group,
  { memberId: replacedId, ready, protocols }: GroupMember,
  joined: Omit<GroupMember, 'ready'>,
  timestamp: number,
): Group {
  const members = group.members.with({ ...joined, ready }, replacedId);
  const next = { ...group, members, leader: group.leader === replacedId ? joined.memberId : group.leader };
  const isSettled =
    group.state === 'Stable' && (sameNames(protocols, joined.protocols) || selectProtocol(members) === group.protocol);
  return isSettled ? Object.freeze(next) : withJoined(next, joined, timestamp);
}

/** Members leave or are removed. The remaining ones must join again. */
export function withoutMembers(group: Group, removed: Iterable<string>, timestamp: number): Group {
  const preparing = prepared(group, timestamp);
  return completedIfAllJoined(preparing, preparing.members.without(removed), timestamp);
}

/**
 * Ends the join phase after its timeout. As in Kafka, static members stay until their sessions expire, and a member
 * that has joined becomes leader. Returns the same group if nothing can change yet.
 */
export function withoutLate(group: Group, removed: readonly string[], timestamp: number): Group {
  const next = removed.length === 0 ? group : withoutMembers(group, removed, timestamp);
  if (next.state !== 'PreparingRebalance') return next;
  const joined = [...next.members].filter(({ ready }) => ready).map(({ memberId }) => memberId);
  const leader = joined.includes(next.leader) ? next.leader : joined[0];
  return leader === undefined ? next : Object.freeze(nextGeneration({ ...next, leader }, timestamp));
}

/** A member has requested its assignment. */
export function withSynced(group: Group, member: GroupMember): Group {
  return Object.freeze({ ...group, members: group.members.with({ ...member, ready: true }) });
}

/** The leader has requested its assignment, and sends those of all members. */
export function withAssigned(group: Group, assignments: ReadonlyMap<string, string>, timestamp: number): Group {
  const members = group.members.map((member) => {
    const ready = member.ready || member.memberId === group.leader;
    return { ...member, ready, assignment: assignments.get(member.memberId) ?? '' };
  });
  return Object.freeze(moved({ ...group, members }, 'Stable', timestamp));
}

/** Whether a member with these protocols can join: the group needs at least one protocol that all members support. */
export function supportsProtocols(
  { members, protocolType: known }: Group,
  protocolType: string,
  protocols: readonly GroupProtocol[],
): boolean {
  return members.length === 0 || (known === protocolType && protocols.some(({ name }) => members.allKnow(name)));
}

export function sameProtocols(one: readonly GroupProtocol[], other: readonly GroupProtocol[]): boolean {
  return (
    one.length === other.length &&
    one.every(({ name, metadata }, index) => name === other[index]?.name && metadata === other[index].metadata)
  );
}

/** Members with the same protocols in the same order vote equally. */
function sameNames(one: readonly GroupProtocol[], other: readonly GroupProtocol[]): boolean {
  return one.length === other.length && one.every(({ name }, index) => name === other[index]?.name);
}

/** Resets what every member did in the previous generation. */
function prepared(group: Group, timestamp: number): Group {
  if (group.state === 'PreparingRebalance') return group;
  return moved({ ...group, members: group.members.map(unready) }, 'PreparingRebalance', timestamp);
}

function unready(member: GroupMember): GroupMember {
  return member.ready ? { ...member, ready: false } : member;
}

function completedIfAllJoined(preparing: Group, members: MemberList, timestamp: number): Group {
  const { leader: before } = preparing;
  const [first] = members;
  const leader = members.find(before) === undefined ? (first?.memberId ?? '') : before;
  const group = { ...preparing, members, leader };
  return Object.freeze(members.unready === 0 ? nextGeneration(group, timestamp) : group);
}

/** Begins a generation with all current members. Without members the group is empty. */
function nextGeneration(group: Group, timestamp: number): Group {
  // Kafka's generations are int32.
  const generation = (group.generation % MAX_GENERATION) + 1;
  if (group.members.length === 0) return moved({ ...group, generation, protocol: '' }, 'Empty', timestamp);
  const protocol = selectProtocol(group.members);
  const members = group.members.map(unready);
  return moved({ ...group, generation, protocol, members }, 'CompletingRebalance', timestamp);
}

/**
 * Each member votes for the first of its protocols that all members support. If several have the most votes, the one
 * that was voted for first wins.
 */
export function selectProtocol(members: MemberList): string {
  const votes = new Map<string, number>();
  for (const { protocols } of members) {
    const choice = protocols.find(({ name }) => members.allKnow(name))?.name;
    if (choice !== undefined) votes.set(choice, (votes.get(choice) ?? 0) + 1);
  }
  let selected = '';
  for (const [name, count] of votes) if (count > (votes.get(selected) ?? 0)) selected = name;
  return selected;
}

function moved(group: Group, state: Group['state'], timestamp: number): Group {
  return { ...group, state, stateSince: Math.max(group.stateSince, timestamp) };
}
