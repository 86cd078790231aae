/**
 * The transitions of Kafka's classic protocol (KIP-62, ClassicGroup of Kafka 4.0): members join, change and leave, a
 * generation begins, and the leader's assignment settles it. Steps that need not wait happen at once. There is no
 * `group.initial.rebalance.delay.ms` here: brokers hold the first joins.
 */
import { MAX_GENERATION } from '../../limits.ts';
import type { GroupMember, GroupProtocol } from '../group-member.ts';
import type { Group } from '../group-record.ts';
import { setState } from '../group-changes.ts';
import { withReady, type MemberList } from '../member-list.ts';
import { update, type Draft } from '../../update.ts';

/** A member joins, or joins again with other protocols or time limits. */
export function joinMember(group: Draft<Group>, joined: Omit<GroupMember, 'ready'>, timestamp: number): void {
  prepareRebalance(group, timestamp);
  group.members = group.members.with({ ...joined, ready: true });
  completeIfAllJoined(group, timestamp);
}

/**
 * A static member returns under another id. In a stable group it gets its old place at once, unless the members would
 * now choose another protocol.
 */
export function replaceMember(
  group: Draft<Group>,
  { memberId: replacedId, ready, protocols }: GroupMember,
  joined: Omit<GroupMember, 'ready'>,
  timestamp: number,
): void {
  group.members = group.members.with({ ...joined, ready }, replacedId);
  if (group.leader === replacedId) group.leader = joined.memberId;
  const isSettled =
    group.state === 'Stable' &&
    (sameNames(protocols, joined.protocols) || selectProtocol(group.members) === group.protocol);
  if (!isSettled) joinMember(group, joined, timestamp);
}

/** Members leave or are removed. The remaining ones must join again. */
export function withoutMembers(group: Group, removed: Iterable<string>, timestamp: number): Group {
  return update(group, (next) => {
    prepareRebalance(next, timestamp);
    next.members = next.members.without(removed);
    completeIfAllJoined(next, timestamp);
  });
}

/**
 * Ends the join phase after its timeout. As in Kafka, static members stay until their sessions expire, and a member
 * that has joined becomes leader. Returns the same group if nothing can change yet.
 */
export function withoutLate(group: Group, removed: readonly string[], timestamp: number): Group {
  const left = removed.length === 0 ? group : withoutMembers(group, removed, timestamp);
  const joined = [...left.members].filter(({ ready }) => ready).map(({ memberId }) => memberId);
  const [first] = joined;
  if (left.state !== 'PreparingRebalance' || first === undefined) return left;
  return update(left, (next) => {
    if (!joined.includes(left.leader)) next.leader = first;
    beginGeneration(next, timestamp);
  });
}

/** A member has requested its assignment. */
export function withSynced(group: Group, member: GroupMember): Group {
  return update(group, (next) => {
    next.members = group.members.with(withReady(member, true));
  });
}

/** The leader has requested its assignment, and sends those of all members. */
export function withAssigned(group: Group, assignments: ReadonlyMap<string, string>, timestamp: number): Group {
  return update(group, (next) => {
    next.members = group.members.updateEach((member, { memberId }) => {
      if (memberId === group.leader) member.ready = true;
      member.assignment = assignments.get(memberId) ?? '';
    });
    setState(next, 'Stable', timestamp);
  });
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
function prepareRebalance(group: Draft<Group>, timestamp: number): void {
  if (group.state === 'PreparingRebalance') return;
  group.members = group.members.allUnready();
  setState(group, 'PreparingRebalance', timestamp);
}

function completeIfAllJoined(group: Draft<Group>, timestamp: number): void {
  const { members } = group;
  const [first] = members;
  if (members.find(group.leader) === undefined) group.leader = first?.memberId ?? '';
  if (members.unready === 0) beginGeneration(group, timestamp);
}

/** Begins a generation with all current members. Without members the group is empty. */
function beginGeneration(group: Draft<Group>, timestamp: number): void {
  // Kafka's generations are int32.
  group.generation = (group.generation % MAX_GENERATION) + 1;
  group.protocol = selectProtocol(group.members);
  group.members = group.members.allUnready();
  setState(group, group.members.length === 0 ? 'Empty' : 'CompletingRebalance', timestamp);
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
