/** Reads Java's own format for keystores: a list of entries, and a SHA-1 of the password and all bytes before it. */
import { createHash, createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { ByteReader } from '../../protocol/bytes.ts';
import { at, bytesOf, parse } from './asn1.ts';
import { wrongPassword, type Store, type StoredKey } from './store.ts';

const HASH_BYTES = 20;
const KEY_ENTRY = 1;
/** Java mixes these words into the checksum. */
const CHECKSUM_SALT = 'Mighty Aphrodite';

/** Without a password the checksum is not verified, as in Java. */
export function readJks(file: Buffer, password: string | undefined): Store {
  const from = new ByteReader(file);
  from.int32();
  const namesTypes = from.int32() === 2;
  const skipText = (): unknown => from.bytes(from.int16());
  const readCertificate = (): X509Certificate => {
    if (namesTypes) skipText();
    return new X509Certificate(from.bytes(from.int32()));
  };
  const keys: StoredKey[] = [];
  const trusted: X509Certificate[] = [];
  for (let entries = from.int32(); entries > 0; entries -= 1) {
    const isKey = from.int32() === KEY_ENTRY;
    skipText(); // the alias
    from.bytes(8); // the time
    if (isKey) {
      const locked: Buffer = Buffer.from(from.bytes(from.int32()));
      const chain: X509Certificate[] = [];
      for (let left = from.int32(); left > 0; left -= 1) chain.push(readCertificate());
      keys.push({ chain, open: (given) => unlock(bytesOf(at(parse(locked), 1)), given) });
    } else trusted.push(readCertificate());
  }
  const content = file.subarray(0, file.length - from.left);
  const checksum = from.bytes(HASH_BYTES);
  if (password !== undefined && !hash(password, Buffer.from(CHECKSUM_SALT), content).equals(checksum))
    throw wrongPassword(password);
  return { keys, trusted };
}

/**
 * Decrypts a key. It lies between a salt and a checksum, and is XORed with a chain of hashes that begins at the salt.
 */
function unlock(locked: Buffer, password: string): KeyObject {
  let pad = locked.subarray(0, HASH_BYTES);
  const key = locked.subarray(HASH_BYTES, -HASH_BYTES).map((byte, index) => {
    if (index % HASH_BYTES === 0) pad = hash(password, pad);
    return byte ^ pad.readUInt8(index % HASH_BYTES);
  });
  if (!hash(password, key).equals(locked.subarray(-HASH_BYTES))) throw wrongPassword(password);
  return createPrivateKey({ key: Buffer.from(key), format: 'der', type: 'pkcs8' });
}

function hash(password: string, ...parts: readonly Uint8Array[]): Buffer {
  return createHash('sha1').update(Buffer.from(password, 'utf16le').swap16()).update(Buffer.concat(parts)).digest();
}
