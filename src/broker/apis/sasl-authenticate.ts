/** SaslAuthenticate of a client that needs no authentication, or has completed it. `SaslSession` handles the others. */
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { saslAuthenticate } from '../../kafka/protocol/schemas/authentication.js';
import { allowEveryone, defineHandler, topLevelError } from './shared/handler.js';

export const saslAuthenticateHandler = defineHandler({
  api: saslAuthenticate,
  authorize: allowEveryone,
  errorResponse: topLevelError,
  handle({ respond }) {
    const errorMessage = 'the client is already authenticated, or needs no password here';
    respond({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, errorMessage, authBytes: new Uint8Array(0) });
  },
});
