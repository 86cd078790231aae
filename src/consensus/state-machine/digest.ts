/** SHA-256, the only hash of states. It uses a node: builtin, but is still a pure function. */
import { createHash } from 'node:crypto';

/** Hexadecimal digest of the parts, one after the other. */
export function digestOf(parts: Iterable<string | Uint8Array>): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest('hex');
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
