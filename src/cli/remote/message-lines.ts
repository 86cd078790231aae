/** Turns the lines that `topic produce` reads into messages. JSON is read as text, and plain lines keep their bytes. */
import { isUtf8 } from 'node:buffer';
import { parseMessages } from '../../base/text/exact-json.ts';
import { usageError } from '../errors.ts';
import type { Delimiters } from './message-formats.ts';

export interface LineForm extends Delimiters {
  /** Each line is a message in the form of the HTTP service. */
  readonly readsJson: boolean;
  readonly key?: string;
  readonly header: readonly (readonly [string, string | null])[];
  readonly partition?: number;
  readonly tombstone?: true;
  readonly subject?: string;
  readonly keySubject?: string;
}

export type Posted = Readonly<Record<string, unknown>>;

/** A line's key and value, with one character per byte. The key is null if the line has none. */
interface Parts {
  readonly key: string | null;
  readonly value: string;
}

/** The longest line. Its Base64 form still fits into a request. */
const MAX_LINE_BYTES = 5 * 1024 * 1024;
const UTF8_MARK = /^\xef\xbb\xbf/;
const ANY_MARK = /^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)/;
const BLANK = /^[ \t\r\n]*$/;

/** Yields the messages that each chunk completes. Rejects with a usage `CommandError`. */
export async function* messagesIn(
  input: AsyncIterable<Buffer>,
  form: LineForm,
  warn: (text: string) => void,
): AsyncGenerator<Posted[], void, void> {
  const { delimiter = Buffer.from('\n') } = form;
  const readLine = createLineReader(form, warn);
  for await (const lines of linesOf(input, delimiter)) {
    yield lines.flatMap(readLine);
  }
}

/** Yields the lines that each chunk completes. The last line needs no delimiter. */
async function* linesOf(input: AsyncIterable<Buffer>, delimiter: Buffer): AsyncGenerator<Buffer[], void, void> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of input) {
    rest = Buffer.concat([rest, chunk]);
    const lines: Buffer[] = [];
    for (let end = rest.indexOf(delimiter); end !== -1; end = rest.indexOf(delimiter)) {
      lines.push(rest.subarray(0, end));
      rest = rest.subarray(end + delimiter.length);
    }
    yield lines;
    if (rest.length > MAX_LINE_BYTES) throw usageError(`A line is longer than ${MAX_LINE_BYTES} bytes.`);
  }
  if (rest.length > 0) yield [rest];
}

/** Returns a function that converts a line to a message, if it has one. Fields in the line override the options. */
function createLineReader(form: LineForm, warn: (text: string) => void): (line: Buffer) => Posted[] {
  const headers = new Map<string, (string | null)[]>();
  for (const [name, value] of form.header) headers.getOrInsert(name, []).push(value);
  const warned = new Set<string>();
  let number = 0;
  const readDelimited = (line: Buffer): Posted | null => {
    const parts = partsOf(line, form);
    if (form.subject !== undefined && !isUtf8(Buffer.from(parts?.value ?? '', 'latin1'))) throw notUtf8(number);
    const harm = parts === null ? null : harmIn(parts, form);
    if (harm !== null && !warned.has(harm)) warn(`line ${number} ${harm}`);
    if (harm !== null) warned.add(harm);
    return parts === null ? null : messageOf(parts, form);
  };
  return (line) => {
    number += 1;
    const own = form.readsJson ? readJson(line, number, form) : readDelimited(line);
    if (own === null) return [];
    const hasOwnKey = (own['key'] ?? own['keyBase64'] ?? null) !== null;
    const key = hasOwnKey ? own['key'] : form.key;
    // Messages without a key all go to one partition, as with other producers, so that they keep their order.
    const partition = form.partition ?? (hasOwnKey || key !== undefined ? undefined : 0);
    const all = headers.size === 0 ? {} : { headers: { ...Object.fromEntries(headers), ...(own['headers'] ?? {}) } };
    return [{ partition, ...own, key, ...all }];
  };
}

