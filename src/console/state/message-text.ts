/**
 * Shows untrusted strings as text that cannot deceive the reader: characters that are invisible, or that change the
 * reading direction, are shown as their code points.
 */
import { indentJson, type Shown } from '../../base/text/indented-json.ts';
import { isBinary } from '../../base/text/printable.ts';
import type { ServedMessage } from '../../service/results/served-messages.ts';

export type Form = 'text' | 'json' | 'hex';

type Value = Pick<ServedMessage, 'value' | 'base64' | 'decoded' | 'undecodable'>;

/** Line breaks and tabs are kept. */
const HIDDEN = /[\p{Cf}\u2028\u2029]|(?![\n\t])\p{Cc}/gu;

export function visible(text: string): string {
  return text.replace(HIDDEN, (each) => `\\u{${(each.codePointAt(0) ?? 0).toString(16)}}`);
}

/** For names, in which a line break or a tab would look like a space. */
export function visibleName(name: string): string {
  return visible(name).replaceAll('\n', '\\n').replaceAll('\t', '\\t');
}

/** The beginning of a text, on one line. */
export function preview(text: string, length: number): string {
  return visible(text.slice(0, length).replace(/\s+/g, ' '));
}

/** Like `preview`, but no two keys look the same, and the search finds what is copied from it. */
export function keyPreview(text: string, length: number): string {
  const line = visible(text.slice(0, length)).replaceAll('\n', '\\u{a}').replaceAll('\t', '\\u{9}');
  return line.replace(/^ | $/g, '\\u{20}');
}

/** The key or the value of a message, as it is best read. */
export interface Field {
  readonly text: string | null;
  /** The bytes to show as hex. Undefined if the text is shown instead. */
  readonly base64: string | undefined;
  readonly isEmpty: boolean;
  /** Whether the end may be missing. */
  readonly isCut: boolean;
}

/** The bytes in Base64 if they are better read as hex. The service sends `base64` only for those that are not UTF-8. */
function binaryOf(text: string | null, base64: string | undefined): string | undefined {
  if (base64 !== undefined || text === null || !isBinary(text)) return base64;
  return btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''));
}

export function keyOf({ key, keyBase64, decodedKey, cut }: ServedMessage): Field {
  const base64 = decodedKey ? undefined : binaryOf(key, keyBase64);
  return { text: decodedKey?.json ?? key, base64, isEmpty: key === '', isCut: cut === true };
}

export function valueOf({ value, base64, decoded, valueBytes, cut }: ServedMessage): Field {
  const binary = decoded ? undefined : binaryOf(value, base64);
  return { text: decoded?.json ?? value, base64: binary, isEmpty: valueBytes === 0, isCut: cut === true };
}

/** Whether the keys and the values of a topic should have a schema. */
export type Expected = Readonly<Record<'key' | 'value', boolean>>;

/**
 * Whether a key or value lacks its expected schema, and so must not look decoded. Bytes that name an unknown schema are
 * shown as hex instead.
 */
export function lacksSchema(message: ServedMessage, part: keyof Expected, expected: Expected): boolean {
  const decoded = part === 'key' ? message.decodedKey : message.decoded;
  return expected[part] && decoded === undefined && message[part]?.startsWith('\0') === false;
}

/**
 * Returns why a value was not decoded. A small binary number begins with 0 like the registry's wire format, but
 * contains no schema id, since those begin at 1.
 */
export function whyUndecoded(text: string | null, reason: string | undefined): string | undefined {
  const isNumber =
    text !== null && text.length <= 8 && (text.length < 5 ? text.startsWith('\0') : text.startsWith('\0'.repeat(5)));
  return isNumber ? undefined : reason;
}

/** JSON for decoded values, objects and lists, and hex for bytes that are not text. */
export function defaultForm({ value, base64, decoded, undecodable }: Value): Form {
  if (decoded !== undefined) return 'json';
  if (base64 !== undefined || undecodable !== undefined || isBinary(value ?? '')) return 'hex';
  return /^\s*[[{]/.test(value ?? '') && isJson(value ?? '') ? 'json' : 'text';
}

/** Null if the value does not have this form. */
export function showValue(message: Value, form: Form, most: number): Shown | null {
  const text = message.value ?? '';
  if (form === 'hex') return hexDump(bytesOf(message), most);
  if (form === 'text') return { text: visible(text.slice(0, most)), hasMore: text.length > most };
  const json = message.decoded?.json ?? text;
  return isJson(json) ? indentJson(json, most, visible) : null;
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function bytesOf({ value, base64 }: Value): Uint8Array {
  if (base64 === undefined) return new TextEncoder().encode(value ?? '');
  return Uint8Array.from(atob(base64), (each) => each.charCodeAt(0));
}

/**
 * Shows at most `most` bytes as hex. Longer values lose their middle, since keys often differ in their ends, unless the
 * end is missing.
 */
export function hexOf(base64: string, most: number, isCut = false): string {
  const bytes = bytesOf({ value: null, base64 });
  if (bytes.length <= most) return pairs(bytes);
  if (isCut) return `${pairs(bytes.subarray(0, most))} …`;
  return `${pairs(bytes.subarray(0, most / 2))} … ${pairs(bytes.subarray(-most / 2))}`;
}

function pairs(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
}

const BYTES_PER_LINE = 16;
/** The length of a whole line of the dump. */
const LINE_LENGTH = 76;

/** Lines of 16 bytes: their offset, their hex values, and those that are printable in ASCII. */
function hexDump(bytes: Uint8Array, most: number): Shown {
  const end = Math.min(bytes.length, Math.ceil(most / LINE_LENGTH) * BYTES_PER_LINE);
  const lines: string[] = [];
  for (let start = 0; start < end; start += BYTES_PER_LINE) {
    const part = bytes.subarray(start, start + BYTES_PER_LINE);
    const letters = Array.from(part, (byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join(
      '',
    );
    lines.push(`${start.toString(16).padStart(6, '0')}  ${pairs(part).padEnd(BYTES_PER_LINE * 3)} ${letters}`);
  }
  return { text: lines.join('\n'), hasMore: end < bytes.length };
}

/** The headers of a message in the order in which they were written. `text` is null if a header has no value. */
export function headersOf({
  headers,
  headerNames,
  headersBase64 = {},
}: ServedMessage): { name: string; text: string | null; base64: string | undefined }[] {
  const bytes = new Map(Object.entries(headersBase64));
  const byName = new Map(
    Object.entries(headers).map(([name, values]) => [
      name,
      [values].flat().map((text, at) => {
        const raw = [bytes.get(name)].flat()[at];
        // The service sends the bytes of all values of a name, even if only one of them is not text.
        const invalid = text.includes('\ufffd') ? raw : undefined;
        return { name, text: raw === null ? null : text, base64: binaryOf(text, invalid ?? undefined) };
      }),
    ]),
  );
  return headerNames?.flatMap((name) => byName.get(name)?.shift() ?? []) ?? [...byName.values()].flat();
}
