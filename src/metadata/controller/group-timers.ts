/**
 * Consumer group timeouts on the leader node. Heartbeat times are not in the log; only expirations become operations.
 * Each leadership starts with new timers, so that every member gets a full session and every rebalance its full
 * timeout. Pure: the caller passes in all times. It must deliver the heartbeats that have arrived before it asks what
 * is due, or a stall of its own thread would look like missed heartbeats.
 *
 * Kafka keeps these timers in the group's coordinator. So for a group of Kafka clients, nothing expires while that
 * broker does not run, and the timers restart with each new coordinator.
 */
import { must } from '../../base/errors/assert.ts';
import type { ErrorValue } from '../../base/errors/errors.ts';
import { findGroup } from '../groups/group-image.ts';
import { refuseInstance } from '../groups/claims.ts';
import { shouldJoinAgain } from '../groups/consumer/classic-members.ts';
import { isConsumer } from '../groups/consumer/consumer-groups.ts';
import { illegalGeneration, memberOf, rebalanceInProgress, unknownMember } from '../groups/group-input.ts';
import { usesClassicProtocol, type GroupMember } from '../groups/group-member.ts';
import { hasEpochs, type Group, type GroupRecord } from '../groups/group-record.ts';
import { emptyGroup } from '../groups/group-changes.ts';
import type { GroupOperationData } from '../groups/operations.ts';
import { isEmptySet } from '../groups/partition-sets.ts';
import type { GroupHeartbeat } from '../groups/queries.ts';
import { expiry } from '../groups/retention.ts';
import type { Image } from '../image.ts';
import { checkIntervalMs, clusterSetting, offsetsRetentionMs } from '../settings/cluster-settings.ts';
import type { CoordinatorStates } from './coordinator-states.ts';

/** The total length of member ids in one operation, which keeps it below etcd's limit of 1 MiB. */
const ID_LENGTH_PER_OPERATION = 128_000;
const MEMBERS_PER_OPERATION = 500;
/** A proposal without effect after this time was lost, or will have no effect, and is repeated. */
const PROPOSE_AGAIN_MS = 1_000;

type ProposedType = 'expire_group_members' | 'complete_rebalance' | 'fence_consumers' | 'expire_offsets';

/** An operation that the caller proposes after adding a timestamp. */
export type GroupProposal = {
  [Type in ProposedType]: { readonly type: Type; readonly data: GroupOperationData[Type] };
}[ProposedType];

interface WatchedMember {
  ready: boolean;
  heardAt: number;
  /**
   * Since when a member of the consumer protocol has had to give up partitions, or one that still uses the classic
   * protocol has had to join again. Infinity: it need not.
   */
  behindSince: number;
  /** The member epoch to which `behindSince` applies. */
  epoch: number;
}

interface WatchedGroup {
  /** The value at the last check. */
  group: Group;
  /** When the group began to wait for joins, and when its generation began. */
  joinSince: number;
  syncSince: number;
  readonly members: Map<string, WatchedMember>;
  /** Nothing is due before this time, unless the group changes. */
  checkAt: number;
  /** Something was due at the last check. More may be due as soon as the group has changed. */
  isDue: boolean;
  /** The broker epoch of the latest coordinator. Null: there has been none. */
  coordinatorEpoch: number | null;
}

/** The groups in one bucket of the image. */
interface WatchedBucket {
  /** The value at the last check. */
  readonly records: ReadonlyMap<string, GroupRecord>;
  /** Nothing is due before this time, unless the bucket changes. */
  readonly checkAt: number;
}

/** All times except `timestamp` are in ms, on one clock that never goes back. */
export class GroupTimers {
  readonly #groups = new Map<string, WatchedGroup>();
  readonly #buckets: WatchedBucket[] = [];
  /** The value at the last check. */
  #seen: Image['groups'] | null = null;
  #nextDueAt = Number.NEGATIVE_INFINITY;
  #retentionCheckedAt: number;
  readonly #coordinators: CoordinatorStates | null;
  /** What decided the coordinators at the last check. */
  #seenChoice: Pick<Image, 'brokers' | 'settings'> | null = null;

