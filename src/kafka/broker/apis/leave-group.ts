/** LeaveGroup: removes members from a group, by member id or by instance id. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { leaveGroup } from '../../protocol/schemas/groups.ts';
import type { Removal } from '../../../metadata/groups/operations.ts';
import { Operation } from '../security/access-rules.ts';
import { groupErrorOf, instanceOf, refuseGroup } from './shared/groups.ts';
import { defineHandler, topLevelError } from './shared/handler.ts';
import { noteReason } from './shared/reasons.ts';

const KNOWS_SEVERAL_MEMBERS = 3;
const KNOWS_REASON = 5;
/** Only the first causes of a rebalance are listed, so further reasons are not needed. */
const MAX_REASONS = 100;
const ERRORS = { removed: ErrorCode.NONE, unknown: ErrorCode.UNKNOWN_MEMBER_ID, fenced: ErrorCode.FENCED_INSTANCE_ID };

export const leaveGroupHandler = defineHandler({
  api: leaveGroup,
  authorize: ({ groupId }, access) => access.group(Operation.Read, groupId),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond, header } = exchange;
    const { groupId } = request;
    const refusal = refuseGroup(exchange, groupId);
    if (refusal !== undefined) {
      respond({ errorCode: refusal, members: [] });
      return;
    }
    const hasList = header.version >= KNOWS_SEVERAL_MEMBERS;
    const leaving = hasList ? request.members : [{ memberId: request.memberId, groupInstanceId: null }];
    const data = { groupId, members: leaving.map((each) => ({ memberId: each.memberId, ...instanceOf(each) })) };
    const reasoned = header.version >= KNOWS_REASON ? request.members.slice(0, MAX_REASONS) : [];
    for (const member of reasoned) noteReason(broker, 'leave', { ...member, groupId });
    broker.shell.callStore('propose', [{ type: 'remove_members', data }], (result) => {
      if ('error' in result) {
        respond({ errorCode: groupErrorOf(result.error, 'leave'), members: [] });
        return;
      }
      const errors = (result.value.value as Removal[]).map((removal) => ERRORS[removal]);
      const members = leaving.map((each, index) => ({ ...each, errorCode: errors[index] ?? ErrorCode.NONE }));
      respond({ errorCode: hasList ? ErrorCode.NONE : (errors[0] ?? ErrorCode.NONE), members });
    });
  },
});
