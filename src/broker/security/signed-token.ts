/** Checks the signed JSON Web Tokens of OAUTHBEARER as Kafka's `BrokerJwtValidator` does. Loaded on first use. */
import { createRemoteJWKSet, customFetch, errors, jwtVerify, type JWTPayload, type JWTVerifyOptions } from 'jose';
import { messageOf } from '../../errors/errors.js';
import type { TokenOwner } from './unsigned-token.js';
import { WrongCredentials } from './wrong-credentials.js';

/** What a signed token must have. */
export interface TokenRules {
  readonly keysUrl: string;
  readonly refreshMs: number;
  /** The token must name one of these audiences. If empty, the audience is not checked. */
  readonly audiences: readonly string[];
  readonly issuer: string | null;
  readonly subjectClaim: string;
  readonly scopeClaim: string;
  readonly skewSeconds: number;
}

export interface KeySources {
  /** Resolves with the text of a file or a response. */
  readonly readKeys: (url: URL, signal: AbortSignal) => Promise<string>;
  readonly unixMs: () => number;
}

/** A token with an unknown key makes the broker ask for the keys again, but not more often than this. */
const KEYS_PAUSE_MS = 1_000;

/**
 * Returns a check that resolves with the reason if a token is invalid. If the keys cannot be loaded, it rejects with
 * `WrongCredentials`.
 */
export function createTokenCheck(
  rules: TokenRules,
  { readKeys, unixMs }: KeySources,
): (token: string) => Promise<TokenOwner | string> {
  const url = new URL(rules.keysUrl);
  // The rest of the address may be a secret.
  const place = url.protocol === 'file:' ? url.href : url.origin + url.pathname;
  const withoutKeys = (reason: string): WrongCredentials => {
    const problem = `the broker cannot get its keys from ${place} (sasl.oauthbearer.jwks.endpoint.url): ${reason}`;
    return new WrongCredentials(problem, problem);
  };
  const keys = createRemoteJWKSet(url, {
    cacheMaxAge: url.protocol === 'file:' ? 0 : rules.refreshMs,
    cooldownDuration: KEYS_PAUSE_MS,
    [customFetch]: (_, { signal }) =>
      readKeys(url, signal).then(
        (text) => new Response(text),
        (error: unknown) => Promise.reject(withoutKeys(messageOf(error))),
      ),
  });
  const verify = async (token: string, options: JWTVerifyOptions): Promise<JWTPayload> => {
    try {
      return (await jwtVerify(token, keys, options)).payload;
    } catch (error) {
      // For a token that names no key, Kafka takes the first that fits.
      if (error instanceof errors.JWKSMultipleMatchingKeys)
        for await (const key of error) return (await jwtVerify(token, key, options)).payload;
      throw error;
    }
  };
  return (token) =>
    verify(token, {
      requiredClaims: ['exp', 'iat'],
      clockTolerance: rules.skewSeconds,
      // oxlint-disable-next-line no-restricted-globals -- it reads no clock
      currentDate: new Date(unixMs()),
      ...(rules.audiences.length > 0 && { audience: [...rules.audiences] }),
      ...(rules.issuer !== null && { issuer: rules.issuer }),
    }).then(
      (claims) => ownerOf(claims, rules),
      (error: unknown) => {
        if (error instanceof WrongCredentials) throw error;
        const isOfKeys = error instanceof errors.JWKSInvalid || (error as errors.JOSEError).code === 'ERR_JOSE_GENERIC';
        if (isOfKeys) throw withoutKeys('that is not a set of JSON Web Keys');
        // The messages of the other errors may quote the token.
        const isOfClaim = error instanceof errors.JWTClaimValidationFailed || error instanceof errors.JWTExpired;
        return isOfClaim ? `its claim "${error.claim}" is missing or does not fit` : 'no known key has signed it';
      },
    );
}

function ownerOf(claims: JWTPayload, { subjectClaim, scopeClaim }: TokenRules): TokenOwner | string {
  const { [subjectClaim]: subject, [scopeClaim]: scope, exp = 0, iat = 0 } = claims;
  const scopes: unknown[] = typeof scope === 'string' || Array.isArray(scope) ? [scope].flat() : [];
  const [user = '', ...names] = [subject, ...scopes].map((each) => (typeof each === 'string' ? each.trim() : ''));
  if (user === '') return `its claim "${subjectClaim}" does not name a user`;
  if (names.includes('') || new Set(names).size < names.length) return 'one of its scopes is empty or repeated';
  return iat < 0 ? 'its claim "iat" is negative' : { user, expiresAt: Math.floor(exp) * 1_000 };
}
