/** The strings and numbers of .proto text. A string stands for bytes, which need not be UTF-8. */
import { isUtf8 } from 'node:buffer';

const LETTERS = 'abfnrtv';
const CONTROLS = '\x07\b\f\n\r\t\v';
const ESCAPE = /\\(?:([0-7]{1,3})|[xX]([\da-fA-F]{1,2})|(u[\da-fA-F]{4}|U00(?:0[\da-fA-F]|10)[\da-fA-F]{4})|([^]))/g;
const STRING = /"((?:[^"\\]|\\[^])*)"|'((?:[^'\\]|\\[^])*)'/g;

const asLatin1 = (text: string): string => Buffer.from(text).toString('latin1');

export function isQuoted(literal: string): boolean {
  return /^["']/.test(literal);
}

/** A name or a number. As in Confluent, a hyphen can be part of a name. */
export function isWord(text: string): boolean {
  return /^[\w.-]+$/.test(text);
}

/** Gives each escaped byte as one character. A literal without quotes stays as it is. */
function unescape(literal: string, readUnicode: (escape: string) => string): string {
  return literal.replace(STRING, (_, double?: string, single?: string) =>
    (double ?? single ?? '').replace(ESCAPE, (_escape, ...groups: (string | undefined)[]) => {
      const [octal, hexadecimal, unicode, other = ''] = groups;
      if (octal !== undefined) return String.fromCharCode(parseInt(octal, 8));
      if (hexadecimal !== undefined) return String.fromCharCode(parseInt(hexadecimal, 16));
      return unicode === undefined ? (CONTROLS[LETTERS.indexOf(other)] ?? other) : readUnicode(unicode);
    }),
  );
}

export function unquote(literal: string): Buffer {
  const readUnicode = (escape: string): string => asLatin1(String.fromCodePoint(parseInt(escape.slice(1), 16)));
  return Buffer.from(unescape(asLatin1(literal), readUnicode), 'latin1');
}

/** As Confluent reads a string: an escaped byte is a character, and `\u` is a plain `u`. */
export function readLoosely(literal: string): string {
  return unescape(literal, (escape) => escape);
}

/** As Confluent writes a string. */
export function quoteLoosely(text: string): string {
  const escape = (sign: string): string =>
    CONTROLS.includes(sign) ? `\\${LETTERS.charAt(CONTROLS.indexOf(sign))}` : sign;
  return `"${text.replace(/["'\\]/g, '\\$&').replace(/[^ -~]/g, escape)}"`;
}

/** Confluent puts only the default of a `string` between quotes. Other defaults keep them here if they need them. */
export function spellDefault(type: string, literal: string): string {
  const text = readLoosely(literal);
  if (type === 'string') return quoteLoosely(text);
  return isWord(text) || !isQuoted(literal) ? text : quote(unquote(literal));
}

/** `isAscii`: letters outside ASCII are escaped too, as a descriptor demands for the default of `bytes`. */
export function quote(content: Uint8Array | string, isAscii = false): string {
  const bytes = Buffer.from(content);
  const special = isAscii || !isUtf8(bytes) ? /["\\]|[^ -~]/g : /["\\]|[^ -~\x80-\xff]/g;
  const escaped = bytes.toString('latin1').replace(special, (character) => {
    if ('"\\'.includes(character)) return `\\${character}`;
    return `\\${LETTERS[CONTROLS.indexOf(character)] ?? character.charCodeAt(0).toString(8).padStart(3, '0')}`;
  });
  return `"${Buffer.from(escaped, 'latin1').toString()}"`;
}

/** Returns an integer in decimal digits, and undefined for any other literal. */
export function readInteger(literal: string): string | undefined {
  const [, sign = '', digits] = /^(-?)(0[xX][\da-fA-F]{1,16}|0[0-7]{0,22}|[1-9]\d{0,19})$/.exec(literal) ?? [];
  return digits === undefined ? undefined : `${sign}${BigInt(digits.replace(/^0(?=\d)/, '0o'))}`;
}

/** Returns undefined for a literal that is not a number. */
export function readFloat(literal: string): number | undefined {
  if (/^-?nan$/i.test(literal)) return NaN;
  const number = Number(readInteger(literal) ?? literal.replace(/inf(inity)?$/i, 'Infinity').replace(/f$/i, ''));
  return Number.isNaN(number) ? undefined : number;
}

export function writeNumber(value: unknown): string {
  return Object.is(value, -0) ? '-0' : String(value).replace('Infinity', 'inf').replace('NaN', 'nan');
}
