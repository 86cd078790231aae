/** The groups and consumers of this process's brokers at one moment, and what that shows about their members. Pure. */
import { clientOf } from '../../../kafka/broker/apis/shared/member-ids.ts';
import type { Activity, Membership } from '../../../kafka/broker/clients/activity.ts';
import type { GroupDescription, GroupMemberDescription } from '../../../metadata/groups/queries.ts';
import { isSettled } from '../../../metadata/groups/readers.ts';
import { BACK_OFF_MS, REJOIN_MS, SILENCE_MS } from '../../../kafka/broker/wait-durations.ts';

export interface ConsumerFacts {
  readonly unixMs: number;
  /** The groups that have members. */
  readonly groups: readonly GroupDescription[];
  readonly activity: Activity;
  /** The members whose client has closed its connection, or has abandoned them, without leaving. */
  readonly disconnected: readonly Membership[];
  readonly hasClient: (clientId: string) => boolean;
}

export class Consumers {
  readonly facts: ConsumerFacts;
  /** The latest known state of each member, by `keyOf`. */
  readonly #latest = new Map<string, Membership>();
  /** The groups that are not settled, or have a member that no connection shows as accepted. Usually few. */
  readonly doubtful: readonly GroupDescription[];
  /** By client id. */
  readonly #fetchedAt = new Map<string, number>();

  constructor(facts: ConsumerFacts) {
    this.facts = facts;
    for (const [clientId, at] of facts.activity.fetchedAt)
      this.#fetchedAt.set(clientId, Math.max(at, this.lastFetchOf(clientId)));
    const rankOf = ({ state, at }: Membership): number => (state === 'accepted' ? Infinity : at);
    for (const each of [
      ...facts.disconnected,
      ...facts.activity.connections.flatMap(({ memberships }) => memberships),
    ]) {
      const key = keyOf(each.groupId, each.memberId);
      const known = this.#latest.get(key);
      if (known === undefined || rankOf(each) >= rankOf(known)) this.#latest.set(key, each);
    }
    this.doubtful = facts.groups.filter(
      (group) => !isSettled(group) || !group.members.every((member) => this.#isAccepted(group, member)),
    );
  }

  #isAccepted({ groupId }: GroupDescription, { memberId, consumer }: GroupMemberDescription): boolean {
    return this.#latest.get(keyOf(groupId, memberId))?.state === 'accepted' && (consumer?.memberEpoch ?? 0) >= 0;
  }

  /** The members that are Kafka clients and have not disconnected. */
  presentIn(group: GroupDescription): GroupMemberDescription[] {
    return group.members.filter((member) => isKafkaClient(member) && !this.#isGone(group, member));
  }

  /**
   * The members whose client has disconnected without leaving. They would hold their partitions until their session
   * ends.
   */
  goneFrom(group: GroupDescription): GroupMemberDescription[] {
    return group.members.filter((member) => isKafkaClient(member) && this.#isGone(group, member));
  }

  /** The present members that have sent no request on any open connection. */
  unheardIn(group: GroupDescription): GroupMemberDescription[] {
    return this.presentIn(group).filter(({ memberId }) => {
      const state = this.#latest.get(keyOf(group.groupId, memberId))?.state;
      return state === undefined || state === 'disconnected';
    });
  }

  #isGone({ groupId }: GroupDescription, member: GroupMemberDescription): boolean {
    const latest = this.#latest.get(keyOf(groupId, member.memberId));
    const state = latest?.state;
    // A static member of the consumer protocol that has left keeps its place.
    if (state === 'abandoned' || (member.consumer?.memberEpoch ?? 0) < 0) return true;
    if (latest?.state === 'disconnected') return !this.#isExpected(latest) && !this.#fetchesSince(latest);
    return state === undefined && !this.facts.hasClient(clientOf(member).id);
  }

  /** Whether the member's client may still send its next request to the coordinator. */
  #isExpected({ state, at, mayReconnect = false }: Membership): boolean {
    const silentMs = this.facts.unixMs - at;
    if (state === 'disconnected') return mayReconnect && silentMs < SILENCE_MS;
    // The requests of an abandoned member are refused, and its client then gives up the next id too.
    const reacts = state === 'refused' || state === 'abandoned';
    return silentMs < (reacts ? BACK_OFF_MS : REJOIN_MS);
  }

