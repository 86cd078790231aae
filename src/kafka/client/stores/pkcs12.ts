/**
 * Reads PKCS12 (RFC 7292). Node's own reader takes no store without a key, no RC2, and only one password, and it
 * trusts every authority in a keystore.
 */
import { createHmac, createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { at, bytesOf, encode, forge, membersOf, oidOf, parse, type Asn1 } from './asn1.ts';
import { UnreadableStore, wrongPassword, type Store } from './store.ts';

const ENCRYPTED_DATA = '1.2.840.113549.1.7.6';
const PBES2 = '1.2.840.113549.1.5.13';
const [PLAIN_KEY, LOCKED_KEY, CERTIFICATE] = [1, 2, 3].map((kind) => `1.2.840.113549.1.12.10.1.${kind}`);
/** The attribute that a key shares with its certificate, and that with which Java marks an entry as trusted. */
const KEY_ID = '1.2.840.113549.1.9.21';
const TRUSTED = '2.16.840.1.113894.746875.1.1';
/** Java's limit on key derivation iterations. */
const MAX_ROUNDS = 5_000_000;
const FOR_CHECKSUM = 3;

interface Bag {
  readonly kind: string;
  readonly content: Asn1;
  readonly attributes: ReadonlyMap<string, string>;
}

export function readPkcs12(file: Buffer, password: string | undefined): Store {
  const whole = parse(file);
  const content = bytesOf(at(whole, 1, 1, 0));
  const checksum = membersOf(whole)[2];
  // As in Java, a store can be read without its password as far as it is not encrypted.
  if (checksum !== undefined && password !== undefined) verify(content, checksum, password);
  const bags = membersOf(parse(content)).flatMap((part) => bagsIn(part, password));
  const certificates = bags
    .filter(({ kind }) => kind === CERTIFICATE)
    .map((bag) => ({ ...bag, certificate: new X509Certificate(bytesOf(at(bag.content, 1, 0))) }));
  const all = certificates.map(({ certificate }) => certificate);
  const keys = bags
    .filter(({ kind }) => kind === PLAIN_KEY || kind === LOCKED_KEY)
    .map(({ content: key, attributes }) => {
      const own = certificates.find((each) => each.attributes.get(KEY_ID) === attributes.get(KEY_ID));
      return { chain: chainFrom(own?.certificate ?? all[0], all), open: (given: string) => unlock(key, given) };
    });
  // OpenSSL marks no certificate as trusted.
  const trusted = certificates.filter(({ attributes }) => keys.length === 0 || attributes.has(TRUSTED));
  return { keys, trusted: trusted.map(({ certificate }) => certificate) };
}

/**
 * Verifies the store's checksum. If its algorithm is unknown, a wrong password shows only when something is decrypted.
 */
function verify(content: Buffer, checksum: Asn1, password: string): void {
  const { oids, md, pbe, util } = forge();
  const name = oids[oidOf(at(checksum, 0, 0, 0))] ?? '';
  const hash = md.algorithms[name]?.create();
  if (hash === undefined) return;
  const counted = membersOf(checksum)[2];
  const rounds = counted === undefined ? 1 : Number(`0x${bytesOf(counted).toString('hex')}`);
  if (rounds > MAX_ROUNDS) throw new UnreadableStore(`hashes its password more than ${MAX_ROUNDS} times`);
  const salt = util.createBuffer(bytesOf(at(checksum, 1)).toString('latin1'));
  const key = pbe.generatePkcs12Key(password, salt, FOR_CHECKSUM, rounds, hash.digestLength, hash).getBytes();
  const expected = createHmac(name, Buffer.from(key, 'latin1')).update(content).digest();
  if (!expected.equals(bytesOf(at(checksum, 0, 1)))) throw wrongPassword(password);
}

function bagsIn(part: Asn1, password: string | undefined): Bag[] {
  const isEncrypted = oidOf(at(part, 0)) === ENCRYPTED_DATA;
  const list = isEncrypted ? decrypt(at(part, 1, 0, 1), password) : parse(bytesOf(at(part, 1, 0)));
  return membersOf(list).map((bag) => ({
    kind: oidOf(at(bag, 0)),
    content: at(bag, 1, 0),
    attributes: new Map(
      membersOf(membersOf(bag)[2]).map((each) => [oidOf(at(each, 0)), bytesOf(at(each, 1)).toString('hex')]),
    ),
  }));
}

function decrypt(encrypted: Asn1, password: string | undefined): Asn1 {
  const { pbe, util } = forge();
  const oid = oidOf(at(encrypted, 1, 0));
  const given = oid === PBES2 ? Buffer.from(password ?? '').toString('latin1') : (password ?? '');
  let cipher;
  try {
    cipher = pbe.getCipher(oid, at(encrypted, 1, 1), given);
  } catch {
    throw new UnreadableStore('is encrypted with an unsupported cipher; use AES, Triple DES or 40-bit RC2');
  }
  cipher.update(util.createBuffer(bytesOf(at(encrypted, 2)).toString('latin1')));
  try {
    const list = cipher.finish() ? parse(Buffer.from(cipher.output.getBytes(), 'latin1')) : undefined;
    if (list !== undefined && membersOf(list).length > 0) return list;
  } catch {
    // A wrong password gives random bytes.
  }
  throw wrongPassword(password);
}

function unlock(key: Asn1, passphrase: string): KeyObject {
  return createPrivateKey({ key: encode(key), format: 'der', type: 'pkcs8', passphrase });
}

function chainFrom(own: X509Certificate | undefined, all: readonly X509Certificate[]): X509Certificate[] {
  if (own === undefined) return [];
  const others = all.filter(({ raw }) => !raw.equals(own.raw));
  return [
    own,
    ...chainFrom(
      others.find((issuer) => own.checkIssued(issuer)),
      others,
    ),
  ];
}
