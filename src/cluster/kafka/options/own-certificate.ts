/**
 * Generates a certificate for the brokers of one cluster, signed by a throwaway CA. Node can sign, but cannot write
 * certificates, so this file writes the few X.509 fields (RFC 5280) that clients check.
 */
import { createHash, generateKeyPairSync, randomBytes, sign, type KeyObject } from 'node:crypto';
import { isIP, isIPv6 } from 'node:net';

export interface MadeCertificate {
  readonly cert: string;
  readonly key: string;
  /** The certificate that clients must trust. */
  readonly ca: string;
}

/** The longest validity that the format can express, since the CA is discarded when the cluster ends. */
const VALID_FROM = '000101000000Z';
const VALID_UNTIL = '491231235959Z';

/** The certificate is valid for these hosts and for this machine. */
export function makeCertificate(hosts: readonly string[]): MadeCertificate {
  const authority = makeKeys();
  const own = makeKeys();
  const caName = `Conclave ${randomBytes(4).toString('hex')}`;
  const issuer = { name: caName, key: authority.privateKey, id: keyId(authority.publicKey) };
  const ca = certificate(issuer, caName, authority.publicKey, [
    extension('basicConstraints', sequence(BOOLEAN_TRUE), true),
    extension('keyUsage', Buffer.from([0x03, 2, 2, 0x04]), true), // it signs certificates
  ]);
  const names = [...new Set(['localhost', '127.0.0.1', '::1', ...hosts])];
  const cert = certificate(issuer, 'Conclave broker', own.publicKey, [
    extension('subjectAltName', sequence(...names.map(alternativeName))),
    extension('extendedKeyUsage', sequence(objectId('serverAuth'))),
    extension('authorityKeyIdentifier', sequence(tagged(0x80, issuer.id))),
  ]);
  return { ca, cert, key: own.privateKey.export({ type: 'pkcs8', format: 'pem' }) };
}

interface Issuer {
  readonly name: string;
  readonly key: KeyObject;
  readonly id: Buffer;
}

function makeKeys(): { publicKey: KeyObject; privateKey: KeyObject } {
  return generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
}

function keyId(key: KeyObject): Buffer {
  return createHash('sha1')
    .update(key.export({ type: 'spki', format: 'der' }))
    .digest();
}

function certificate(issuer: Issuer, subject: string, key: KeyObject, extensions: readonly Buffer[]): string {
  const algorithm = sequence(objectId('ecdsaWithSha256'));
  const all = [...extensions, extension('subjectKeyIdentifier', tagged(0x04, keyId(key)))];
  const content = sequence(
    tagged(0xa0, integer(Buffer.from([2]))), // version 3
    integer(Buffer.concat([Buffer.from([1]), randomBytes(15)])),
    algorithm,
    nameOf(issuer.name),
    sequence(time(VALID_FROM), time(VALID_UNTIL)),
    nameOf(subject),
    key.export({ type: 'spki', format: 'der' }),
    tagged(0xa3, sequence(...all)),
  );
  const signed = sequence(content, algorithm, bitString(sign('sha256', content, issuer.key)));
  const lines = signed.toString('base64').replace(/.{64}(?=.)/g, '$&\n');
  return `-----BEGIN CERTIFICATE-----\n${lines}\n-----END CERTIFICATE-----\n`;
}

// ------------------------------------------------------------ DER: a tag, the length, and the content

const OBJECT_IDS = {
  ecdsaWithSha256: '2a8648ce3d040302',
  commonName: '550403',
  subjectKeyIdentifier: '551d0e',
  keyUsage: '551d0f',
  subjectAltName: '551d11',
  basicConstraints: '551d13',
  authorityKeyIdentifier: '551d23',
  extendedKeyUsage: '551d25',
  serverAuth: '2b06010505070301',
} as const;
const BOOLEAN_TRUE = Buffer.from([0x01, 1, 0xff]);

function tagged(tag: number, ...content: readonly Buffer[]): Buffer {
  const whole = Buffer.concat(content);
  const { length } = whole;
  let size = [length];
  if (length >= 0x100) size = [0x82, length >> 8, length & 0xff];
  else if (length >= 0x80) size = [0x81, length];
  return Buffer.concat([Buffer.from([tag, ...size]), whole]);
}

function sequence(...members: readonly Buffer[]): Buffer {
  return tagged(0x30, ...members);
}

function integer(bytes: Buffer): Buffer {
  return tagged(0x02, bytes);
}

function bitString(bytes: Buffer): Buffer {
  return tagged(0x03, Buffer.from([0]), bytes);
}

function objectId(name: keyof typeof OBJECT_IDS): Buffer {
  return tagged(0x06, Buffer.from(OBJECT_IDS[name], 'hex'));
}

function time(text: string): Buffer {
  return tagged(0x17, Buffer.from(text));
}

function nameOf(commonName: string): Buffer {
  return sequence(tagged(0x31, sequence(objectId('commonName'), tagged(0x0c, Buffer.from(commonName)))));
}

function extension(name: keyof typeof OBJECT_IDS, value: Buffer, isCritical = false): Buffer {
  return sequence(objectId(name), ...(isCritical ? [BOOLEAN_TRUE] : []), tagged(0x04, value));
}

function alternativeName(name: string): Buffer {
  return isIP(name) === 0 ? tagged(0x82, Buffer.from(name)) : tagged(0x87, addressBytes(name));
}

function addressBytes(address: string): Buffer {
  if (!isIPv6(address)) return Buffer.from(address.split('.').map(Number));
  const [start = '', end = ''] = new URL(`http://[${address}]`).hostname.slice(1, -1).split('::');
  const groups = (text: string): string[] => (text === '' ? [] : text.split(':'));
  const before = groups(start);
  const after = groups(end);
  const zeros = Array.from({ length: 8 - before.length - after.length }, () => '0');
  return Buffer.from([...before, ...zeros, ...after].map((group) => group.padStart(4, '0')).join(''), 'hex');
}
