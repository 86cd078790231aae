/**
 * The tokens of OAUTHBEARER that Kafka accepts unless it is given a validator: JSON Web Tokens without a signature
 * (RFC 7519, section 6). Anyone can make one for any user, so they are for tests only.
 */

export interface TokenOwner {
  readonly user: string;
  /** Unix ms. */
  readonly expiresAt: number;
  /** Set if the user is an AWS access key. A client may rotate its key and remain the same principal. */
  readonly accessKey?: 'verified' | 'unverified';
}

const UNSIGNED = /^([\w-]+=*)\.([\w-]+=*)\.$/;

/** Returns the reason if the token is not valid at this time. Every scope is accepted. */
export function readUnsignedToken(token: string, unixMs: number): TokenOwner | string {
  const [, header = '', payload = ''] = UNSIGNED.exec(token) ?? [];
  const claims = claimsOf(payload);
  if (claimsOf(header)?.['alg'] !== 'none' || claims === null) return 'it is not a JSON Web Token without a signature';
  return ownerOf(claims, unixMs);
}

type Claims = Readonly<Record<string, unknown>>;

function ownerOf({ sub, exp, iat = 0, scope }: Claims, unixMs: number): TokenOwner | string {
  if (typeof sub !== 'string' || sub.trim() === '') return 'its claim "sub" does not name a user';
  if (typeof scope === 'number') return 'its claim "scope" is neither a string nor an array';
  if (typeof exp !== 'number' || typeof iat !== 'number') return 'its claims "exp" and "iat" must be times in seconds';
  if (iat * 1_000 > unixMs) return 'it was issued in the future';
  return exp * 1_000 > unixMs ? { user: sub, expiresAt: Math.round(exp * 1_000) } : 'it has expired';
}

function claimsOf(base64: string): Claims | null {
  try {
    const value: unknown = JSON.parse(Buffer.from(base64, 'base64url').toString());
    return typeof value === 'object' ? (value as Record<string, unknown> | null) : null;
  } catch {
    return null;
  }
}
