/** DeleteGroups: deletes empty groups with their offsets. */
import type { ResponseOf } from '../../kafka/protocol/api.js';
import { deleteGroups } from '../../kafka/protocol/schemas/groups.js';
import { Operation } from '../security/access-rules.js';
import { callGroups } from './shared/groups.js';
import { defineHandler } from './shared/handler.js';
import { mapConcurrently } from './shared/map-concurrently.js';

type DeletedGroup = ResponseOf<typeof deleteGroups>['results'][number];

export const deleteGroupsHandler = defineHandler({
  api: deleteGroups,
  authorize: (_, access) => ({ groupsNames: (groupId) => access.group(Operation.Delete, groupId) }),
  errorResponse: ({ groupsNames }, errorCode) => ({ results: groupsNames.map((groupId) => ({ errorCode, groupId })) }),
  handle({ broker, request, respond }) {
    const remove = (groupId: string, removed: (result: DeletedGroup) => void): void => {
      callGroups(broker, 'delete', [groupId], (errorCode) => removed({ groupId, errorCode }));
    };
    mapConcurrently(request.groupsNames, remove, (results) => respond({ results }));
  },
});
