/** CRC-32C (Castagnoli), the checksum of Kafka's record batches. Node's zlib has only another polynomial. */
// @ts-expect-error The package has types only for its other polynomial.
import castagnoli from 'crc-32/crc32c.js';

const { buf } = castagnoli as { readonly buf: (bytes: Uint8Array) => number };

export function crc32c(bytes: Uint8Array, from = 0, to = bytes.length): number {
  return buf(bytes.subarray(from, to)) >>> 0;
}
