/**
 * The login of Amazon MSK: a request to connect, signed by AWS Signature Version 4. It comes as JSON under the
 * mechanism AWS_MSK_IAM, and as a URL under OAUTHBEARER. The user is the access key, and the password its secret.
 */
import { createHash, createHmac } from 'node:crypto';
import { isObject } from '../../../base/input/objects.ts';
import { isSameSecret } from '../../protocol/scram-proof.ts';
import type { SaslUsers } from './sasl-users.ts';
import type { TokenOwner } from './unsigned-token.ts';

export const MSK_VERSION = '2020_10_22';

/** The signed parameters, in signing order. */
const SIGNED = [
  'Action',
  'X-Amz-Algorithm',
  'X-Amz-Credential',
  'X-Amz-Date',
  'X-Amz-Expires',
  'X-Amz-Security-Token',
  'X-Amz-SignedHeaders',
];
const ALGORITHM = 'AWS4-HMAC-SHA256';
const CREDENTIAL = /^([^/]+)\/(\d{8}\/[\w-]+\/kafka-cluster\/aws4_request)$/;
const DATE = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;
/** These two are AWS's limits for every signed URL. */
const MAX_AHEAD_MS = 15 * 60_000;
const MAX_SECONDS = 7 * 86_400;

/** The login's fields by lower-case name, including `host`. */
type Fields = Readonly<Record<string, unknown>>;

/** This function and the next return the reason if the login is invalid. */
export function readMskToken(token: string, users: SaslUsers): TokenOwner | string {
  const text = Buffer.from(token, 'base64url').toString();
  if (!URL.canParse(text)) return 'it is not a signed URL of Amazon MSK';
  const { host, searchParams } = new URL(text);
  const members = Array.from(searchParams, ([name, value]) => [name.toLowerCase(), value] as const);
  return ownerOf({ ...Object.fromEntries(members), host }, users);
}

export function readMskMessage(message: string, users: SaslUsers): TokenOwner | string {
  let members: unknown;
  try {
    members = JSON.parse(message);
  } catch {
    members = null;
  }
  if (isObject(members) && members['version'] === MSK_VERSION) return ownerOf(members, users);
  return `it is not JSON with the version ${MSK_VERSION}`;
}

type Get = (name: string) => string;

function ownerOf(members: Fields, users: SaslUsers): TokenOwner | string {
  const get: Get = (name) => {
    const value = members[name.toLowerCase()];
    return typeof value === 'string' ? value : '';
  };
  const [, user, scope = ''] = CREDENTIAL.exec(get('X-Amz-Credential')) ?? [];
  if (user === undefined || !isSignedConnect(get)) return 'it is not a signed request for kafka-cluster:Connect';
  const expiresAt = expiryOf(get, scope, users.unixMs());
  if (typeof expiresAt === 'string') return expiresAt;
  const secret = users.secretOf(user);
  if (secret === undefined) return unverifiedOwner(user, expiresAt, users);
  const isRight = secret !== null && isSameSecret(signatureOf(get, scope, secret), get('X-Amz-Signature'));
  return isRight ? { user, expiresAt, accessKey: 'verified' } : 'its signature is wrong';
}

/** Any client can claim an unknown key, so it must not get the identity of a user who has to prove it. */
function unverifiedOwner(key: string, expiresAt: number, users: SaslUsers): TokenOwner | string {
  const { verifiedUsers } = users;
  if (users.hasUsers) return 'its access key is not among the users';
  if (users.hasPassword(key) || verifiedUsers.superUsers.has(key))
    return 'its access key names a super user or a configured user, but this listener has no secret for it';
  return { user: verifiedUsers.isOpenEnded ? `unverified:${key}` : key, expiresAt, accessKey: 'unverified' };
}

function isSignedConnect(get: Get): boolean {
  const isConnect = get('Action') === 'kafka-cluster:Connect' && get('X-Amz-Algorithm') === ALGORITHM;
  return isConnect && get('X-Amz-SignedHeaders') === 'host' && /^[\da-f]{64}$/.test(get('X-Amz-Signature'));
}

/** Returns the reason if the login is not valid now. A scope begins with the day of its signature. */
function expiryOf(get: Get, scope: string, now: number): number | string {
  const date = get('X-Amz-Date');
  // oxlint-disable-next-line no-restricted-globals -- it reads no clock
  const signedAt = DATE.test(date) ? Date.parse(date.replace(DATE, '$1-$2-$3T$4:$5:$6Z')) : NaN;
  const seconds = Number(get('X-Amz-Expires'));
  if (Number.isNaN(signedAt) || !scope.startsWith(date.slice(0, 8)) || !(seconds > 0 && seconds <= MAX_SECONDS))
    return 'its date or its expiry is malformed';
  if (signedAt > now + MAX_AHEAD_MS) return 'it was signed in the future';
  const expiresAt = signedAt + Math.round(seconds * 1_000);
  return expiresAt > now ? expiresAt : 'it has expired';
}

function signatureOf(get: Get, scope: string, secret: string): string {
  const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
  const sign = (key: string | Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();
  const query = SIGNED.filter((name) => get(name) !== '').map((name) => `${name}=${escaped(get(name))}`);
  const request = ['GET', '/', query.join('&'), `host:${get('host')}\n`, 'host', hash('')].join('\n');
  const key = scope.split('/').reduce<string | Buffer>(sign, `AWS4${secret}`);
  return sign(key, [ALGORITHM, get('X-Amz-Date'), scope, hash(request)].join('\n')).toString('hex');
}

/** Percent-encodes a string as RFC 3986 requires. */
function escaped(text: string): string {
  return Buffer.from(text)
    .toString('latin1')
    .replace(/[^\w.~-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`);
}
