/** CreateAcls: adds ACLs. Brokers without `authorization` have none. */
import type { RequestOf } from '../../kafka/protocol/api.js';
import { createAcls } from '../../kafka/protocol/schemas/security.js';
import {
  changeOfRule,
  CLUSTER_NAME,
  Operation,
  PatternType,
  Permission,
  ResourceType,
} from '../security/access-rules.js';
import { storeSettings } from './shared/alter-settings.js';
import { defineHandler } from './shared/handler.js';
import { mapConcurrently } from './shared/map-concurrently.js';
import { ACLS_DISABLED, invalidRequest, type Outcome } from './shared/outcome.js';

type Creation = RequestOf<typeof createAcls>['creations'][number];

export const createAclsHandler = defineHandler({
  api: createAcls,
  authorize: (_, access) => access.cluster(Operation.Alter),
  errorResponse: ({ creations }, errorCode) => ({ results: creations.map(() => ({ errorCode })) }),
  handle({ broker, request, respond }) {
    const create = (creation: Creation, done: (outcome: Outcome) => void): void => {
      const fault = broker.options.authorization === null ? ACLS_DISABLED : faultOf(creation);
      if (fault !== null) done(fault);
      else storeSettings(broker, changeOfRule({ ...creation, patternType: creation.resourcePatternType }, true), done);
    };
    mapConcurrently(request.creations, create, (results) => respond({ results }));
  },
});

function isAmong(known: Readonly<Record<string, number>>, value: number): boolean {
  return Object.values(known).includes(value) && value !== known['Any'] && value !== known['Match'];
}

function faultOf(creation: Creation): Outcome | null {
  const { resourceType, resourceName, resourcePatternType, operation, permissionType, principal } = creation;
  if (resourceType === ResourceType.Cluster && resourceName !== CLUSTER_NAME) {
    return invalidRequest(`the only name of a cluster is ${CLUSTER_NAME}`);
  }
  if (resourceName === '') return invalidRequest('the name of the resource is empty');
  if (!isAmong(ResourceType, resourceType))
    return invalidRequest(`rules for resources of type ${resourceType} are impossible`);
  if (!isAmong(PatternType, resourcePatternType)) return invalidRequest('the pattern must be literal or prefixed');
  if (!isAmong(Operation, operation)) return invalidRequest(`there is no operation ${operation}`);
  if (!isAmong(Permission, permissionType)) return invalidRequest('a rule must allow or deny');
  return /^[^:]+:.+$/s.test(principal) ? null : invalidRequest('the principal must have the form User:name');
}
