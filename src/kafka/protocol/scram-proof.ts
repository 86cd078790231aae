/** How a client proves with SCRAM (RFC 5802) that it knows a password. All results depend on the arguments alone. */
import { createHash, createHmac, pbkdf2Sync, timingSafeEqual } from 'node:crypto';

export const SCRAM_MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
export type ScramMechanism = (typeof SCRAM_MECHANISMS)[number];

/** What a server needs to check a password. The password cannot be computed from it. */
export interface ScramKeys {
  readonly hash: 'sha256' | 'sha512';
  readonly salt: Uint8Array;
  readonly iterations: number;
  readonly storedKey: Buffer;
  readonly serverKey: Buffer;
}

/** Kafka's bounds for the iteration count. */
export const MIN_ITERATIONS = 4_096;
export const MAX_ITERATIONS = 16_384;

export const HASHES = { 'SCRAM-SHA-256': 'sha256', 'SCRAM-SHA-512': 'sha512' } as const;
const HASH_BYTES = { sha256: 32, sha512: 64 } as const;

/** Derives the keys from a password, which takes milliseconds. */
export function scramKeys(password: string, mechanism: ScramMechanism, salt: Uint8Array): ScramKeys {
  // A test has nothing to gain from more iterations.
  const parameters = { salt, iterations: MIN_ITERATIONS };
  return keysOfSalted(saltPassword(password, mechanism, parameters), mechanism, parameters);
}

/** Takes longer with more iterations, which is their purpose. */
export function saltPassword(
  password: string,
  mechanism: ScramMechanism,
  { salt, iterations }: Pick<ScramKeys, 'salt' | 'iterations'>,
): Buffer {
  const hash = HASHES[mechanism];
  return pbkdf2Sync(password, salt, iterations, HASH_BYTES[hash], hash);
}

/** `salted`: the password after all iterations. Clients that change a password send only this. */
export function keysOfSalted(
  salted: Uint8Array,
  mechanism: ScramMechanism,
  { salt, iterations }: Pick<ScramKeys, 'salt' | 'iterations'>,
): ScramKeys {
  const hash = HASHES[mechanism];
  const storedKey = createHash(hash)
    .update(keyOf(salted, hash, 'Client Key'))
    .digest();
  return { hash, salt, iterations, storedKey, serverKey: keyOf(salted, hash, 'Server Key') };
}

function keyOf(salted: Uint8Array, hash: ScramKeys['hash'], name: 'Client Key' | 'Server Key'): Buffer {
  return createHmac(hash, salted).update(name).digest();
}

/** The client's side of `isProof`. `salted`: see `keysOfSalted`. */
export function makeProof(salted: Uint8Array, signed: string, { hash, storedKey }: ScramKeys): Buffer {
  return combine(createHmac(hash, storedKey).update(signed).digest(), keyOf(salted, hash, 'Client Key'));
}

/** `signed`: all messages of the exchange. A proof is the client's key, combined with its signature of them. */
export function isProof(proof: Uint8Array, signed: string, { hash, storedKey }: ScramKeys): boolean {
  const signature = createHmac(hash, storedKey).update(signed).digest();
  if (proof.length !== signature.length) return false;
  const clientKey = combine(signature, proof);
  return timingSafeEqual(createHash(hash).update(clientKey).digest(), storedKey);
}

function combine(one: Buffer, other: Uint8Array): Buffer {
  return Buffer.from(one.map((byte, index) => byte ^ (other[index] ?? 0)));
}

/** Proves to the client that the server knows its keys. */
export function serverSignature(signed: string, { hash, serverKey }: ScramKeys): string {
  return createHmac(hash, serverKey).update(signed).digest('base64');
}

/** Compares in constant time for strings of the given lengths. */
export function isSameSecret(one: string, other: string): boolean {
  const [first, second] = [one, other].map((text) => createHash('sha256').update(text).digest()) as [Buffer, Buffer];
  return timingSafeEqual(first, second);
}
