/** DeleteAcls: removes the ACLs that match filters. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { deleteAcls } from '../../protocol/schemas/security.ts';
import {
  accessRulesIn,
  changeOfRule,
  Operation,
  passesFilter,
  PatternType,
  Permission,
  ResourceType,
  type AccessFilter,
  type AccessRule,
} from '../security/access-rules.ts';
import { storeSettings } from './shared/alter-settings.ts';
import { defineHandler } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { ACLS_DISABLED, invalidRequest, type Outcome } from './shared/outcome.ts';

/** Limits the size of a response to many filters that overlap. */
const MAX_REPEATED = 100_000;

export const deleteAclsHandler = defineHandler({
  api: deleteAcls,
  authorize: (_, access) => access.cluster(Operation.Alter),
  errorResponse: ({ filters }, errorCode) => ({ filterResults: filters.map(() => ({ errorCode })) }),
  handle({ broker, request, respond }) {
    const rules = accessRulesIn(broker.image);
    let reported = 0;
    // As in Kafka, each filter reports all rules that it matches, also those of an earlier filter.
    const found = request.filters.map((filter) => {
      const problem = broker.options.authorization === null ? ACLS_DISABLED : problemOfFilter(filter);
      const isOver = problem !== null || reported > rules.length + MAX_REPEATED;
      const matching = isOver ? [] : rules.filter((rule) => passesFilter(rule, filter));
      reported += matching.length;
      return { problem, matching };
    });
    if (reported > rules.length + MAX_REPEATED) {
      const problem = invalidRequest(`The filters match the same ACLs more than ${MAX_REPEATED} times.`);
      respond({ filterResults: found.map(() => ({ ...problem, matchingAcls: [] })) });
      return;
    }
    const removed = [...new Set(found.flatMap(({ matching }) => matching))];
    const remove = (rule: AccessRule, done: (result: readonly [AccessRule, Outcome]) => void): void =>
      storeSettings(broker, changeOfRule(rule, false), (outcome) => done([rule, outcome]));
    mapConcurrently(removed, remove, (results) => {
      const outcomes = new Map(results);
      const filterResults = found.map(({ problem, matching }) => {
        const matchingAcls = matching.map((rule) => ({ ...rule, errorCode: ErrorCode.NONE, ...outcomes.get(rule) }));
        return { errorCode: ErrorCode.NONE, ...problem, matchingAcls };
      });
      respond({ filterResults });
    });
  },
});

function problemOfFilter(filter: AccessFilter): Outcome | null {
  const isKnown = (known: object, code: number): boolean => Object.values(known).includes(code);
  const isValid =
    isKnown(ResourceType, filter.resourceTypeFilter) &&
    isKnown(PatternType, filter.patternTypeFilter) &&
    isKnown(Operation, filter.operation) &&
    isKnown(Permission, filter.permissionType);
  return isValid ? null : invalidRequest('The filter contains an unknown element.');
}
