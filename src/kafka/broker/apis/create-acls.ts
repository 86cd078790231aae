/** CreateAcls: adds ACLs. Brokers without `authorization` have none. */
import type { RequestOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { createAcls } from '../../protocol/schemas/security.ts';
import {
  changeOfRule,
  CLUSTER_NAME,
  Operation,
  PatternType,
  Permission,
  ResourceType,
} from '../security/access-rules.ts';
import { isRange } from '../security/address-ranges.ts';
import { storeSettings } from './shared/alter-settings.ts';
import { defineHandler } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { ACLS_DISABLED, invalidRequest, type Outcome } from './shared/outcome.ts';

type Creation = RequestOf<typeof createAcls>['creations'][number];

export const createAclsHandler = defineHandler({
  api: createAcls,
  authorize: (_, access) => access.cluster(Operation.Alter),
  errorResponse: ({ creations }, errorCode) => ({ results: creations.map(() => ({ errorCode })) }),
  handle({ broker, request, respond }) {
    const wildcard = 'a rule has ANY or MATCH, which only filters may have';
    const failsAll = broker.options.authorization !== null && request.creations.some(isFilter);
    const create = (creation: Creation, done: (outcome: Outcome) => void): void => {
      const problem = broker.options.authorization === null ? ACLS_DISABLED : problemOf(creation);
      const rule = { ...creation, patternType: creation.resourcePatternType };
      const { host } = creation;
      const isHost = host.includes('/') ? isRange(host) : host !== '';
      const wrongHost = 'a host is empty, or not a valid range';
      if (failsAll) done({ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: wildcard });
      else if (problem !== null) done(problem);
      else if (!isHost) done(invalidRequest(host === '' ? 'Host pattern cannot be null or empty' : wrongHost));
      else storeSettings(broker, changeOfRule(rule, true), (outcome) => done({ errorMessage: '', ...outcome }));
    };
    mapConcurrently(request.creations, create, (results) => respond({ results }));
  },
});

function isFilter({ resourceType, resourcePatternType, operation, permissionType }: Creation): boolean {
  const codes = [resourceType, resourcePatternType, operation, permissionType];
  return codes.includes(ResourceType.Any) || resourcePatternType === PatternType.Match;
}

function isAmong(known: Readonly<Record<string, number>>, value: number): boolean {
  return Object.values(known).includes(value) && value !== known['Any'] && value !== known['Match'];
}

function problemOf(creation: Creation): Outcome | null {
  const { resourceType, resourceName, resourcePatternType, operation, permissionType, principal } = creation;
  if (resourceType === ResourceType.Cluster && resourceName !== CLUSTER_NAME) {
    return invalidRequest(`The only valid name for the CLUSTER resource is ${CLUSTER_NAME}`);
  }
  if (resourceName === '') return invalidRequest('Invalid empty resource name');
  if (!isAmong(ResourceType, resourceType))
    return invalidRequest(`ACLs are not supported for resource type ${resourceType}.`);
  if (!isAmong(PatternType, resourcePatternType))
    return invalidRequest('The pattern type must be LITERAL or PREFIXED.');
  if (!isAmong(Operation, operation)) return invalidRequest(`Unknown operation ${operation}.`);
  if (!isAmong(Permission, permissionType)) return invalidRequest('The permission type must be ALLOW or DENY.');
  return principal.includes(':') ? null : invalidRequest('The principal must have the form User:name.');
}
