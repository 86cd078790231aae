/** The checksum of LZ4 frames: XXH32 with the seed 0. */
const PRIME_1 = 0x9e3779b1;
const PRIME_2 = 0x85ebca77;
const PRIME_3 = 0xc2b2ae3d;
const PRIME_4 = 0x27d4eb2f;
const PRIME_5 = 0x165667b1;
const STRIPE_BYTES = 16;

export function xxhash32(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const round = (lane: number, at: number): number => mix(lane + Math.imul(view.getInt32(at, true), PRIME_2), 13);
  let a = PRIME_1 + PRIME_2;
  let b = PRIME_2;
  let c = 0;
  let d = -PRIME_1;
  let at = 0;
  for (; at + STRIPE_BYTES <= bytes.length; at += STRIPE_BYTES) {
    a = round(a, at);
    b = round(b, at + 4);
    c = round(c, at + 8);
    d = round(d, at + 12);
  }
  let hash = bytes.length + (at === 0 ? PRIME_5 : rotate(a, 1) + rotate(b, 7) + rotate(c, 12) + rotate(d, 18));
  for (; at + 4 <= bytes.length; at += 4) hash = mix(hash + Math.imul(view.getInt32(at, true), PRIME_3), 17, PRIME_4);
  for (; at < bytes.length; at += 1) hash = mix(hash + Math.imul(view.getUint8(at), PRIME_5), 11);
  hash = Math.imul(hash ^ (hash >>> 15), PRIME_2);
  hash = Math.imul(hash ^ (hash >>> 13), PRIME_3);
  return (hash ^ (hash >>> 16)) >>> 0;
}

function mix(value: number, bits: number, prime = PRIME_1): number {
  return Math.imul(rotate(value, bits), prime);
}

function rotate(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}
