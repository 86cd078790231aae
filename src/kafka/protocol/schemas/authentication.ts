/** APIs with which a client authenticates. They carry the messages of a SASL mechanism. */
import { api } from '../api.ts';
import { bytes, int16, int64, string, stringOrNull, strings } from '../fields.ts';

export const saslHandshake = api(
  [17, 'SaslHandshake'],
  { versions: '0-1', flexibleFrom: Number.POSITIVE_INFINITY },
  { mechanism: string() },
  { errorCode: int16(), mechanisms: strings() },
);

export const saslAuthenticate = api(
  [36, 'SaslAuthenticate'],
  { versions: '0-2', flexibleFrom: 2 },
  { authBytes: bytes() },
  { errorCode: int16(), errorMessage: stringOrNull(), authBytes: bytes(), sessionLifetimeMs: int64('1+', 0) },
);
