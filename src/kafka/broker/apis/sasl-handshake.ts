/** SaslHandshake of a client that needs no authentication, or has completed it. `SaslSession` handles the others. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { saslHandshake } from '../../protocol/schemas/authentication.ts';
import { allowEveryone, defineHandler, topLevelError } from './shared/handler.ts';

export const saslHandshakeHandler = defineHandler({
  api: saslHandshake,
  authorize: allowEveryone,
  errorResponse: topLevelError,
  handle({ respond }) {
    respond({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] });
  },
});
