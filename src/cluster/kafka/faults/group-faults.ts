/** `cluster.evictMember()` and `cluster.rebalanceGroup()`, for groups of all types. */
import { randomUUID } from 'node:crypto';
import { must } from '../../../base/errors/assert.ts';
import { clientOf } from '../../../kafka/broker/apis/shared/member-ids.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import { writeSubscription } from '../../../metadata/groups/consumer-data.ts';
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import { isSettled, readersOf, subscriptionOf } from '../../../metadata/groups/readers.ts';
import { GUEST_CLIENT_ID } from '../../../metadata/groups/rebalance-causes.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import type { Wait } from '../../../consensus/client/options.ts';
import { textOption } from '../../../consensus/client/start-options.ts';
import { callerDeadline, checkDeadline, type Deadline } from '../../../consensus/client/waiting.ts';
import { checkGroupId } from '../waits/group-waits.ts';
import type { HelperContext } from '../helpers/helper-client.ts';
import { CLIENT_WAIT_TIMEOUT_MS } from '../../../base/time/default-timeouts.ts';

/** Session timeout of the temporary members, so that they expire if the process ends before they leave. */
const GUEST_SESSION_MS = 60_000;
const GUEST = { id: GUEST_CLIENT_ID, host: '' };
const MAX_GUESTS = 100;
const MAX_NAMED_MEMBERS = 5;

export async function evictMember(store: MetadataStore, groupId: string, given: unknown): Promise<string> {
  const name = textOption(given, 'member');
  const { members } = await describeActive(store, groupId);
  const member =
    members.find(({ memberId }) => memberId === (name ?? memberId)) ??
    members.find((each) => each.instanceId === name || clientOf(each).id === name);
  if (member === undefined) {
    const known = members.slice(0, MAX_NAMED_MEMBERS).map(({ memberId }) => memberId);
    const more = members.length > known.length ? ' and others' : '';
    throw new ClusterError(
      'UnknownMember',
      `Group "${groupId}" has no member "${name}". Its members are ${known.join(', ')}${more}.`,
    );
  }
  await store.groups.leave({ groupId, memberId: member.memberId });
  return member.memberId;
}

interface Rebalance {
  readonly cluster: HelperContext;
  readonly store: MetadataStore;
  readonly groupId: string;
  readonly deadline: Deadline;
}

/**
 * Forces a rebalance: temporary members ("guests") join the group and leave again, as other instances of a service
 * would.
 */
export async function rebalanceGroup(
  cluster: HelperContext,
  store: MetadataStore,
  groupId: string,
  options: Wait | undefined,
): Promise<void> {
  await describeActive(store, groupId);
  const deadline = callerDeadline(options, CLIENT_WAIT_TIMEOUT_MS, `group "${groupId}" to finish rebalancing`);
  const rebalance = { cluster, store, groupId, deadline };
  const group = await waitFor(rebalance, isSettled);
  if (group === null) return;
  if (group.type === 'share') return visitShareGroup(rebalance, group);
  const guests: string[] = [];
  try {
    await visitorOf(group)(rebalance, group, guests);
  } finally {
    await store.propose({
      type: 'remove_members',
      data: { groupId, members: guests.map((memberId) => ({ memberId })) },
    });
  }
  await waitFor(rebalance, isSettled);
}

function visitorOf({ type }: GroupDescription): typeof visitClassicGroup {
  if (type === 'streams') return visitStreamsGroup;
  return type === 'consumer' ? visitConsumerGroup : visitClassicGroup;
}

/**
 * Rebalances a classic group. With an eager assignor, one join makes all members revoke everything. With a cooperative
 * assignor, an assignment must follow too.
 */
async function visitClassicGroup(rebalance: Rebalance, group: GroupDescription, guests: string[]): Promise<void> {
  const { groupId, protocolType, protocol, members } = group;
  const isCooperative = protocol.includes('cooperative');
  const metadata = isCooperative ? writeSubscription([...subscriptionOf(group)]) : (members[0]?.metadata ?? '');
  const memberId = addGuest(guests);
  const data = {
    groupId,
    memberId,
    isNew: true,
    client: GUEST,
    protocolType,
    protocols: [{ name: protocol, metadata }],
    sessionTimeoutMs: GUEST_SESSION_MS,
    rebalanceTimeoutMs: 1,
  };
  await rebalance.store.propose({ type: 'join_group', data });
  if (isCooperative) await waitFor(rebalance, (now) => isSettled(now) || now.leader === memberId);
}

