/** Logins with tokens, over a plain connection, and an identity provider's signatures. */
import { constants, createHmac, generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import { saslAuthenticate, saslHandshake } from '../../../src/kafka/protocol/schemas/authentication.ts';
import { Connection, errorName } from './kafka-client.ts';

export const bearer = (token: string, actingFor = ''): string => `n,${actingFor},\x01auth=Bearer ${token}\x01\x01`;

/** Returns each response as a text. After a challenge of OAUTHBEARER, it confirms that as clients do. */
export async function converse(connection: Connection, mechanism: string, message: string): Promise<string> {
  await connection.ask(saslHandshake, { mechanism });
  const send = async (text: string): Promise<string> => {
    const response = await connection.ask(saslAuthenticate, { authBytes: Buffer.from(text) });
    if (response.errorCode !== 0) return `${errorName(response.errorCode)}: ${response.errorMessage}`;
    const challenge = Buffer.from(response.authBytes).toString();
    if (mechanism === 'OAUTHBEARER' && challenge !== '') return `${challenge}, then ${await send('\x01')}`;
    return `logged in for ${Math.round(response.sessionLifetimeMs / 60_000)} min`;
  };
  return send(message);
}

export async function logIn(address: string | undefined, mechanism: string, message: string): Promise<string> {
  const connection = await Connection.open(address ?? '');
  return converse(connection, mechanism, message).finally(() => connection.close());
}

export interface SigningKey {
  readonly header: { readonly alg: string; readonly kid?: string };
  readonly privateKey: KeyObject;
  /** Its member of a set of keys. */
  readonly jwk: object;
}

export function makeKey(kid: string, alg: 'RS256' | 'ES256' = 'RS256'): SigningKey {
  const { publicKey, privateKey } =
    alg === 'RS256'
      ? generateKeyPairSync('rsa', { modulusLength: 2_048 })
      : generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return { header: { alg, kid }, privateKey, jwk: { ...publicKey.export({ format: 'jwk' }), kid, use: 'sig' } };
}

export function signToken({ header, privateKey, jwk }: SigningKey, claims: object | string): string {
  const parts = [header, claims].map((part) => (typeof part === 'string' ? part : JSON.stringify(part)));
  const body = parts.map((part) => Buffer.from(part).toString('base64url')).join('.');
  const padding = header.alg === 'PS256' ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: 32 } : {};
  const signature =
    header.alg === 'HS256'
      ? createHmac('sha256', JSON.stringify(jwk)).update(body).digest()
      : sign('sha256', Buffer.from(body), { key: privateKey, dsaEncoding: 'ieee-p1363', ...padding });
  return `${body}.${header.alg === 'none' ? '' : signature.toString('base64url')}`;
}
