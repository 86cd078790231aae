/**
 * Access control lists with the rules of Kafka's StandardAuthorizer: who may do what with which resource. The metadata
 * contains each rule as settings of its own, so that two changes never overwrite each other.
 */
import type { ResourceSettings } from '../../../metadata/model.ts';
import type { AlterSettings } from '../../../metadata/settings/resource-settings.ts';
import type { ViewImage } from '../../../metadata/watching/view-image.ts';
import type { ListenerInfo } from '../endpoints.ts';
import { includesAddress } from './address-ranges.ts';

/** One rule in the words of `kafka-acls`, such as `TOPIC`, `PREFIXED`, `DESCRIBE_CONFIGS` and `ALLOW`. */
export type Acl = Readonly<Record<keyof AccessRule, string>>;

export interface AccessControl {
  /** False: authorization is off, so every client may do everything. */
  readonly isEnabled: boolean;
  /** Such as `User:admin`. They may do everything. */
  readonly superUsers: readonly string[];
  /** Whether everybody may use a resource that no rule mentions. */
  readonly allowsEveryoneIfNoAclFound: boolean;
  /** Sorted by resource. */
  readonly acls: readonly Acl[];
}

/** Kafka's numeric codes. */
export const ResourceType = {
  Any: 1,
  Topic: 2,
  Group: 3,
  Cluster: 4,
  TransactionalId: 5,
  DelegationToken: 6,
  User: 7,
} as const;
export const PatternType = { Any: 1, Match: 2, Literal: 3, Prefixed: 4 } as const;
export const Operation = {
  Any: 1,
  All: 2,
  Read: 3,
  Write: 4,
  Create: 5,
  Delete: 6,
  Alter: 7,
  Describe: 8,
  ClusterAction: 9,
  DescribeConfigs: 10,
  AlterConfigs: 11,
  IdempotentWrite: 12,
  CreateTokens: 13,
  DescribeTokens: 14,
  TwoPhaseCommit: 15,
} as const;
export const Permission = { Any: 1, Deny: 2, Allow: 3 } as const;

export const CLUSTER_NAME = 'kafka-cluster';
const EVERYTHING = '*';
const EVERYBODY = 'User:*';