  /**
   * Whether the member's client has gone on fetching, and so has closed only its connection to the coordinator. A fetch
   * proves nothing if another member has the same client id.
   */
  #fetchesSince({ clientId, at }: Membership): boolean {
    if (this.lastFetchOf(clientId) <= at) return false;
    const members = this.facts.groups.flatMap((group) => group.members);
    return members.filter((member) => clientOf(member).id === clientId).length === 1;
  }

  /** Why members may still lose their partitions or fail to commit, by the ids of their groups. */
  findUnsettled(): Map<string, string> {
    const found = this.findReturning();
    for (const group of this.doubtful) {
      const { groupId, state } = group;
      const present = this.presentIn(group);
      const lost = present.find(({ memberId }) => this.#latest.get(keyOf(groupId, memberId))?.state !== 'accepted');
      // A streams group without its topics waits for the test to create them.
      if (present.length > 0 && !isSettled(group) && state !== 'NotReady')
        found.set(groupId, `group ${groupId} is rebalancing`);
      else if (lost !== undefined)
        found.set(groupId, `client ${clientOf(lost).id} has not reached the coordinator of group ${groupId}`);
    }
    return found;
  }

  /** Whether a group still waits for a member that may have closed its connection only to bootstrap again. */
  hasReconnectingMember(): boolean {
    const expected = this.facts.disconnected.filter((each) => each.state === 'disconnected' && this.#isExpected(each));
    if (expected.length === 0) return false;
    const unsettled = this.findUnsettled();
    return expected.some(({ groupId }) => unsettled.has(groupId));
  }

  /** Like `findUnsettled`, for connected clients that are not in their group but are expected to join it. */
  findReturning(): Map<string, string> {
    const { groups, activity } = this.facts;
    const count = groups.reduce((sum, { members }) => sum + members.length, 0);
    if (this.doubtful.length === 0 && count === this.#latest.size) return new Map();
    const known = new Set(
      groups.flatMap(({ groupId, members }) => members.map((each) => keyOf(groupId, each.memberId))),
    );
    const members = [...this.#latest].filter(([key, { state }]) => state === 'accepted' && known.has(key));
    const accepted = new Set(members.map(([, { groupId, clientId }]) => keyOf(groupId, clientId)));
    const found = new Map<string, string>();
    const joined = new Set(activity.connections.flatMap(({ memberships }) => memberships));
    for (const [key, member] of this.#latest) {
      const { groupId, clientId, state } = member;
      // The client has continued on another connection, under another member id.
      const hasLeftConnection = state === 'misplaced' || state === 'disconnected';
      const hasMovedOn = hasLeftConnection ? accepted.has(keyOf(groupId, clientId)) : takeSuccessor(joined, member);
      if (this.#isExpected(member) && !hasMovedOn && (state === 'abandoned' || !known.has(key)))
        found.set(groupId, `client ${clientId} is about to join group ${groupId}`);
    }
    return found;
  }

  /**
   * The ids of the groups that have a member whose client is connected, even if it has closed its connection to the
   * coordinator or was removed from the group.
   */
  connectedGroups(): string[] {
    const { groups, activity, hasClient } = this.facts;
    const isConnected = (member: GroupMemberDescription): boolean =>
      isKafkaClient(member) && (member.consumer?.memberEpoch ?? 0) >= 0 && hasClient(clientOf(member).id);
    return [
      ...groups.flatMap(({ groupId, members }) => (members.some(isConnected) ? groupId : [])),
      ...activity.connections.flatMap(({ memberships }) =>
        memberships.flatMap(({ groupId, state }) => (state === 'accepted' || state === 'evicted' ? groupId : [])),
      ),
    ];
  }

  /** When a client with this id last asked for messages. 0: never. */
  lastFetchOf(clientId: string): number {
    return this.#fetchedAt.get(clientId) ?? 0;
  }
}

/** Whether a removed member has joined again. Members can share a client id, so each join counts for only one. */
function takeSuccessor(joined: Set<Membership>, { groupId, memberId, clientId, state, at }: Membership): boolean {
  if (state !== 'evicted') return false;
  const alike = [...joined].filter((each) => each.groupId === groupId && each.clientId === clientId);
  const successor =
    alike.find(({ newJoin }) => newJoin?.replaces === memberId) ??
    alike.find(({ newJoin }) => newJoin?.replaces === null && newJoin.at > at);
  return successor !== undefined && joined.delete(successor);
}

/** Whether the member is a Kafka client. Members without a `client` have joined through the store API. */
function isKafkaClient({ client }: GroupMemberDescription): boolean {
  return client !== undefined && client.host !== '';
}

function keyOf(groupId: string, memberId: string): string {
  return `${groupId.length} ${groupId}${memberId}`;
}
