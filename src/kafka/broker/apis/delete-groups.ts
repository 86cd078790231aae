/** DeleteGroups: deletes empty groups with their offsets. */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { deleteGroups } from '../../protocol/schemas/groups.ts';
import { Operation } from '../security/access-rules.ts';
import { isWrongCoordinator } from './shared/brokers.ts';
import { callGroups } from './shared/groups.ts';
import { allowEveryone, defineHandler } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';

type DeletedGroup = ResponseOf<typeof deleteGroups>['results'][number];

export const deleteGroupsHandler = defineHandler({
  api: deleteGroups,
  // `handle` checks each group, since one that is named twice gets one result.
  authorize: allowEveryone,
  errorResponse: ({ groupsNames }, errorCode) => ({ results: groupsNames.map((groupId) => ({ errorCode, groupId })) }),
  handle(exchange) {
    const { broker, access, request, respond } = exchange;
    const remove = (groupId: string, removed: (result: DeletedGroup) => void): void => {
      const refusal = access.group(Operation.Delete, groupId);
      if (refusal !== ErrorCode.NONE) removed({ groupId, errorCode: refusal });
      else if (isWrongCoordinator(exchange, 'group', groupId))
        removed({ groupId, errorCode: ErrorCode.NOT_COORDINATOR });
      else callGroups(broker, 'delete', [groupId], (errorCode) => removed({ groupId, errorCode }));
    };
    mapConcurrently([...new Set(request.groupsNames)], remove, (results) => respond({ results }));
  },
});
