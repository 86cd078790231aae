/** DeleteAcls: removes the ACLs that match filters. */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { deleteAcls } from '../../kafka/protocol/schemas/security.js';
import {
  accessRulesIn,
  changeOfRule,
  Operation,
  passesFilter,
  type AccessFilter,
  type AccessRule,
} from '../security/access-rules.js';
import { storeSettings } from './shared/alter-settings.js';
import { defineHandler } from './shared/handler.js';
import { mapConcurrently } from './shared/map-concurrently.js';
import { ACLS_DISABLED, invalidRequest, type Outcome } from './shared/outcome.js';

type Filter = RequestOf<typeof deleteAcls>['filters'][number];
type Deleted = ResponseOf<typeof deleteAcls>['filterResults'][number];

const NOTHING: { readonly errorCode: ErrorNumber } = { errorCode: ErrorCode.NONE };

export const deleteAclsHandler = defineHandler({
  api: deleteAcls,
  authorize: (_, access) => access.cluster(Operation.Alter),
  errorResponse: ({ filters }, errorCode) => ({ filterResults: filters.map(() => ({ errorCode })) }),
  handle({ broker, request, respond }) {
    // A rule is removed and reported once, under the first filter that matches it.
    const left = new Set(accessRulesIn(broker.image));
    const remove = (filter: Filter, done: (deleted: Deleted) => void): void => {
      const fault = broker.options.authorization === null ? ACLS_DISABLED : faultOfFilter(filter);
      if (fault !== null) {
        done({ ...fault, matchingAcls: [] });
        return;
      }
      const rules = [...left].filter((rule) => passesFilter(rule, filter));
      for (const rule of rules) left.delete(rule);
      const removeRule = (rule: AccessRule, removed: (outcome: Outcome) => void): void =>
        storeSettings(broker, changeOfRule(rule, false), removed);
      mapConcurrently(rules, removeRule, (outcomes) => {
        const matchingAcls = rules.map((rule, place) => ({ ...rule, ...(outcomes[place] ?? NOTHING) }));
        done({ errorCode: ErrorCode.NONE, matchingAcls });
      });
    };
    mapConcurrently(request.filters, remove, (filterResults) => respond({ filterResults }));
  },
});

function faultOfFilter(filter: AccessFilter): Outcome | null {
  const kinds = [filter.resourceTypeFilter, filter.patternTypeFilter, filter.operation, filter.permissionType];
  return kinds.includes(0) ? invalidRequest('a part of the filter is unknown') : null;
}
