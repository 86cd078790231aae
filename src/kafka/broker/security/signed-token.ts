/** Checks the signed JSON Web Tokens of OAUTHBEARER as Kafka's `BrokerJwtValidator` does. Loaded on first use. */
import { errors, jwtVerify, type JWTPayload, type JWTVerifyGetKey, type JWTVerifyOptions } from 'jose';
import { SigningKeys, type KeyLocation, type KeySources } from './signing-keys.ts';
import type { TokenOwner } from './unsigned-token.ts';
import { WrongCredentials } from './wrong-credentials.ts';

/** What a signed token must have. */
export interface TokenRules extends KeyLocation {
  /** The token must name one of these audiences. If empty, the audience is not checked. */
  readonly audiences: readonly string[];
  readonly issuer: string | null;
  readonly subjectClaim: string;
  readonly scopeClaim: string;
  readonly skewSeconds: number;
}

/**
 * Returns a check that resolves with the reason if a token is invalid. If the keys cannot be loaded, it rejects with
 * `WrongCredentials`.
 */
export function createTokenCheck(
  rules: TokenRules,
  sources: KeySources,
): (token: string) => Promise<TokenOwner | string> {
  const keys = new SigningKeys(rules, sources);
  return async (token) => {
    const options = {
      requiredClaims: ['exp', 'iat'],
      clockTolerance: rules.skewSeconds,
      // oxlint-disable-next-line no-restricted-globals -- it reads no clock
      currentDate: new Date(sources.unixMs()),
      ...(rules.audiences.length > 0 && { audience: [...rules.audiences] }),
      ...(rules.issuer !== null && { issuer: rules.issuer }),
    };
    try {
      const claims = await verify(token, await keys.get(), options).catch(async (error: unknown) => {
        const reloaded = error instanceof errors.JWKSNoMatchingKey ? await keys.reload() : null;
        if (reloaded === null) throw error;
        return verify(token, reloaded, options);
      });
      return token.split('.', 2).some(repeatsField) ? 'it has a claim twice' : ownerOf(claims, rules);
    } catch (error) {
      if (error instanceof WrongCredentials) throw error;
      // The messages of the other errors may quote the token.
      const isOfClaim = error instanceof errors.JWTClaimValidationFailed || error instanceof errors.JWTExpired;
      return isOfClaim ? `its claim "${error.claim}" is missing or does not fit` : 'no known key has signed it';
    }
  };
}

async function verify(token: string, keys: JWTVerifyGetKey, options: JWTVerifyOptions): Promise<JWTPayload> {
  try {
    return (await jwtVerify(token, keys, options)).payload;
  } catch (error) {
    // For a token that names no key, Kafka takes the first that fits.
    if (error instanceof errors.JWKSMultipleMatchingKeys)
      for await (const key of error) return (await jwtVerify(token, key, options)).payload;
    throw error;
  }
}

/** Kafka refuses such JSON, where `JSON.parse` silently keeps the last value. `part` is valid JSON in base64. */
function repeatsField(part: string): boolean {
  const countFields = (json: string): number => json.replace(/"(?:[^"\\]|\\.)*"/g, '').split(':').length;
  const text = Buffer.from(part, 'base64url').toString().trim();
  return countFields(text) !== countFields(JSON.stringify(JSON.parse(text)));
}

function ownerOf(claims: JWTPayload, { subjectClaim, scopeClaim }: TokenRules): TokenOwner | string {
  const { [subjectClaim]: subject, [scopeClaim]: scope, exp = 0, iat = 0 } = claims;
  const scopes: unknown[] = typeof scope === 'string' || Array.isArray(scope) ? [scope].flat() : [];
  const [user = '', ...names] = [subject, ...scopes].map((each) => (typeof each === 'string' ? each.trim() : ''));
  if (user === '') return `its claim "${subjectClaim}" does not name a user`;
  if (names.includes('') || new Set(names).size < names.length) return 'one of its scopes is empty or repeated';
  return iat < 0 ? 'its claim "iat" is negative' : { user, expiresAt: Math.floor(exp) * 1_000 };
}
