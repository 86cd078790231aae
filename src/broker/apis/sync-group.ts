/** SyncGroup: the group's leader sends the assignments, and every member receives its own. */
import type { ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { syncGroup } from '../../kafka/protocol/schemas/groups.js';
import { bytesToText, textToBytes } from '../../metadata/groups/bytes-as-text.js';
import { Operation } from '../security/access-rules.js';
import { callAsMember, callGroups } from './shared/groups.js';
import { defineHandler, topLevelError } from './shared/handler.js';

/** Must be shorter than the request timeout of Kafka's consumers. */
const MAX_SYNC_WAIT_MS = 30_000;

export const syncGroupHandler = defineHandler({
  api: syncGroup,
  authorize: ({ groupId }, access) => access.group(Operation.Read, groupId),
  errorResponse: topLevelError,
  handle({ broker, request, respond }) {
    const { groupId, memberId, generationId, protocolName, protocolType } = request;
    const assignments = request.assignments.map((each) => ({
      memberId: each.memberId,
      assignment: bytesToText(each.assignment),
    }));
    const call = { groupId, memberId, generation: generationId, ...(assignments.length === 0 ? {} : { assignments }) };
    const done = (errorCode: ErrorNumber, synced: { readonly assignment: string } | null): void => {
      const assignment = textToBytes(synced?.assignment ?? '');
      respond(synced === null ? { errorCode, assignment } : { errorCode, protocolName, protocolType, assignment });
    };
    const sync = (callback: typeof done): void =>
      callGroups(broker, 'sync', [call, { timeoutMs: MAX_SYNC_WAIT_MS }], callback);
    callAsMember(broker, request, sync, done);
  },
});
