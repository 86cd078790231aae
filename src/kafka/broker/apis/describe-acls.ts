/** DescribeAcls: lists the ACLs that match a filter. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeAcls } from '../../protocol/schemas/security.ts';
import { accessRulesIn, Operation, passesFilter } from '../security/access-rules.ts';
import { defineHandler, topLevelError } from './shared/handler.ts';
import { ACLS_DISABLED } from './shared/outcome.ts';

export const describeAclsHandler = defineHandler({
  api: describeAcls,
  authorize: (_, access) => access.cluster(Operation.Describe),
  errorResponse: topLevelError,
  handle({ broker, request, respond }) {
    if (broker.options.authorization === null) {
      respond({ ...ACLS_DISABLED, resources: [] });
      return;
    }
    const rules = accessRulesIn(broker.image).filter((rule) => passesFilter(rule, request));
    const resources = Map.groupBy(rules, (rule) => `${rule.resourceType} ${rule.patternType} ${rule.resourceName}`);
    respond({
      errorCode: ErrorCode.NONE,
      errorMessage: '',
      resources: Array.from(resources.values(), (acls) => {
        const { resourceType, resourceName, patternType } = acls[0];
        return { resourceType, resourceName, patternType, acls };
      }),
    });
  },
});
