/**
 * The users that may connect, and what each SASL mechanism needs to check their passwords. They come from the cluster's
 * options and from the Admin API, which takes precedence.
 */
import { must } from '../../../base/errors/assert.ts';
import { isSameSecret, scramKeys, type ScramKeys, type ScramMechanism } from '../../protocol/scram-proof.ts';
import type { TokenRules } from './signed-token.ts';
import type { KeySources } from './signing-keys.ts';
import type { TokenOwner } from './unsigned-token.ts';

export const PASSWORD_MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
/** These need no users, and may let any client in. So they are never a default. */
const TOKEN_MECHANISMS = ['OAUTHBEARER', 'AWS_MSK_IAM'] as const;
export const SASL_MECHANISMS = [...PASSWORD_MECHANISMS, ...TOKEN_MECHANISMS] as const;
export type SaslMechanism = (typeof SASL_MECHANISMS)[number];

export function hasTokens(mechanisms: readonly SaslMechanism[]): boolean {
  return TOKEN_MECHANISMS.some((each) => mechanisms.includes(each));
}

export interface SaslConfig {
  readonly mechanisms: readonly SaslMechanism[];
  readonly passwords: ReadonlyMap<string, string>;
  /** `connections.max.reauth.ms`, where it is positive. */
  readonly lifetimesMs?: Readonly<Partial<Record<SaslMechanism, number>>>;
  /** Absent or null: tokens have no signature. */
  readonly tokenRules?: TokenRules | null;
}

/** The users that an unverified login must not become, whichever listener verifies them. */
export interface VerifiedUsers {
  readonly withPassword: ReadonlySet<string>;
  readonly superUsers: ReadonlySet<string>;
  /** Signed tokens or client certificates may name any further user. */
  readonly isOpenEnded: boolean;
}

interface ListenerSecurity {
  readonly tls: { readonly requestCert: boolean } | null;
  readonly sasl: SaslConfig | null;
}

/** `superUsers` are principals such as `User:admin`. */
export function verifiedUsersOf(listeners: readonly ListenerSecurity[], superUsers: readonly string[]): VerifiedUsers {
  return {
    withPassword: new Set(listeners.flatMap(({ sasl }) => [...(sasl?.passwords.keys() ?? [])])),
    superUsers: new Set(superUsers.map((principal) => principal.replace(/^User:/, ''))),
    isOpenEnded: listeners.some(({ tls, sasl }) => (sasl === null ? tls?.requestCert : Boolean(sasl.tokenRules))),
  };
}

export interface SaslSources {
  readonly verifiedUsers?: VerifiedUsers;
  /** How much `cluster.age()` has aged a login that happened at this time. */
  readonly agedSince?: (unixMs: number) => number;
  /** Returns bytes that nobody can predict, for salts and nonces. */
  readonly randomBytes: () => Buffer;
  readonly unixMs: () => number;
  /** Finds the SCRAM keys that were set through the Admin API, or returns null. */
  readonly findKeys: (user: string, mechanism: ScramMechanism) => ScramKeys | null;
  readonly readKeys?: KeySources['readKeys'];
  readonly sleep?: KeySources['sleep'];
}

export class SaslUsers {
  readonly mechanisms: readonly SaslMechanism[];
  readonly lifetimesMs: NonNullable<SaslConfig['lifetimesMs']>;
  readonly randomBytes: SaslSources['randomBytes'];
  readonly unixMs: SaslSources['unixMs'];
  readonly agedSince: NonNullable<SaslSources['agedSince']>;
  /** Null: tokens have no signature. */
  readonly checkSigned: ((token: string) => Promise<TokenOwner | string>) | null = null;
  readonly verifiedUsers: VerifiedUsers;
  readonly #findKeys: SaslSources['findKeys'];
  readonly #passwords: ReadonlyMap<string, string>;
  /** Computed when a user first connects with a mechanism. */
  readonly #keys = new Map<string, ScramKeys>();

  constructor(
    { mechanisms, passwords, lifetimesMs = {}, tokenRules = null }: SaslConfig,
    { randomBytes, unixMs, findKeys, readKeys, sleep, agedSince = () => 0, verifiedUsers }: SaslSources,
  ) {
    this.verifiedUsers = verifiedUsers ?? verifiedUsersOf([], []);
    this.agedSince = agedSince;
    this.mechanisms = mechanisms;
    this.lifetimesMs = lifetimesMs;
    this.randomBytes = randomBytes;
    this.unixMs = unixMs;
    this.#findKeys = findKeys;
    this.#passwords = passwords;
    if (tokenRules === null) return;
    const sources = { readKeys: must(readKeys, 'a source of keys'), sleep: must(sleep, 'a timer for keys'), unixMs };
    const check = import('./signed-token.ts').then(({ createTokenCheck }) => createTokenCheck(tokenRules, sources));
    this.checkSigned = async (token) => (await check)(token);
  }

  /**
   * Returns the user's password. Undefined: the user does not exist. Null: the user was created through the Admin API,
   * so only a digest is known.
   */
  secretOf(user: string): string | null | undefined {
    const hasKeys = (['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).some((each) => this.#findKeys(user, each) !== null);
    return this.#passwords.get(user) ?? (hasKeys ? null : undefined);
  }

  /** Whether this listener is configured with users. */
  get hasUsers(): boolean {
    return this.#passwords.size > 0;
  }

  /** Also on another listener, or through the Admin API. */
  hasPassword(user: string): boolean {
    return this.verifiedUsers.withPassword.has(user) || this.secretOf(user) !== undefined;
  }

  /** Returns null if the user has no PLAIN password. The Admin API cannot set one. */
  isPassword(user: string, given: string): boolean | null {
    const password = this.#passwords.get(user);
    return password === undefined ? null : isSameSecret(password, given);
  }

  /** Null: there is no such user. */
  scramKeys(user: string, mechanism: ScramMechanism): ScramKeys | null {
    const changed = this.#findKeys(user, mechanism);
    if (changed !== null) return changed;
    const password = this.#passwords.get(user);
    if (password === undefined) return null;
    const id = `${mechanism} ${user}`;
    return this.#keys.getOrInsertComputed(id, () => scramKeys(password, mechanism, this.randomBytes()));
  }
}
