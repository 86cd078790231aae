/** ShareAcknowledge: a share group member accepts, releases or rejects acquired messages, or renews their locks. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { shareAcknowledge } from '../../protocol/schemas/share-records.ts';
import { acknowledge, authorizeMember, memberOf, partitionsIn, responseOf } from './shared/acknowledgements.ts';
import { defineHandler, topLevelError } from './shared/handler.ts';

export const shareAcknowledgeHandler = defineHandler({
  api: shareAcknowledge,
  feature: 'share.version',
  partitions: ['topics', 'partitions', 'partitionIndex'],
  authorize: authorizeMember,
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const member = memberOf(request);
    const session =
      member === null ? ErrorCode.INVALID_REQUEST : broker.shareSessions.resume(member, request.shareSessionEpoch);
    if (typeof session === 'number') respond({ errorCode: session, responses: [] });
    else
      acknowledge(exchange, session, partitionsIn(request), (outcomes) =>
        respond(responseOf(exchange, session, outcomes)),
      );
  },
});
