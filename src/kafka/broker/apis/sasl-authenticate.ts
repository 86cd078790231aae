/** SaslAuthenticate of a client that needs no authentication, or has completed it. `SaslSession` handles the others. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { saslAuthenticate } from '../../protocol/schemas/authentication.ts';
import { allowEveryone, defineHandler, topLevelError } from './shared/handler.ts';

export const saslAuthenticateHandler = defineHandler({
  api: saslAuthenticate,
  authorize: allowEveryone,
  errorResponse: topLevelError,
  handle({ respond }) {
    const errorMessage = 'The client is already authenticated, or this listener does not use SASL.';
    respond({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, errorMessage, authBytes: new Uint8Array(0) });
  },
});