export interface AccessRule {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  /** `User:alice` */
  readonly principal: string;
  /** An IP address, a range of them, or `*`. */
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

/** Null: all values match. */
export interface AccessFilter {
  readonly resourceTypeFilter: number;
  readonly resourceNameFilter: string | null;
  readonly patternTypeFilter: number;
  readonly principalFilter: string | null;
  readonly hostFilter: string | null;
  readonly operation: number;
  readonly permissionType: number;
}

export interface AuthorizationConfig {
  /** `User:admin`. They may do everything. */
  readonly superUsers: readonly string[];
  /** Whether everybody may use a resource that no rule mentions. */
  readonly isOpen: boolean;
}

export interface Client {
  readonly principal: string;
  readonly host: string;
  readonly listenerInfo?: ListenerInfo;
}

export interface Action {
  readonly operation: number;
  readonly resourceType: number;
  readonly resourceName: string;
}

const known = new WeakMap<ViewImage['settings'], readonly AccessRule[]>();

export function accessRulesIn({ settings }: ViewImage): readonly AccessRule[] {
  return known.getOrInsertComputed(settings, () =>
    [...settings.values()].filter(({ kind }) => kind === 'acl').map(ruleOf),
  );
}

/** Lists the ACLs with Kafka's names instead of its numeric codes, sorted by resource. */
export function rulesInWords(image: ViewImage): Record<keyof AccessRule, string>[] {
  const rules = accessRulesIn(image).map((rule) => ({
    ...rule,
    resourceType: nameIn(ResourceType, rule.resourceType),
    patternType: nameIn(PatternType, rule.patternType),
    operation: nameIn(Operation, rule.operation),
    permissionType: nameIn(Permission, rule.permissionType),
  }));
  return rules.sort((one, other) => (Object.values(one).join('\0') < Object.values(other).join('\0') ? -1 : 1));
}

function nameIn(numbers: Readonly<Record<string, number>>, number: number): string {
  const name = Object.keys(numbers).find((each) => numbers[each] === number) ?? 'Unknown';
  return name.replace(/\B[A-Z]/g, '_$&').toUpperCase();
}

function ruleOf({ values }: ResourceSettings): AccessRule {
  return {
    resourceType: Number(values['resource.type']),
    resourceName: values['resource.name'] ?? '',
    patternType: Number(values['pattern.type']),
    principal: values['principal'] ?? '',
    host: values['host'] ?? '',
    operation: Number(values['operation']),
    permissionType: Number(values['permission']),
  };
}

/** The settings change that adds the rule to the metadata or removes it. */
export function changeOfRule(rule: AccessRule, isAdded: boolean): AlterSettings {
  const values = {
    'resource.type': String(rule.resourceType),
    'resource.name': rule.resourceName,
    'pattern.type': String(rule.patternType),
    principal: rule.principal,
    host: rule.host,
    operation: String(rule.operation),
    permission: String(rule.permissionType),
  };
  const changes = Object.entries(values).map(([setting, value]) => ({ setting, value: isAdded ? value : null }));
  return { kind: 'acl', name: JSON.stringify(Object.values(values)), changes };
}

/** A DENY rule takes precedence over all ALLOW rules. */
export function isAllowed(
  rules: readonly AccessRule[],
  { superUsers, isOpen }: AuthorizationConfig,
  client: Client,
  action: Action,
): boolean {
  if (superUsers.includes(client.principal)) return true;
  const concerning = rules.filter((rule) => concerns(rule, action));
  if (concerning.length === 0) return isOpen;
  const effective = concerning.filter((rule) => isFor(rule, client) && includes(rule, action.operation));
  return effective.length > 0 && effective.every(({ permissionType }) => permissionType === Permission.Allow);
}

function concerns({ resourceType, resourceName, patternType }: AccessRule, action: Action): boolean {
  if (resourceType !== action.resourceType) return false;
  if (patternType === PatternType.Prefixed) return action.resourceName.startsWith(resourceName);
  return resourceName === action.resourceName || resourceName === EVERYTHING;
}

function isFor({ principal, host }: AccessRule, client: Client): boolean {
  const isPrincipal = principal === client.principal || principal === EVERYBODY;
  return isPrincipal && (host === EVERYTHING || host === client.host || includesAddress(host, client.host));
}

const { Read, Write, Delete, Alter, Describe, DescribeConfigs, AlterConfigs } = Operation;
/** Being allowed any of the listed operations implies the operation in the key. Being denied them does not deny it. */
const IMPLIED_BY: Readonly<Partial<Record<number, readonly number[]>>> = {
  [Describe]: [Read, Write, Delete, Alter],
  [DescribeConfigs]: [AlterConfigs],
};

function includes({ operation, permissionType }: AccessRule, wanted: number): boolean {
  if (operation === Operation.All || operation === wanted) return true;
  return permissionType === Permission.Allow && (IMPLIED_BY[wanted]?.includes(operation) ?? false);
}

/** Whether the client may perform the operation on any resource of this type, for requests that name none. */
export function isAllowedSomewhere(
  rules: readonly AccessRule[],
  config: AuthorizationConfig,
  client: Client,
  { operation, resourceType }: Omit<Action, 'resourceName'>,
): boolean {
  // No resource name contains this character, so only prefixed and wildcard rules match it.
  const names = rules.map(({ resourceName, patternType }) =>
    patternType === PatternType.Prefixed ? `${resourceName}\0` : resourceName,
  );
  return ['\0', ...names].some((resourceName) => {
    return isAllowed(rules, config, client, { operation, resourceType, resourceName });
  });
}

/** Whether the rule matches a DescribeAcls or DeleteAcls filter. */
export function passesFilter(rule: AccessRule, filter: AccessFilter): boolean {
  const { resourceTypeFilter, principalFilter, hostFilter, operation, permissionType } = filter;
  return (
    (resourceTypeFilter === ResourceType.Any || resourceTypeFilter === rule.resourceType) &&
    passesPattern(rule, filter) &&
    (principalFilter ?? rule.principal) === rule.principal &&
    (hostFilter ?? rule.host) === rule.host &&
    (operation === Operation.Any || operation === rule.operation) &&
    (permissionType === Permission.Any || permissionType === rule.permissionType)
  );
}

function passesPattern(
  { resourceName, patternType }: AccessRule,
  { resourceNameFilter, patternTypeFilter }: AccessFilter,
): boolean {
  const isType = patternTypeFilter === PatternType.Any || patternTypeFilter === patternType;
  if (!isType && patternTypeFilter !== PatternType.Match) return false;
  if (resourceNameFilter === null || resourceNameFilter === resourceName) return true;
  if (isType) return false;
  // All rules that apply to the resource with this name.
  if (patternType === PatternType.Prefixed) return resourceNameFilter.startsWith(resourceName);
  return resourceName === EVERYTHING;
}
