/** CRC-32C (Castagnoli), the checksum of Kafka's record batches. Node's zlib has only another polynomial. */
import castagnoli from 'crc-32/crc32c.js';

export function crc32c(bytes: Uint8Array, from = 0, to = bytes.length): number {
  return castagnoli.buf(bytes.subarray(from, to)) >>> 0;
}
