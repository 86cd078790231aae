/** DeleteGroups: deletes empty groups with their offsets. */
import type { ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { deleteGroups } from '../../kafka/protocol/schemas/groups.js';
import { Operation } from '../security/access-rules.js';
import { isWrongCoordinator } from './shared/brokers.js';
import { callGroups } from './shared/groups.js';
import { defineHandler } from './shared/handler.js';
import { mapConcurrently } from './shared/map-concurrently.js';

type DeletedGroup = ResponseOf<typeof deleteGroups>['results'][number];

export const deleteGroupsHandler = defineHandler({
  api: deleteGroups,
  authorize: (_, access) => ({ groupsNames: (groupId) => access.group(Operation.Delete, groupId) }),
  errorResponse: ({ groupsNames }, errorCode) => ({ results: groupsNames.map((groupId) => ({ errorCode, groupId })) }),
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const remove = (groupId: string, removed: (result: DeletedGroup) => void): void => {
      if (isWrongCoordinator(exchange, 'group', groupId)) removed({ groupId, errorCode: ErrorCode.NOT_COORDINATOR });
      else callGroups(broker, 'delete', [groupId], (errorCode) => removed({ groupId, errorCode }));
    };
    mapConcurrently([...new Set(request.groupsNames)], remove, (results) => respond({ results }));
  },
});
