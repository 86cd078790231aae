/** The parts of node-forge that read stores. It is loaded with the first store that is not PEM. */
import { createRequire } from 'node:module';
import { must } from '../../../base/errors/assert.ts';

/** node-forge stores bytes in strings, one per character. */
export interface Asn1 {
  readonly value: string | readonly Asn1[];
}

interface Bytes {
  getBytes(): string;
}

interface Forge {
  readonly asn1: {
    fromDer(bytes: string, options: object): Asn1;
    toDer(node: Asn1): Bytes;
    derToOid(bytes: string): string;
  };
  readonly util: { createBuffer(bytes: string): Bytes };
  readonly oids: Readonly<Partial<Record<string, string>>>;
  readonly md: {
    readonly algorithms: Readonly<Partial<Record<string, { create(): { readonly digestLength: number } }>>>;
  };
  readonly pbe: {
    generatePkcs12Key(
      ...terms: [password: string, salt: Bytes, use: number, rounds: number, length: number, hash: object]
    ): Bytes;
    getCipher(
      oid: string,
      terms: Asn1,
      password: string,
    ): { update(bytes: Bytes): void; finish(): boolean; readonly output: Bytes };
  };
}

export function forge(): Forge {
  const require = createRequire(import.meta.url);
  return require('node-forge') as Forge;
}

export function parse(bytes: Buffer): Asn1 {
  return forge().asn1.fromDer(bytes.toString('latin1'), { decodeBitStrings: false, parseAllBytes: false });
}

export function encode(node: Asn1): Buffer {
  return Buffer.from(forge().asn1.toDer(node).getBytes(), 'latin1');
}

export function membersOf(node: Asn1 | undefined): readonly Asn1[] {
  return node === undefined || typeof node.value === 'string' ? [] : node.value;
}

/** Follows a path of child indexes. Throws if a child is missing. */
export function at(node: Asn1, ...path: readonly number[]): Asn1 {
  return path.reduce((outer, place) => must(membersOf(outer)[place], 'a member'), node);
}

/** Some writers divide the bytes into pieces. */
export function bytesOf({ value }: Asn1): Buffer {
  return typeof value === 'string' ? Buffer.from(value, 'latin1') : Buffer.concat(value.map(bytesOf));
}

export function oidOf(node: Asn1): string {
  return forge().asn1.derToOid(bytesOf(node).toString('latin1'));
}
