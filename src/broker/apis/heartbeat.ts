/** Heartbeat: a member of a classic group keeps its session, and learns of a rebalance. */
import { heartbeat } from '../../kafka/protocol/schemas/groups.js';
import { Operation } from '../security/access-rules.js';
import { callAsMember, callGroups, type Callback } from './shared/groups.js';
import { defineHandler, topLevelError } from './shared/handler.js';

export const heartbeatHandler = defineHandler({
  api: heartbeat,
  authorize: ({ groupId }, access) => access.group(Operation.Read, groupId),
  errorResponse: topLevelError,
  handle({ broker, request, respond }) {
    const { groupId, memberId, generationId: generation } = request;
    const beat = (callback: Callback<unknown>): void =>
      callGroups(broker, 'heartbeat', [{ groupId, memberId, generation }], callback);
    callAsMember(broker, request, beat, (errorCode) => respond({ errorCode }));
  },
});
