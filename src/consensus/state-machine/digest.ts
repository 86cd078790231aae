/** SHA-256, the only hash of states. It uses a node: builtin, but is still a pure function. */
import { createHash, hash as hashOnce } from 'node:crypto';

/** Hexadecimal digest of the parts, one after the other. */
export function digestOf(parts: Iterable<string | Uint8Array>): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest('hex');
}

/** The 32 bytes of a text's digest as Latin-1 characters, which cost less than a Buffer. */
export function binaryDigestOf(text: string): string {
  return hashOnce('sha256', text, 'binary');
}

/** Yields an empty slice for each part that it has hashed, and then the digest. */
export function* digestInSlices(parts: Iterable<Uint8Array>): Generator<Uint8Array, void, void> {
  const hash = createHash('sha256');
  for (const part of parts) {
    hash.update(part);
    yield new Uint8Array();
  }
  yield hash.digest();
}
