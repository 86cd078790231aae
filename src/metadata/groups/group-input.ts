/** Reads the ids in operations and queries on groups, and refuses unknown ones. */
import { has } from '../../base/versions/rules.ts';
import { counted } from '../../base/text/words.ts';
import { rejected } from '../operation-result.ts';
import type { Refusal } from '../partitions/assignment.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_GENERATION, MAX_GROUP_NAME_LENGTH, MIN_SESSION_TIMEOUT_MS } from '../limits.ts';
import { usesClassicProtocol, type GroupMember } from './group-member.ts';
import { hasEpochs, type Group } from './group-record.ts';
import type { ReadableImage } from '../image.ts';
import { maxMembers } from '../settings/cluster-settings.ts';

/** The limits before rules version 11. Since then, only the operation size limits a member's protocols and topics. */
const EARLIER_GROUP_LIMITS = { name: 255, protocols: 16, metadata: 65_536, topics: 10_000, topic: 249 } as const;

export function limitOf(rules: number, what: keyof typeof EARLIER_GROUP_LIMITS): number {
  if (!has(rules, 'kafkaGroupLimits')) return EARLIER_GROUP_LIMITS[what];
  return what === 'name' || what === 'topic' ? MAX_GROUP_NAME_LENGTH : Number.MAX_SAFE_INTEGER;
}

/** Refuses a new member if the group is full. */
export function refuseFull(image: ReadableImage, group: Group): ReturnType<typeof rejected> | undefined {
  const most = maxMembers(image, group.type);
  if (group.members.length < most) return undefined;
  return rejected('Overloaded', `Group "${group.groupId}" has reached its maximum size of ${counted(most, 'member')}.`);
}

export function readSessionTimeout(input: InputReader, most: number): number {
  return input.integer('sessionTimeoutMs', MIN_SESSION_TIMEOUT_MS, most);
}

/** `least`: the shortest length. */
export function readName(input: InputReader, member: string, least = 0): string {
  const most = limitOf(input.rules, 'name');
  return input.text(
    member,
    () => `a string of ${least} to ${most} characters`,
    ({ length }) => length >= least && length <= most,
  );
}

const EARLIER_GROUP_ID = new RegExp(`^[^\\0-\\x1f\\x7f-\\x9f]{1,${EARLIER_GROUP_LIMITS.name}}$`, 'u');

/** As in Kafka, a group with an empty id can have offsets, but no members. The character U+0000 separates keys. */
export function readGroupId(input: InputReader, { isJoined = false } = {}): string {
  if (!has(input.rules, 'kafkaGroupLimits'))
    return input.text('groupId', 'a short name', (text) => EARLIER_GROUP_ID.test(text));
  const groupId = readName(input, 'groupId', isJoined ? 1 : 0);
  if (groupId.includes('\u0000')) input.report('groupId', 'a string without the character U+0000', groupId);
  return groupId;
}

/** The ids that `join_group` generates: a protocol type, a time, an index and sometimes a count. */
const GENERATED_ID = /^([^]+?)-\d{1,16}-\d{1,16}(?:-\d{1,5})?$/;

/**
 * A generated id may be longer than a given one, since it contains a protocol type, which may itself have the maximum
 * length.
 */
export function readMemberId(input: InputReader, member = 'memberId'): string {
  const most = limitOf(input.rules, 'name');
  const fits = (text: string): boolean => text.length <= most || (GENERATED_ID.exec(text)?.[1] ?? text).length <= most;
  return input.text(member, () => `a string of at most ${most} characters`, fits);
}

/** Reads the optional instance id of a static member. */
export function readInstanceId(input: InputReader): Pick<GroupMember, 'instanceId'> {
  return input.has('instanceId')
    ? { instanceId: readName(input, 'instanceId', has(input.rules, 'kafkaGroupLimits') ? 0 : 1) }
    : {};
}

/** Reads the member's client. Only members that join through a broker have one. */
export function readClient(input: InputReader): Pick<GroupMember, 'client'> {
  if (!has(input.rules, 'memberHosts') || !input.has('client')) return {};
  const client = input.nested('client');
  return { client: { id: readName(client, 'id'), host: readName(client, 'host') } };
}

/** Stands for a missing generation. */
export const NO_GENERATION = -1;

export function readGeneration(input: InputReader): number {
  return input.integer('generation', NO_GENERATION, MAX_GENERATION);
}

/**
 * Checks in Kafka's order: an unknown member is reported before a wrong generation. A member of the consumer protocol
 * is unknown to requests of the classic one.
 */
export function memberOf(
  group: Group | undefined,
  memberId: string,
): { readonly group: Group; readonly member: GroupMember } | undefined {
  const member = group?.members.find(memberId);
  if (group === undefined || member === undefined) return undefined;
  return hasEpochs(group) && !usesClassicProtocol(member) ? undefined : { group, member };
}

export function unknownMember(groupId: string, memberId: string): NonNullable<Refusal> {
  return rejected('UnknownMember', `Group "${groupId}" has no member "${memberId}". Join as a new member.`);
}

export function illegalGeneration({ groupId, generation }: Group, given: number): NonNullable<Refusal> {
  return rejected(
    'IllegalGeneration',
    `Group "${groupId}" is at generation ${generation}, not ${given}. Rejoin the group.`,
  );
}

export function staleMemberEpoch(memberId: string, epoch: number, given: number): NonNullable<Refusal> {
  const { error } = rejected('StaleMemberEpoch', `Member "${memberId}" is at epoch ${epoch}, not ${given}.`);
  return { error: { ...error, details: { memberEpoch: epoch } } };
}

export function rebalanceInProgress({ groupId }: Group): NonNullable<Refusal> {
  return rejected('RebalanceInProgress', `Group "${groupId}" is rebalancing. Rejoin the group.`);
}

export function groupNotFound(groupId: string): NonNullable<Refusal> {
  return rejected('GroupNotFound', `Group "${groupId}" does not exist.`);
}
