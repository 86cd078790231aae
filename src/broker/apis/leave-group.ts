/** LeaveGroup: removes members from a classic group, by member id or by instance id. */
import type { RequestOf } from '../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { leaveGroup } from '../../kafka/protocol/schemas/groups.js';
import { Operation } from '../security/access-rules.js';
import { callGroups } from './shared/groups.js';
import { defineHandler, topLevelError } from './shared/handler.js';
import { mapConcurrently } from './shared/map-concurrently.js';

type Leaving = Pick<RequestOf<typeof leaveGroup>['members'][number], 'memberId' | 'groupInstanceId'>;

export const leaveGroupHandler = defineHandler({
  api: leaveGroup,
  authorize: ({ groupId }, access) => access.group(Operation.Read, groupId),
  errorResponse: topLevelError,
  handle({ broker, request, respond, header }) {
    const { groupId } = request;
    const leaving = header.version >= 3 ? request.members : [{ memberId: request.memberId, groupInstanceId: null }];
    const instances = new Map<string | null, string>();
    const leave = ({ memberId, groupInstanceId }: Leaving, left: (errorCode: ErrorNumber) => void): void => {
      const current = instances.get(groupInstanceId);
      const id = memberId === '' && groupInstanceId !== null ? current : memberId;
      if (id === undefined) {
        left(ErrorCode.UNKNOWN_MEMBER_ID);
        return;
      }
      callGroups(broker, 'leave', [{ groupId, memberId: id }], (error) => {
        const isReplaced = error === ErrorCode.UNKNOWN_MEMBER_ID && current !== undefined && current !== id;
        left(isReplaced ? ErrorCode.FENCED_INSTANCE_ID : error);
      });
    };
    const finish = (errors: readonly ErrorNumber[]): void => {
      const members = leaving.map(({ memberId, groupInstanceId }, place) => ({
        memberId,
        groupInstanceId,
        errorCode: errors[place] ?? ErrorCode.NONE,
      }));
      respond({ errorCode: header.version >= 3 ? ErrorCode.NONE : (errors[0] ?? ErrorCode.NONE), members });
    };
    if (leaving.every(({ groupInstanceId }) => groupInstanceId === null)) {
      mapConcurrently(leaving, leave, finish);
      return;
    }
    callGroups(broker, 'describe', [groupId], (_, group) => {
      for (const { instanceId, memberId } of group?.members ?? []) {
        if (instanceId !== undefined) instances.set(instanceId, memberId);
      }
      mapConcurrently(leaving, leave, finish);
    });
  },
});
