/** Chooses the partition of a message as Kafka's producers do, so that equal keys meet in one partition. */
import { crc32 } from 'node:zlib';

/** The clients whose default is followed. The two choose different partitions for the same key. */
export type Partitioner = 'java' | 'librdkafka';

const SEED = 0x9747b28c;
const FACTOR = 0x5bd1e995;
const ROTATION = 24;

/** Null: any partition will do. */
export function partitionOfKey(key: Uint8Array | null, partitions: number, partitioner: Partitioner): number | null {
  if (key === null) return null;
  if (partitioner === 'java') return (murmur2(key) & 0x7fff_ffff) % partitions;
  return key.length === 0 ? null : crc32(key) % partitions;
}

/** The hash of 32 bits that Kafka uses for keys. */
function murmur2(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let hash = SEED ^ bytes.length;
  const whole = bytes.length - (bytes.length % 4);
  for (let at = 0; at < whole; at += 4) {
    let part = Math.imul(view.getInt32(at, true), FACTOR);
    part = Math.imul(part ^ (part >>> ROTATION), FACTOR);
    hash = Math.imul(hash, FACTOR) ^ part;
  }
  if (whole < bytes.length) {
    for (let at = bytes.length - 1; at >= whole; at -= 1) hash ^= view.getUint8(at) << (8 * (at - whole));
    hash = Math.imul(hash, FACTOR);
  }
  hash = Math.imul(hash ^ (hash >>> 13), FACTOR);
  return hash ^ (hash >>> 15);
}
