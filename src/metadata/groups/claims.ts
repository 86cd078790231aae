/**
 * Checks what a Kafka client claims about itself besides its member id. Kafka refuses a request with a wrong claim. A
 * broker without `strict` reports the `rule` in the error's details as a finding, and repeats the call without the
 * claims.
 */
import { has } from '../../base/versions/rules.ts';
import { rejected } from '../operation-result.ts';
import type { Refusal } from '../partitions/assignment.ts';
import type { InputReader } from '../input-reader.ts';
import { readInstanceId, readName } from './group-input.ts';
import { usesClassicProtocol, type GroupMember } from './group-member.ts';
import { hasEpochs, type Group } from './group-record.ts';
import type { Claims } from './operations.ts';

export function readClaims(given: InputReader): Claims {
  if (!has(given.rules, 'memberClaims') || !given.has('claims')) return {};
  const input = given.nested('claims');
  return {
    ...readInstanceId(input),
    ...(input.has('protocolType') ? { protocolType: readName(input, 'protocolType') } : {}),
    ...(input.has('protocol') ? { protocol: readName(input, 'protocol') } : {}),
    isClassic: input.flag('isClassic'),
    isFirst: input.flag('isFirst'),
    isBelowNone: input.flag('isBelowNone'),
    findsAgreement: input.flag('findsAgreement'),
  };
}

function breaks(rule: string, { error }: NonNullable<Refusal>): Refusal {
  return { error: { ...error, details: { rule } } };
}

export function refuseInstance({ instanceId }: Claims, member: Pick<GroupMember, 'instanceId'>): Refusal {
  if (instanceId === undefined || instanceId === member.instanceId) return undefined;
  return breaks(
    'wrong-instance-id',
    rejected('UnknownMember', `The member does not have the instance id "${instanceId}".`),
  );
}

export function refuseProtocol(claims: Claims, group: Group, { protocols }: GroupMember): Refusal {
  const chosen = hasEpochs(group) ? (protocols[0]?.name ?? '') : group.protocol;
  const { protocolType = group.protocolType, protocol = chosen } = claims;
  if (protocolType === group.protocolType && protocol === chosen) return undefined;
  const message = `The group uses protocol "${chosen}" of type "${group.protocolType}", not "${protocol}" of type "${protocolType}".`;
  return breaks('wrong-group-protocol', rejected('InvalidArgument', message));
}

export function refuseGeneration({ isBelowNone }: Claims, group: Group): Refusal {
  if (isBelowNone !== true || group.type === 'classic') return undefined;
  return breaks(
    'negative-generation',
    rejected('UnknownMember', 'The generation is below -1. Use -1 to commit without a generation.'),
  );
}

export const UPGRADE_RULE = 'upgrade-between-assignors';

/** Kafka cannot move a group to the consumer protocol while a rebalance changes its assignor. */
export function refuseUpgrade({ findsAgreement }: Claims, group: Group | undefined): Refusal {
  if (findsAgreement !== true || group?.state !== 'PreparingRebalance' || hasEpochs(group)) return undefined;
  const agrees = ({ protocols }: GroupMember): boolean => protocols.some(({ name }) => name === group.protocol);
  if (group.protocol === '' || [...group.members].every(agrees)) return undefined;
  return breaks(
    UPGRADE_RULE,
    rejected(
      'RebalanceInProgress',
      `Group "${group.groupId}" cannot be upgraded during this rebalance, since a classic member does not support the assignor "${group.protocol}".`,
    ),
  );
}

export function refuseVersion({ isClassic }: Claims, member: GroupMember): Refusal {
  if (isClassic !== true || usesClassicProtocol(member)) return undefined;
  const message = 'A member that uses the consumer protocol needs OffsetCommit version 9 or later.';
  return breaks('old-offset-commit', rejected('UnsupportedVersion', message));
}

/** Refuses a second static member with the same instance id. `member`: the current holder, which has not left. */
export function refuseSecond({ isFirst }: Claims, { instanceId = '' }: GroupMember): Refusal {
  if (isFirst !== true) return undefined;
  return breaks(
    'unreleased-instance-id',
    rejected('MemberExists', `The static member with instance id "${instanceId}" has not left the group.`),
  );
}
