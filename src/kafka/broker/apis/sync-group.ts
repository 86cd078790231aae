/** SyncGroup: the group's leader sends the assignments, and every member receives its own. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { syncGroup } from '../../protocol/schemas/groups.ts';
import { bytesToText, textToBytes } from '../../../metadata/groups/bytes-as-text.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { Operation } from '../security/access-rules.ts';
import { callAsMember, callWithClaims, instanceOf, refuseGroup, type Callback } from './shared/groups.ts';
import { defineHandler, topLevelError, type Exchange } from './shared/handler.ts';

/** Must be shorter than the request timeout of Kafka's consumers. */
const MAX_SYNC_WAIT_MS = 30_000;
const KNOWS_PROTOCOLS = 5;

export const syncGroupHandler = defineHandler({
  api: syncGroup,
  // Kafka checks the form of the request first.
  authorize: (request, access, { options }, version) =>
    options.strict && !hasProtocol(request, version)
      ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL
      : access.group(Operation.Read, request.groupId),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const { groupId, memberId, protocolName, protocolType } = request;
    const assignments = request.assignments.map((each) => ({
      memberId: each.memberId,
      assignment: bytesToText(each.assignment),
    }));
    const claims = {
      ...instanceOf(request),
      ...(protocolType === null ? {} : { protocolType }),
      ...(protocolName === null ? {} : { protocol: protocolName }),
    };
    const call = { groupId, memberId, generation: Math.max(-1, request.generationId), assignments, claims };
    const done: Callback<{ readonly assignment: string }> = (errorCode, synced) => {
      const assignment = textToBytes(synced?.assignment ?? '');
      respond(synced === null ? { errorCode } : { errorCode, protocolName, protocolType, assignment });
    };
    const sync = (callback: typeof done): void =>
      callWithClaims(exchange, 'sync', [call, { timeoutMs: MAX_SYNC_WAIT_MS }], callback);
    const refusal = lacksProtocol(exchange) ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL : refuseGroup(exchange, groupId);
    if (refusal === undefined && assignments.length > 0) broker.offsetCache.prefetch(groupId);
    if (refusal === undefined) callAsMember(broker, request, sync, done);
    else done(refusal, null);
  },
});

function hasProtocol({ protocolType, protocolName }: Exchange<typeof syncGroup>['request'], version: number): boolean {
  return version < KNOWS_PROTOCOLS || (protocolType !== null && protocolName !== null);
}

function lacksProtocol(exchange: Exchange<typeof syncGroup>): boolean {
  if (hasProtocol(exchange.request, exchange.header.version)) return false;
  return refusesLikeKafka(exchange, 'sync-without-protocol', () => {
    return 'sent SyncGroup 5 without the protocol and its type; Apache Kafka responds with INCONSISTENT_GROUP_PROTOCOL';
  });
}
