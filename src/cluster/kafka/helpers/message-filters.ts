/** Selects messages by the text in them: as it is stored, or also as the console shows it. */
import { isUtf8 } from 'node:buffer';
import { indentJson } from '../../../base/text/indented-json.ts';
import { isBinary } from '../../../base/text/printable.ts';
import type { Selection } from '../../../kafka/client/collecting.ts';
import type { ReadMessage } from '../../../kafka/client/reading.ts';
import type { SchemaMessages } from './schema-messages.ts';
import { textOf } from './topic-messages.ts';

type Field = string | Uint8Array | null;
type Matcher = (field: Field) => boolean;

export function withFilters(
  selection: Selection,
  { contains, asShown }: { readonly contains: string; readonly asShown: boolean },
  schemas: SchemaMessages | null,
): Selection {
  const isKey = asShown && selection.key !== null ? equalsShown(textOf(selection.key), selection.key) : null;
  const has = contains === '' ? null : (asShown ? containsShown : containsText)(contains);
  if (isKey === null && has === null) return selection;
  const matches = async (matcher: Matcher | null, message: ReadMessage): Promise<boolean> =>
    matcher === null ||
    [message.key, message.value].some(matcher) ||
    (matcher === has && message.headers.flat().some(matcher)) ||
    (schemas !== null && (await schemas.decodeToJson(message)).some(matcher));
  return {
    ...selection,
    ...(isKey !== null && { key: null }),
    isWanted: async (message) => (await matches(isKey, { ...message, value: null })) && matches(has, message),
  };
}

function containsText(wanted: string): Matcher {
  const text = wanted.toLowerCase();
  const has = (form: string): boolean => form.toLowerCase().includes(text);
  return (field) => {
    const stored = field === null ? '' : stringOf(field);
    return has(stored) || (stored.includes('\\') && has(withoutJsonEscapes(stored)));
  };
}

/** Python writes `M\u00fcller` for Müller, and PHP `\/` for a slash. */
function withoutJsonEscapes(text: string): string {
  return text.replace(/\\(?:u[\da-fA-F]{4}|["\\/bfnrt])/g, (escape) => JSON.parse(`"${escape}"`) as string);
}

function containsShown(wanted: string): Matcher {
  const isStored = containsText(wanted);
  const text = normalized(wanted).toLowerCase();
  // The other forms cost time, and differ from the stored text only by whitespace, hex and escapes.
  if (text === '' || !/\s|\\u\{/.test(wanted)) return isStored;
  return (field) => isStored(field) || shownForms(field).some((form) => form.toLowerCase().includes(text));
}

/** A string field is a decoded key, which also matches without its quotes. */
function equalsShown(wanted: string, bytes: Uint8Array): Matcher {
  const text = normalized(wanted);
  return (field) => {
    if (field === null) return false;
    if (typeof field === 'string')
      return field === wanted || field === JSON.stringify(wanted) || shownForms(field).includes(text);
    if (Buffer.compare(field, bytes) === 0 || textOf(field) === unescaped(wanted)) return true;
    return hexOf(field)?.replaceAll(' ', '') === text.toLowerCase().replace(/^0x| /g, '');
  };
}

function shownForms(field: Field): string[] {
  if (field === null) return [];
  const text = stringOf(field);
  const indented = /^\s*[[{]/.test(text) ? indentJson(text, Infinity, (token) => token).text : null;
  return [text, indented, typeof field === 'string' ? null : hexOf(field)]
    .filter((form) => form !== null)
    .map((form) => form.replace(/\s+/g, ' '));
}

/** Null for bytes that are shown as text. */
function hexOf(bytes: Uint8Array): string | null {
  if (isUtf8(bytes) && !isBinary(textOf(bytes))) return null;
  return Buffer.from(bytes)
    .toString('hex')
    .replace(/..(?!$)/g, '$& ');
}

/** Undoes what copying from the console adds: line breaks and indentation, the label of hex, and escapes. */
function normalized(typed: string): string {
  return unescaped(typed)
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/^hex (?=[\da-f]{2}\b)/, '');
}

function unescaped(typed: string): string {
  return typed.replace(/\\u\{([\da-f]{1,5})\}/g, (_, digits: string) =>
    String.fromCodePoint(Number.parseInt(digits, 16)),
  );
}

function stringOf(field: string | Uint8Array): string {
  return typeof field === 'string' ? field : textOf(field);
}
