/** Reads and changes the access control lists. Brokers without `authorization` have none. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { createAcls, deleteAcls, describeAcls } from '../../kafka/protocol/schemas/security.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import {
  accessRulesIn,
  changeOfRule,
  CLUSTER_NAME,
  Operation,
  passesFilter,
  PatternType,
  Permission,
  ResourceType,
  type AccessFilter,
  type AccessRule,
} from '../security/access-rules.js';
import { askEach } from './ask-each.js';
import { storeSettings, type Outcome } from './change-settings.js';
import type { Exchange } from './exchange.js';
import { groupBy } from './repeated-entries.js';

type Answered<Of> = Exchange<RequestOf<Of>, ResponseOf<Of>>;

const DISABLED = {
  errorCode: ErrorCode.SECURITY_DISABLED,
  errorMessage: 'there are no access control lists: start the cluster with brokers: { authorization: true }',
} as const;

function refuse(errorMessage: string): Outcome {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}

export function answerDescribeAcls({ broker, asked, answer }: Answered<typeof describeAcls>): void {
  if (broker.options.authorization === null) {
    answer({ ...DISABLED, resources: [] });
    return;
  }
  const rules = accessRulesIn(broker.image).filter((rule) => passesFilter(rule, asked));
  const resources = groupBy(rules, (rule) => `${rule.resourceType} ${rule.patternType} ${rule.resourceName}`);
  answer({
    errorCode: ErrorCode.NONE,
    resources: Array.from(resources.values(), (acls) => {
      const { resourceType, resourceName, patternType } = acls[0];
      return { resourceType, resourceName, patternType, acls };
    }),
  });
}

type Creation = RequestOf<typeof createAcls>['creations'][number];

export function answerCreateAcls({ broker, asked, answer }: Answered<typeof createAcls>): void {
  const create = (creation: Creation, done: (outcome: Outcome) => void): void => {
    const fault = broker.options.authorization === null ? DISABLED : faultOf(creation);
    if (fault !== null) done(fault);
    else storeSettings(broker, changeOfRule({ ...creation, patternType: creation.resourcePatternType }, true), done);
  };
  askEach(asked.creations, create, (results) => {
    answer({ results });
  });
}

function isAmong(known: Readonly<Record<string, number>>, value: number): boolean {
  return Object.values(known).includes(value) && value !== known['Any'] && value !== known['Match'];
}

function faultOf(creation: Creation): Outcome | null {
  const { resourceType, resourceName, resourcePatternType, operation, permissionType, principal } = creation;
  if (resourceType === ResourceType.Cluster && resourceName !== CLUSTER_NAME) {
    return refuse(`the only name of a cluster is ${CLUSTER_NAME}`);
  }
  if (resourceName === '') return refuse('the name of the resource is empty');
  if (!isAmong(ResourceType, resourceType)) return refuse(`rules for resources of type ${resourceType} are impossible`);
  if (!isAmong(PatternType, resourcePatternType)) return refuse('the pattern must be literal or prefixed');
  if (!isAmong(Operation, operation)) return refuse(`there is no operation ${operation}`);
  if (!isAmong(Permission, permissionType)) return refuse('a rule must allow or deny');
  return /^[^:]+:.+$/s.test(principal) ? null : refuse('the principal must have the form User:name');
}

type Filter = RequestOf<typeof deleteAcls>['filters'][number];
type Deleted = ResponseOf<typeof deleteAcls>['filterResults'][number];

export function answerDeleteAcls({ broker, asked, answer }: Answered<typeof deleteAcls>): void {
  // A rule is removed and reported once, under the first filter that matches it.
  const left = new Set(accessRulesIn(broker.image));
  const remove = (filter: Filter, done: (deleted: Deleted) => void): void => {
    const fault = broker.options.authorization === null ? DISABLED : faultOfFilter(filter);
    if (fault !== null) {
      done({ ...fault, matchingAcls: [] });
      return;
    }
    const rules = [...left].filter((rule) => passesFilter(rule, filter));
    for (const rule of rules) left.delete(rule);
    const removeRule = (rule: AccessRule, removed: (outcome: Outcome) => void): void => {
      storeSettings(broker, changeOfRule(rule, false), removed);
    };
    askEach(rules, removeRule, (outcomes) => {
      const matchingAcls = rules.map((rule, place) => ({ ...rule, ...(outcomes[place] ?? NOTHING) }));
      done({ errorCode: ErrorCode.NONE, matchingAcls });
    });
  };
  askEach(asked.filters, remove, (filterResults) => {
    answer({ filterResults });
  });
}

const NOTHING: { readonly errorCode: ErrorNumber } = { errorCode: ErrorCode.NONE };

function faultOfFilter(filter: AccessFilter): Outcome | null {
  const kinds = [filter.resourceTypeFilter, filter.patternTypeFilter, filter.operation, filter.permissionType];
  return kinds.includes(0) ? refuse('a part of the filter is unknown') : null;
}
