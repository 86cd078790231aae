/**
 * The users that may connect, and what each SASL mechanism needs to check their passwords. They come from the options
 * of the cluster and from Kafka's tools. What a tool has set counts first.
 */
import { isSameSecret, scramKeys, type ScramKeys, type ScramMechanism } from '../../kafka/protocol/scram-proof.js';

export const PASSWORD_MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
/** With OAUTHBEARER, any client can claim to be any user. So it is never a default. */
export const SASL_MECHANISMS = [...PASSWORD_MECHANISMS, 'OAUTHBEARER'] as const;
export type SaslMechanism = (typeof SASL_MECHANISMS)[number];

export interface SaslConfig {
  readonly mechanisms: readonly SaslMechanism[];
  readonly passwords: ReadonlyMap<string, string>;
  /** `connections.max.reauth.ms`, where it is positive. */
  readonly lifetimesMs?: Readonly<Partial<Record<SaslMechanism, number>>>;
}

export interface SaslSources {
  /** By how much `cluster.age()` has made a login of this time older. */
  readonly agedSince?: (unixMs: number) => number;
  /** Returns bytes that nobody can predict, for salts and nonces. */
  readonly randomBytes: () => Buffer;
  readonly unixMs: () => number;
  /** The keys that a tool has set. Null: there are none. */
  readonly findKeys: (user: string, mechanism: ScramMechanism) => ScramKeys | null;
}

export class SaslUsers {
  readonly mechanisms: readonly SaslMechanism[];
  readonly lifetimesMs: NonNullable<SaslConfig['lifetimesMs']>;
  readonly randomBytes: SaslSources['randomBytes'];
  readonly unixMs: SaslSources['unixMs'];
  readonly agedSince: NonNullable<SaslSources['agedSince']>;
  readonly #findKeys: SaslSources['findKeys'];
  readonly #passwords: ReadonlyMap<string, string>;
  /** Computed when a user first connects with a mechanism. */
  readonly #keys = new Map<string, ScramKeys>();

  constructor(
    { mechanisms, passwords, lifetimesMs = {} }: SaslConfig,
    { randomBytes, unixMs, findKeys, agedSince = () => 0 }: SaslSources,
  ) {
    this.agedSince = agedSince;
    this.mechanisms = mechanisms;
    this.lifetimesMs = lifetimesMs;
    this.randomBytes = randomBytes;
    this.unixMs = unixMs;
    this.#findKeys = findKeys;
    this.#passwords = passwords;
  }

  /** Null: there is no such user with PLAIN. Tools set no passwords for it. */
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
    const keys = this.#keys.get(id) ?? scramKeys(password, mechanism, this.randomBytes());
    this.#keys.set(id, keys);
    return keys;
  }
}