/**
 * Splits a line, or returns null if it is not a message. Where a schema needs JSON, a byte-order mark and a leftover
 * line end are dropped.
 */
function partsOf(line: Buffer, form: LineForm): Parts | null {
  const { keyDelimiter, subject, keySubject } = form;
  const bytes = line.toString('latin1');
  const unmarked = (subject ?? keySubject) === undefined ? bytes : bytes.replace(UTF8_MARK, '');
  const text = subject === undefined ? unmarked : unmarked.replace(/\r$/, '');
  const end = keyDelimiter === undefined ? -1 : text.indexOf(keyDelimiter.toString('latin1'));
  if (keyDelimiter === undefined || end === -1)
    return BLANK.test(text) && skipsBlank(form) ? null : { key: null, value: text };
  return { key: text.slice(0, end), value: text.slice(end + keyDelimiter.length) };
}

/** A blank line cannot be JSON, but it can be a tombstone if it needs no key of its own. */
function skipsBlank({ keyDelimiter, key, tombstone, subject, keySubject }: LineForm): boolean {
  if (keyDelimiter !== undefined && key === undefined) return (subject ?? keySubject) !== undefined;
  return subject !== undefined && tombstone !== true;
}

/**
 * Describes how a text file's invisible bytes would corrupt a key or a tombstone, or returns null if they would not.
 */
function harmIn({ key, value }: Parts, form: LineForm): string | null {
  const isKeyed = form.keyDelimiter !== undefined && form.key === undefined;
  if (key === null && isKeyed && BLANK.test(value)) return 'is empty, and becomes a message without a key';
  const harm = key === null ? null : harmToKey(key, value, form);
  if (harm !== null) return harm;
  return form.tombstone === true ? harmToTombstone(value) : null;
}

function harmToKey(key: string, value: string, { keySubject, delimiter }: LineForm): string | null {
  if (ANY_MARK.test(key)) return 'begins with a byte-order mark, which stays in its key; save UTF-8 without one';
  if (/^[\r\n]|\r$/.test(key) && keySubject === undefined) {
    return "has a line end in its key; -D names what ends a message, such as -D ';\\n'";
  }
  const hasMoreLines = delimiter === undefined && /\r[^\r]+\r$/.test(value);
  return hasMoreLines ? "contains more lines, which end with a carriage return; -D '\\r' reads their keys" : null;
}

function harmToTombstone(value: string): string | null {
  if (value === '\r') return "ends with CRLF, so its value is \\r and not a tombstone; -D '\\r\\n' reads such lines";
  if (value !== '' && BLANK.test(value)) return 'has only spaces or line ends as its value, so it is not a tombstone';
  const isMarked = ANY_MARK.test(value) && BLANK.test(value.replace(ANY_MARK, '').replaceAll('\0', ''));
  return isMarked ? 'has a byte-order mark as its value, so it is not a tombstone; save UTF-8 without one' : null;
}

function messageOf({ key, value }: Parts, { tombstone }: LineForm): Posted {
  const field = (bytes: string, name: string, encodedName: string): Posted =>
    bytes === '' && tombstone === true
      ? { [name]: null }
      : { [encodedName]: Buffer.from(bytes, 'latin1').toString('base64') };
  return { ...(key === null ? {} : field(key, 'key', 'keyBase64')), ...field(value, 'value', 'base64') };
}

function notUtf8(number: number): Error {
  return usageError(`Line ${number} must be JSON, but is not UTF-8 text. Save the input as UTF-8.`);
}

/** Null if the line is blank. */
function readJson(line: Buffer, number: number, { keySubject }: LineForm): Posted | null {
  if (!isUtf8(line)) throw notUtf8(number);
  const text = new TextDecoder().decode(line).trim();
  if (text === '') return null;
  try {
    if (text.startsWith('{')) {
      const { topic: _topic, ...message } = parseMessages(text, keySubject !== undefined) as Posted;
      return message;
    }
  } catch {
    // The message below says what is expected.
  }
  throw usageError(`Line ${number} must be a message in JSON, such as {"key":"a","value":"first"}.`);
}
