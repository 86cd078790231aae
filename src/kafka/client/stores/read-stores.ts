/**
 * Turns keystores and truststores into the PEM that Node's TLS takes. The content decides the format, since files that
 * are called JKS are often PKCS12, and Java reads them all the same. Both functions throw `UnreadableStore`.
 */
import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { strictPem } from '../pem-text.ts';
import { readJks } from './jks.ts';
import { readPkcs12 } from './pkcs12.ts';
import { UnreadableStore, type Store, type StoredKey } from './store.ts';

export interface Passwords {
  readonly ofStore: string | undefined;
  /** The key's password. Default: the store's password. */
  readonly ofKey: string | undefined;
}

/** An ASN.1 sequence whose first element is version 3. */
const PKCS12_START = /^30(8[0-4](..){0,4}|[0-7].)020103/;
const CERTIFICATE = /-{5}BEGIN ((?:TRUSTED |X509 )?CERTIFICATE)-{5}[^]*?-{5}END \1-{5}/g;

/** Returns the first key that has a certificate. */
export function readKeystore(file: Buffer, { ofStore, ofKey }: Passwords): { cert: string; key: string } {
  const format = formatOf(file);
  // A PKCS12 file mostly has one password, so either setting may have it.
  const { keys } = readStore(file, format === 'PKCS12' ? (ofStore ?? ofKey) : ofStore);
  if (keys.length === 0) throw new UnreadableStore('has no private key');
  const stored = keys.find(({ chain }) => chain.length > 0);
  if (stored === undefined) throw new UnreadableStore('has no certificate for its key');
  const key = tryOpen(stored, ofKey ?? ofStore) ?? (format === 'PKCS12' ? tryOpen(stored, ofStore) : undefined);
  if (key === undefined) {
    const cause = ofKey === undefined ? 'needs ssl.key.password' : 'ssl.key.password does not open';
    throw new UnreadableStore(`has a key that ${cause}`);
  }
  if (stored.chain[0]?.checkPrivateKey(key) !== true)
    throw new UnreadableStore('has a key that does not belong to its first certificate');
  return { cert: stored.chain.join(''), key: key.export({ type: 'pkcs8', format: 'pem' }) };
}

/** As in Java, the certificate of a key is trusted too, but not the rest of its chain. */
export function readTruststore(file: Buffer, password: string | undefined): string {
  const { keys, trusted } = readStore(file, password);
  const all = [...trusted, ...keys.flatMap(({ chain }) => chain.slice(0, 1))];
  if (all.length === 0) throw new UnreadableStore('has no certificate');
  return all.join('');
}

function tryOpen({ open }: StoredKey, password = ''): KeyObject | undefined {
  try {
    return open(password);
  } catch {
    return undefined;
  }
}

function formatOf(file: Buffer): 'JKS' | 'PKCS12' | 'PEM' {
  const start = file.toString('hex', 0, 9);
  if (start.startsWith('feedfeed')) return 'JKS';
  if (PKCS12_START.test(start)) return 'PKCS12';
  if (file.includes('-----BEGIN ')) return 'PEM';
  if (file.length === 0) throw new UnreadableStore('is empty');
  const kind = start.startsWith('cececece') ? 'is JCEKS, and ' : '';
  throw new UnreadableStore(`${kind}is not in one of the formats JKS, PKCS12 and PEM; if it is PEM, save it as UTF-8`);
}

function readStore(file: Buffer, password: string | undefined): Store {
  const format = formatOf(file);
  try {
    return { JKS: readJks, PKCS12: readPkcs12, PEM: readPem }[format](file, password);
  } catch (error) {
    if (error instanceof UnreadableStore) throw error;
    throw new UnreadableStore(`is damaged: it begins as ${format}, but is truncated or corrupt`, {
      cause: error,
    });
  }
}

function readPem(file: Buffer): Store {
  const pem = strictPem(file.toString('latin1'));
  if (pem === null) throw new Error('a PEM block has no END line');
  const chain = Array.from(pem.matchAll(CERTIFICATE), ([block]) => new X509Certificate(block));
  const isLocked = pem.includes('ENCRYPTED');
  const plain = pem.includes('PRIVATE KEY-----') && !isLocked ? createPrivateKey(pem) : undefined;
  const open = (passphrase: string): KeyObject => plain ?? createPrivateKey({ key: pem, passphrase });
  return { keys: isLocked || plain !== undefined ? [{ chain, open }] : [], trusted: chain };
}
