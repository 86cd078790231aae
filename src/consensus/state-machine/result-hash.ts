/**
 * A 32-bit hash of a result of `apply`, by which replicas are compared. It runs for every entry on every node, so it
 * serializes nothing. The order of an object's keys does not count. Data folders and etcd store
 * these hashes, so the function must never change.
 */
import { crc32 } from 'node:zlib';

/** From this length on, a native call is faster than a loop. */
const NATIVE_LENGTH = 128;
const FNV_PRIME = 0x01000193;
/** Keeps values of different types apart, such as `[]` and `{}`. */
export const Seed = { string: 1, number: 2, bytes: 3, array: 4, object: 5, boolean: 6, other: 7 } as const;

const numberBits = new DataView(new ArrayBuffer(Float64Array.BYTES_PER_ELEMENT));

/** `value` must be plain data. */
export function hashResult(value: unknown): number {
  if (typeof value === 'string') return hashString(value, Seed.string);
  if (typeof value === 'boolean') return mix(Seed.boolean, value ? 1 : 0);
  // NaN has many bit patterns, so it is hashed by its name.
  if (typeof value === 'number' && !Number.isNaN(value)) return hashNumber(value);
  if (typeof value !== 'object' || value === null) return hashString(String(value), Seed.other);
  if (value instanceof Uint8Array) return hashBytes(value);
  return Array.isArray(value) ? hashArray(value) : hashObject(value as Record<string, unknown>);
}

function hashString(text: string, seed: number): number {
  if (text.length >= NATIVE_LENGTH) return mix(seed, crc32(text));
  let hash = mix(seed, text.length);
  for (let position = 0; position < text.length; position += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(position), FNV_PRIME);
  }
  return mix(seed, hash);
}

function hashBytes(bytes: Uint8Array): number {
  if (bytes.length >= NATIVE_LENGTH) return mix(Seed.bytes, crc32(bytes));
  let hash = mix(Seed.bytes, bytes.length);
  for (const byte of bytes) hash = mix(hash, byte);
  return hash;
}

/** -0 counts as 0, since a snapshot in JSON turns it into 0. */
function hashNumber(value: number): number {
  numberBits.setFloat64(0, value === 0 ? 0 : value);
  return mix(mix(Seed.number, numberBits.getInt32(0)), numberBits.getInt32(4));
}

function hashArray(items: readonly unknown[]): number {
  let hash = mix(Seed.array, items.length);
  for (const item of items) hash = mix(hash, hashResult(item));
  return hash;
}

/** An undefined field counts as absent, since a snapshot in JSON drops it. */
function hashObject(fields: Record<string, unknown>): number {
  let sum = 0;
  for (const name in fields) {
    const value = fields[name];
    if (value !== undefined) sum = (sum + hashString(name, hashResult(value))) | 0;
  }
  return mix(Seed.object, sum);
}

/** Both factors are odd, so a change of either argument alone always changes the result. */
export function mix(hash: number, word: number): number {
  const product = Math.imul(Math.imul(hash, FNV_PRIME) ^ word, 0x9e3779b1);
  return product ^ (product >>> 15);
}
