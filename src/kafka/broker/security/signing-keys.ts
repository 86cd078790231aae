/** The public keys of an identity provider, which a broker caches as Kafka's `RefreshingHttpsJwks` does. */
import { createLocalJWKSet, type JWK, type JWTVerifyGetKey } from 'jose';
import { messageOf } from '../../../base/errors/errors.ts';
import { isObject } from '../../../base/input/objects.ts';
import type { ClientTls } from '../../../base/platform/http-client.ts';
import { WrongCredentials } from './wrong-credentials.ts';

export interface KeyLocation {
  readonly keysUrl: string;
  readonly refreshMs: number;
  /** The truststore and the client certificate for a server with `https:`. */
  readonly keysTls?: ClientTls;
}

export interface KeySources {
  /** Resolves with the text of a file or a response. */
  readonly readKeys: (url: URL, tls: ClientTls) => Promise<string>;
  readonly unixMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

/** After a failure, or a token with an unknown key, the broker asks the server at most this often. */
const MIN_RELOAD_INTERVAL_MS = 1_000;
/** A login whose key is already known waits at most this long for a refresh. */
const REFRESH_WAIT_MS = 1_000;
/** Mock servers often publish the whole key pair. Kafka takes only these fields from it. */
const PUBLIC_FIELDS = ['kty', 'kid', 'alg', 'use', 'n', 'e', 'crv', 'x', 'y'];

export class SigningKeys {
  readonly #location: KeyLocation;
  readonly #sources: KeySources;
  readonly #url: URL;
  #keys: JWTVerifyGetKey | null = null;
  #loading: Promise<JWTVerifyGetKey> | null = null;
  #loadedAt = 0;
  #attemptedAt = 0;

  constructor(location: KeyLocation, sources: KeySources) {
    this.#location = location;
    this.#sources = sources;
    this.#url = new URL(location.keysUrl);
  }

  /** Rejects with `WrongCredentials` only if no keys were ever loaded. A failed refresh keeps the known ones. */
  async get(): Promise<JWTVerifyGetKey> {
    if (this.#keys === null) return this.#load();
    const isStale = this.#sources.unixMs() - this.#loadedAt >= this.#location.refreshMs && this.#mayReload;
    if (isStale || this.#url.protocol === 'file:')
      await Promise.race([this.#load().catch(() => undefined), this.#sources.sleep(REFRESH_WAIT_MS)]);
    return this.#keys;
  }

  /** Loads the keys again for a token with an unknown key. Null if it is too soon. Rejects with `WrongCredentials`. */
  async reload(): Promise<JWTVerifyGetKey | null> {
    return this.#loading ?? (this.#mayReload ? this.#load() : null);
  }

  get #mayReload(): boolean {
    return this.#sources.unixMs() - this.#attemptedAt >= MIN_RELOAD_INTERVAL_MS;
  }

  #load(): Promise<JWTVerifyGetKey> {
    return (this.#loading ??= this.#read().finally(() => (this.#loading = null)));
  }

  async #read(): Promise<JWTVerifyGetKey> {
    const { readKeys, unixMs } = this.#sources;
    const url = this.#url;
    this.#attemptedAt = unixMs();
    try {
      this.#keys = parseKeys(await readKeys(url, this.#location.keysTls ?? {}));
      this.#loadedAt = unixMs();
      return this.#keys;
    } catch (error) {
      // The rest of the URL may be a secret.
      const shown = url.protocol === 'file:' ? url.href : url.origin + url.pathname;
      const problem = `the broker cannot get its keys from ${shown} (sasl.oauthbearer.jwks.endpoint.url): ${messageOf(error)}`;
      throw new WrongCredentials(problem, problem);
    }
  }
}

function parseKeys(text: string): JWTVerifyGetKey {
  try {
    const { keys } = JSON.parse(text) as { keys: unknown[] };
    return createLocalJWKSet({ keys: keys.filter(isObject).filter(mayVerify).map(publicPartOf) });
  } catch (cause) {
    throw new Error('that is not a set of JSON Web Keys', { cause });
  }
}

function mayVerify({ key_ops: operations }: Readonly<Record<string, unknown>>): boolean {
  return !Array.isArray(operations) || operations.includes('verify');
}

function publicPartOf(key: Readonly<Record<string, unknown>>): JWK {
  return Object.fromEntries(Object.entries(key).filter(([name]) => PUBLIC_FIELDS.includes(name)));
}