  /** Without `coordinators`, no timer depends on a broker. */
  constructor(now: number, coordinators: CoordinatorStates | null = null) {
    this.#coordinators = coordinators;
    this.#retentionCheckedAt = now;
  }

  /** Nothing is due before this time, unless the groups change. */
  get nextDueAt(): number {
    return this.#nextDueAt;
  }

  /**
   * Handles a heartbeat like Kafka's Heartbeat API. Returns null if it is accepted. Errors: UnknownMember,
   * IllegalGeneration, RebalanceInProgress. After the last, the member must rejoin, but its session is still renewed.
   */
  heartbeat(
    image: Image,
    { groupId, memberId, generation, claims = {} }: GroupHeartbeat,
    now: number,
  ): ErrorValue | null {
    const found = memberOf(findGroup(image, groupId)?.group, memberId);
    if (found === undefined) return unknownMember(groupId, memberId).error;
    const { group, member } = found;
    const refusal = refuseInstance(claims, member);
    if (refusal !== undefined) return refusal.error;
    const current = isConsumer(member) ? member.consumer.memberEpoch : group.generation;
    if (generation !== current) return illegalGeneration({ ...group, generation: current }, generation).error;
    must(this.#watch(image, group, now).members.get(memberId), 'every member is watched').heardAt = now;
    const mustJoin = isConsumer(member) ? shouldJoinAgain(group, member) : group.state === 'PreparingRebalance';
    return mustJoin ? rebalanceInProgress(group).error : null;
  }

  /** Renews the session of a consumer protocol member. */
  onConsumerHeartbeat(image: Image, groupId: string, memberId: string, now: number): void {
    const group = findGroup(image, groupId)?.group;
    const member = group === undefined ? undefined : this.#watch(image, group, now).members.get(memberId);
    if (member !== undefined) member.heardAt = now;
  }

  /** As in Kafka, a commit keeps the session of its member alive. */
  onCommit(image: Image, committer: GroupHeartbeat, now: number): void {
    const group = findGroup(image, committer.groupId)?.group;
    if (group === undefined) return;
    if (hasEpochs(group)) this.onConsumerHeartbeat(image, committer.groupId, committer.memberId, now);
    else this.heartbeat(image, committer, now);
  }

  /** `timestamp`: Unix ms. */
  due(image: Image, now: number, timestamp: number): GroupProposal[] {
    const intervalMs = checkIntervalMs(
      clusterSetting(image, 'offsets.retention.check.interval.ms'),
      offsetsRetentionMs(image),
    );
    this.#followCoordinators(image, now);
    const checksRetention = now >= this.#retentionCheckedAt + intervalMs;
    if (image.groups === this.#seen && now < this.#nextDueAt && !checksRetention) return [];
    this.#seen = image.groups;
    const proposals: GroupProposal[] = [];
    image.groups.forEach((records, index) => {
      const known = this.#buckets[index];
      if (known?.records === records && now < known.checkAt) return;
      for (const groupId of known?.records.keys() ?? []) if (!records.has(groupId)) this.#groups.delete(groupId);
      let checkAt = Number.POSITIVE_INFINITY;
      for (const { group } of records.values()) {
        const watched = this.#watch(image, group, now);
        if (now >= watched.checkAt) proposals.push(...this.#check(image, watched, now));
        checkAt = Math.min(checkAt, watched.checkAt);
      }
      this.#buckets[index] = { records, checkAt };
    });
    if (checksRetention) {
      this.#retentionCheckedAt = now;
      proposals.push(...dueOffsets(image, timestamp));
    }
    this.#nextDueAt = this.#buckets.reduce(
      (next, { checkAt }) => Math.min(next, checkAt),
      this.#retentionCheckedAt + intervalMs,
    );
    return proposals;
  }

  #followCoordinators(image: Image, now: number): void {
    if (this.#coordinators === null) return;
    if (this.#coordinators.areAllDown(image)) this.#retentionCheckedAt = now;
    const { brokers, settings } = image;
    if (brokers === this.#seenChoice?.brokers && settings === this.#seenChoice.settings) return;
    this.#seenChoice = { brokers, settings };
    for (const [groupId, watched] of this.#groups) {
      const epoch = this.#coordinators.epochOf(image, groupId);
      // A paused broker that no other has replaced goes on with its timers.
      if (epoch === null || epoch === watched.coordinatorEpoch) continue;
      if (hasOnlyClients(watched.group)) restartTimers(watched, now);
      watched.coordinatorEpoch = epoch;
    }
  }

  #check(image: Image, watched: WatchedGroup, now: number): GroupProposal[] {
    const proposal = dueOf(watched, now);
    watched.isDue = proposal !== null;
    watched.checkAt = proposal === null ? nextDeadline(watched, watched.group.members) : now + PROPOSE_AGAIN_MS;
    if (proposal === null) return [];
    const lacksCoordinator = this.#coordinators?.isDown(image, watched.group.groupId, now) === true;
    return lacksCoordinator && hasOnlyClients(watched.group) ? [] : [proposal];
  }

  #watch(image: Image, group: Group, now: number): WatchedGroup {
    const known = this.#groups.get(group.groupId);
    if (known?.group === group) return known;
    const watched =
      known ?? watchFrom(emptyGroup(group.groupId, 0), this.#coordinators?.epochOf(image, group.groupId) ?? null, now);
    if (known === undefined) this.#groups.set(group.groupId, watched);
    follow(watched, group, now);
    return watched;
  }
}

function watchFrom(group: Group, coordinatorEpoch: number | null, now: number): WatchedGroup {
  return { group, joinSince: now, syncSince: now, members: new Map(), checkAt: now, isDue: false, coordinatorEpoch };
}

/** Members that use the store's API need no broker. */
function hasOnlyClients({ members }: Group): boolean {
  return [...members].every(({ client }) => client !== undefined);
}

function restartTimers(watched: WatchedGroup, now: number): void {
  watched.joinSince = now;
  watched.syncSince = now;
  for (const member of watched.members.values()) {
    member.heardAt = now;
    member.behindSince = Math.max(member.behindSince, now);
  }
}

/**
 * As in Kafka, a new generation and its assignment restart every session, and so does any action of the member itself.
 * Only changed members are checked, since each member of a large group causes changes.
 */
function follow(watched: WatchedGroup, group: Group, now: number): void {
  const { generation, state } = watched.group;
  const isNewGeneration = group.generation !== generation;
  const isNewState = isNewGeneration || group.state !== state;
  if (isNewGeneration) watched.syncSince = now;
  if (isNewState && group.state === 'PreparingRebalance') watched.joinSince = now;
  const changed = followMembers(watched, group, now);
  if (restartsSessions(watched.group, group)) {
    for (const member of watched.members.values()) member.heardAt = now;
  }
  watched.group = group;
  watched.checkAt = isNewState || watched.isDue ? now : Math.min(watched.checkAt, nextDeadline(watched, changed));
}

/**
 * Sessions also restart when the group changes protocol, since some members may have been waiting without heartbeats.
 */
function restartsSessions(before: Group, group: Group): boolean {
  if (before.type !== group.type) return true;
  if (hasEpochs(group)) return false;
  return group.generation !== before.generation || (group.state === 'Stable' && before.state !== 'Stable');
}

/** Returns the new and changed members. */
function followMembers({ members, group: before }: WatchedGroup, group: Group, now: number): readonly GroupMember[] {
  const { gone, changed } = group.members.changesSince(before.members);
  for (const memberId of gone) members.delete(memberId);
  for (const member of changed) {
    const { memberId, ready, consumer } = member;
    const known = members.get(memberId);
    const epoch = consumer?.memberEpoch ?? 0;
    // A member reaches another epoch only by a request of its own.
    const isAlive = known === undefined || (ready && !known.ready) || known.epoch !== epoch;
    const since = known?.epoch === epoch ? Math.min(known.behindSince, now) : now;
    const behindSince = isBehind(group, member) ? since : Number.POSITIVE_INFINITY;
    members.set(memberId, { ready, heardAt: isAlive ? now : known.heardAt, behindSince, epoch });
  }
  return changed;
}

function isBehind({ generation, assignmentEpoch = generation }: Group, member: GroupMember): boolean {
  if (!isConsumer(member)) return false;
  const { memberEpoch, revoking } = member.consumer;
  return !isEmptySet(revoking) || (usesClassicProtocol(member) && memberEpoch < assignmentEpoch);
}

/** Returns one proposal at a time, since its effect decides what is due next. */
function dueOf(watched: WatchedGroup, now: number): GroupProposal | null {
  const { groupId, generation, state, members } = watched.group;
  if (now >= rebalanceDeadline(watched)) {
    const phase = state === 'PreparingRebalance' ? 'join' : 'sync';
    return { type: 'complete_rebalance', data: { groupId, generation, phase } };
  }
  const overdue = [...members].filter((member) => now >= memberDeadline(watched, member));
  if (overdue.length === 0) return null;
  let length = 0;
  const removed = overdue
    .slice(0, MEMBERS_PER_OPERATION)
    .filter(({ memberId }) => (length += memberId.length) <= ID_LENGTH_PER_OPERATION);
  if (hasEpochs(watched.group)) {
    const consumers = removed.map(({ memberId, consumer }) => ({ memberId, memberEpoch: consumer?.memberEpoch ?? 0 }));
    return { type: 'fence_consumers', data: { groupId, members: consumers } };
  }
  const memberIds = removed.map(({ memberId }) => memberId);
  return { type: 'expire_group_members', data: { groupId, generation, memberIds } };
}

/** The earliest deadline of the rebalance and of `members`. */
function nextDeadline(watched: WatchedGroup, members: Iterable<GroupMember>): number {
  let next = rebalanceDeadline(watched);
  for (const member of members) next = Math.min(next, memberDeadline(watched, member));
  return next;
}

/** The deadline while some members have not joined or synced, based on the longest rebalance timeout of any member. */
function rebalanceDeadline({ group, joinSince, syncSince }: WatchedGroup): number {
  if (group.members.unready === 0 || hasEpochs(group)) return Number.POSITIVE_INFINITY;
  return (group.state === 'PreparingRebalance' ? joinSince : syncSince) + group.members.rebalanceTimeoutMs;
}

/**
 * The end of the member's session. Under the classic protocol, members that wait for others have none. Under the
 * consumer protocol, each member must also give up partitions, or join again, within its own rebalance timeout.
 */
function memberDeadline({ group, members }: WatchedGroup, member: GroupMember): number {
  const { memberId, ready, sessionTimeoutMs, rebalanceTimeoutMs } = member;
  const { heardAt, behindSince } = must(members.get(memberId), 'every member is watched');
  if (hasEpochs(group)) return Math.min(heardAt + sessionTimeoutMs, behindSince + rebalanceTimeoutMs);
  return ready && group.state !== 'Stable' ? Number.POSITIVE_INFINITY : heardAt + sessionTimeoutMs;
}

function dueOffsets(image: Image, timestamp: number): GroupProposal[] {
  const proposals: GroupProposal[] = [];
  for (const bucket of image.groups) {
    for (const record of bucket.values()) {
      const { expired, groupEnds } = expiry(record, timestamp, image);
      if (expired.length === 0 && !groupEnds) continue;
      proposals.push({ type: 'expire_offsets', data: { groupId: record.group.groupId } });
    }
  }
  return proposals;
}
