/** Heartbeat: a member of a classic group keeps its session, and learns of a rebalance. */
import { heartbeat } from '../../protocol/schemas/groups.ts';
import { Operation } from '../security/access-rules.ts';
import { callAsMember, callWithClaims, instanceOf, refuseGroup, type Callback } from './shared/groups.ts';
import { defineHandler, topLevelError } from './shared/handler.ts';

export const heartbeatHandler = defineHandler({
  api: heartbeat,
  authorize: ({ groupId }, access) => access.group(Operation.Read, groupId),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const { groupId, memberId } = request;
    const call = { groupId, memberId, generation: Math.max(-1, request.generationId), claims: instanceOf(request) };
    const beat = (callback: Callback<unknown>): void => callWithClaims(exchange, 'heartbeat', [call], callback);
    const refusal = refuseGroup(exchange, groupId);
    if (refusal === undefined) callAsMember(broker, request, beat, (errorCode) => respond({ errorCode }));
    else respond({ errorCode: refusal });
  },
});
