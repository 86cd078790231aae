/** CRC-32 of what is written to files. It finds every torn sector and flipped bit, but does not stop a forger. */
import { crc32 } from 'node:zlib';
import type { StorageIdentity } from './storage.ts';

/** `seed`: the checksum of the preceding bytes, or the seed of the node's identity. */
export function checksum(bytes: Uint8Array, seed = 0): number {
  return crc32(bytes, seed);
}

/** The seed for all checksums in the files of one node, so that files of another node or incarnation never verify. */
export function identitySeed({ clusterId, member }: StorageIdentity): number {
  return crc32(JSON.stringify([clusterId, member.id, member.incarnation]));
}
