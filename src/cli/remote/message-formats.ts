/**
 * The text forms of messages for `topic produce` and `topic consume`. Delimiters, escapes and placeholders are those
 * that kcat and rpk have in common.
 */
import { isUtf8 } from 'node:buffer';
import { InvalidArgumentError } from 'commander';
import { isBinary, printable } from '../../base/text/printable.ts';
import type { ServedMessage } from '../../service/results/served-messages.ts';

const ESCAPED: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '0': '\0', '\\': '\\' };

/** Takes `\n`, `\r`, `\t`, `\0`, `\\` and `\xNN`. */
function unescaped(text: string): Buffer {
  const parts = text.split(/(\\x[0-9a-fA-F]{2}|\\[nrt0\\])/).map((part, at) => {
    if (at % 2 === 0) return Buffer.from(part);
    return part[1] === 'x' ? Buffer.from(part.slice(2), 'hex') : Buffer.from(ESCAPED[part.slice(1)] ?? '');
  });
  return Buffer.concat(parts);
}

export function parseDelimiter(text: string): Buffer {
  if (text === '') throw new InvalidArgumentError("It must contain at least one character, such as : or '\\t'.");
  return unescaped(text);
}

export interface Delimiters {
  keyDelimiter?: Buffer;
  delimiter?: Buffer;
}

/** Parses `json`, or an rpk input format that consists only of delimiters. */
export function parseInputFormat(text: string): Delimiters | 'json' {
  if (text === 'json') return text;
  const [, key, end] = /^(?:%k([^%{][^%]*))?%[vs]([^%{][^%]*)$/.exec(text) ?? [];
  if (end === undefined) throw new InvalidArgumentError("It must be json, or like '%v\\n' or '%k %v\\n'.");
  return { delimiter: unescaped(end), ...(key === undefined ? {} : { keyDelimiter: unescaped(key) }) };
}

export type PrintedMessage = ServedMessage & { readonly topic: string };

/**
 * Renders one part of a message, or returns null if it has no such part. Each key, value or header passes through
 * `show`.
 */
type Placeholder = (message: PrintedMessage, show: Show) => Buffer | null;
type Show = (bytes: Buffer) => Buffer;
export type OutputFormat = readonly (Buffer | Placeholder)[];

const keyOf: Placeholder = ({ key, keyBase64, decodedKey }, show) =>
  decodedKey ? show(Buffer.from(decodedKey.json)) : bytesOf(key, keyBase64, show);
const valueOf: Placeholder = ({ value, base64, decoded }, show) =>
  decoded ? show(Buffer.from(decoded.json)) : bytesOf(value, base64, show);
const textOf =
  (name: 'topic' | 'partition' | 'offset' | 'timestamp'): Placeholder =>
  (message, show) =>
    show(Buffer.from(String(message[name])));

const PLACEHOLDERS: Readonly<Record<string, Placeholder>> = {
  k: keyOf,
  v: valueOf,
  s: valueOf,
  h: headersOf,
  t: textOf('topic'),
  p: textOf('partition'),
  o: textOf('offset'),
  d: textOf('timestamp'),
  T: textOf('timestamp'),
};

function bytesOf(text: string | null, base64: string | undefined, show: Show): Buffer | null {
  if (base64 !== undefined) return show(Buffer.from(base64, 'base64'));
  return text === null ? null : show(Buffer.from(text));
}

/** As kcat prints them: `name=value,name=NULL`. */
function headersOf({ headers, headersBase64 = {} }: PrintedMessage, show: Show): Buffer {
  const encoded = new Map(Object.entries(headersBase64));
  const parts = Object.entries(headers).flatMap(([name, texts]) => {
    const base64 = [encoded.get(name)].flat();
    return [texts].flat().flatMap((text, at) => {
      const value = base64[at] === null ? null : bytesOf(text, base64[at], show);
      return [Buffer.from(','), show(Buffer.from(name)), Buffer.from('='), value ?? Buffer.from('NULL')];
    });
  });
  return Buffer.concat(parts).subarray(1);
}

export function parseOutputFormat(text: string): OutputFormat | 'json' {
  if (text === 'json') return text;
  const known = 'It must be json, or a string with %k, %v, %h, %t, %p, %o, %d and %%, without modifiers.';
  if (!text.includes('%')) throw new InvalidArgumentError(`${known} To wait for more messages, use --follow.`);
  return text.split(/(%.?(?:\{[^%"}]*\})?)/s).map((part, at) => {
    if (at % 2 === 0) return unescaped(part);
    const placeholder = part === '%%' ? Buffer.from('%') : PLACEHOLDERS[part.slice(1)];
    if (placeholder === undefined) throw new InvalidArgumentError(known);
    return placeholder;
  });
}

export function delimitedFormat({ keyDelimiter, delimiter = Buffer.from('\n') }: Delimiters): OutputFormat {
  return [...(keyDelimiter === undefined ? [] : [keyOf, keyDelimiter]), valueOf, delimiter];
}

export interface OutputStyle {
  /** What stands for a missing key or value. */
  readonly nullText: string;
  /** A terminal would obey the control characters in a message. Elsewhere the bytes pass unchanged. */
  readonly isTerminal: boolean;
}

export function formatMessage(message: PrintedMessage, format: OutputFormat, style: OutputStyle): Buffer[] {
  const show: Show = style.isTerminal ? (bytes) => Buffer.from(forTerminal(bytes)) : (bytes) => bytes;
  return format.map((part) =>
    typeof part === 'function' ? (part(message, show) ?? show(Buffer.from(style.nullText))) : part,
  );
}

/**
 * Splits binary data so that words within it stay readable. A shorter run of letters is likely part of a number or a
 * UUID.
 */
const WORDS_OR_BYTE = /[\w .,:/@-]{6,}|./gs;

function forTerminal(bytes: Buffer): string {
  if (isUtf8(bytes) && !isBinary(bytes.toString())) return bytes.toString().replace(/[^\n\t]+/g, printable);
  const hex = (byte: string): string => `\\x${Buffer.from(byte, 'latin1').toString('hex')}`;
  return bytes.toString('latin1').replace(WORDS_OR_BYTE, (part) => (part.length > 1 ? part : hex(part)));
}
