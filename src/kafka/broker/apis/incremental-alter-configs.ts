/** IncrementalAlterConfigs: changes the listed settings, and keeps the others. */
import { must } from '../../../base/errors/assert.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { incrementalAlterConfigs } from '../../protocol/schemas/administration.ts';
import { Operation } from '../security/access-rules.ts';
import { alterResources, authorizeResource } from './shared/config-resources.ts';
import { defineHandler } from './shared/handler.ts';
import { standardError } from './shared/kafka-messages.ts';

const OPERATIONS = ['set', 'delete', 'append', 'subtract'] as const;

export const incrementalAlterConfigsHandler = defineHandler({
  api: incrementalAlterConfigs,
  authorize: (_, access) => ({ resources: (resource) => authorizeResource(access, Operation.AlterConfigs, resource) }),
  errorResponse: ({ resources }, errorCode) => ({
    responses: resources.map(({ resourceType, resourceName }) => ({
      ...standardError(errorCode),
      resourceType,
      resourceName,
    })),
  }),
  handle(exchange) {
    const { request } = exchange;
    if (
      request.resources.some(({ configs }) => configs.some(({ configOperation }) => !(configOperation in OPERATIONS)))
    ) {
      const outcome = { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: 'Unknown config operation.' };
      exchange.respond({ responses: request.resources.map((resource) => ({ ...resource, ...outcome })) });
      return;
    }
    const wanted = request.resources.map(({ resourceType, resourceName, configs }) => ({
      resourceType,
      resourceName,
      changes: configs.map(({ name, configOperation, value }) => ({
        key: name,
        op: must(OPERATIONS[configOperation], 'a known operation'),
        ...(value === null ? {} : { value }),
      })),
    }));
    alterResources(exchange, request.validateOnly, wanted);
  },
});