/**
 * In the consumer protocol, members revoke only the partitions that move to others. The `range` assignor serves static
 * members first, in instance id order, so enough static guests that vote for it get all partitions.
 */
async function visitConsumerGroup(rebalance: Rebalance, group: GroupDescription, guests: string[]): Promise<void> {
  const { groupId, members, subscribed = [] } = group;
  const topics = subscribed.map(({ name }) => name);
  const needed = Math.max(members.length + 1, ...subscribed.map(({ partitions }) => partitions));
  for (let count = 0; count < Math.min(needed, MAX_GUESTS); count += 1) {
    const memberId = addGuest(guests);
    const guest = { memberId, instanceId: `!${memberId}`, clientId: GUEST.id, sessionTimeoutMs: GUEST_SESSION_MS };
    await rebalance.store.groups.consumerHeartbeat({ groupId, ...guest, topics, assignor: 'range' });
  }
  await waitForRelease(rebalance, guests);
}

async function visitStreamsGroup(
  rebalance: Rebalance,
  { groupId, streams }: GroupDescription,
  guests: string[],
): Promise<void> {
  const memberId = addGuest(guests);
  const guest = { memberId, processId: memberId, clientId: GUEST.id, sessionTimeoutMs: GUEST_SESSION_MS };
  const { topology } = must(streams, 'a streams group has a topology');
  await rebalance.store.groups.streamsHeartbeat({ groupId, ...guest, topology, takesAll: true });
  await waitForRelease(rebalance, guests);
}

/** Waits until the members have reached the new generation, which means that they have given up their partitions. */
async function waitForRelease(rebalance: Rebalance, guests: readonly string[]): Promise<void> {
  await waitFor(rebalance, ({ generation, members: present }) =>
    present.every(({ memberId, consumer }) => guests.includes(memberId) || consumer?.memberEpoch === generation),
  );
}

/** Rebalances a share group: the guest takes a share of the partitions, and the members then get them back. */
async function visitShareGroup(rebalance: Rebalance, group: GroupDescription): Promise<void> {
  const { store, groupId } = rebalance;
  const guest = { groupId, memberId: addGuest([]) };
  const joining = {
    ...guest,
    clientId: GUEST.id,
    sessionTimeoutMs: GUEST_SESSION_MS,
    topics: [...subscriptionOf(group)],
  };
  await store.groups.consumerHeartbeat({ groupType: 'share', ...joining });
  try {
    await waitFor(rebalance, (now) =>
      isSettled({ ...now, members: now.members.filter(({ memberId }) => memberId !== guest.memberId) }),
    );
  } finally {
    // A reset may already have removed the guest.
    await store.groups.leave(guest).catch(() => undefined);
  }
  await waitFor(rebalance, isSettled);
}

function addGuest(guests: string[]): string {
  const memberId = `${GUEST.id}-${randomUUID()}`;
  guests.push(memberId);
  return memberId;
}

/**
 * Whether the rebalance is complete. Being stable is not enough: a cooperative group is also stable between two rounds,
 * while the moving partitions have no reader.
 */
export function hasSettled(group: GroupDescription, earlier: GroupDescription | undefined): boolean {
  return isSettled(group) && readersOf(group).size >= (earlier === undefined ? 0 : readersOf(earlier).size);
}

/** Resolves with null if the group has lost all its members. */
async function waitFor(
  { cluster, store, groupId, deadline }: Rebalance,
  isSo: (group: GroupDescription) => boolean,
): Promise<GroupDescription | null> {
  for (const rest = cluster.createPollDelay(deadline); ;) {
    const group = await store.groups.describe(groupId);
    if (group === undefined || group.members.length === 0) return null;
    if (isSo(group)) return group;
    checkDeadline(deadline);
    await rest();
  }
}

async function describeActive(store: MetadataStore, groupId: string): Promise<GroupDescription> {
  checkGroupId(groupId);
  const group = await store.groups.describe(groupId);
  if (group === undefined) throw new ClusterError('GroupNotFound', `Group "${groupId}" does not exist.`);
  if (group.members.length === 0) throw new ClusterError('UnknownMember', `Group "${groupId}" has no members.`);
  return group;
}
