/** What the formats of keystores and truststores have in common. */
import type { KeyObject, X509Certificate } from 'node:crypto';

/** The message continues a sentence whose subject is the store, and has no secret. */
export class UnreadableStore extends Error {}

export interface StoredKey {
  /** The certificate chain, beginning with the key's own certificate. */
  readonly chain: readonly X509Certificate[];
  /** Throws if the password is wrong. */
  readonly open: (password: string) => KeyObject;
}

export interface Store {
  readonly keys: readonly StoredKey[];
  /** The certificates that are entries of their own. */
  readonly trusted: readonly X509Certificate[];
}

/**
 * The error for a failed checksum. It depends on the password, so a wrong password looks the same as a damaged store.
 */
export function wrongPassword(password: string | undefined): UnreadableStore {
  return new UnreadableStore(password === undefined ? 'needs a password' : 'has a different password, or is damaged');
}
