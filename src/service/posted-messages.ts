/** Messages in the form in which the service takes them, which includes the form in which it answers them. */
import { isUtf8 } from 'node:buffer';
import { parseJson } from '../exact-json.js';
import type { NewMessage } from '../index.js';
import { isObject } from '../objects.js';
import { invalid } from './error-response.js';

/** A message that was read has these beside its bytes. */
const DERIVED = ['valueBytes', 'decoded', 'decodedKey', 'undecodable', 'undecodableKey'];

/** What gets a schema is JSON. The cluster checks all members. */
export function readPosted(given: unknown, { subject, keySubject }: Readonly<Record<string, unknown>>): NewMessage {
  const message = withBytes(typeof given === 'string' ? { value: given } : given);
  if (!isObject(message)) return message as NewMessage;
  if (subject !== undefined) message['value'] = readData(message['value']);
  if (keySubject !== undefined) message['key'] = readData(message['key']);
  return message as unknown as NewMessage;
}

/** A text that is not JSON is a string. */
function readData(field: unknown): unknown {
  const text = Buffer.isBuffer(field) && isUtf8(field) ? field.toString() : field;
  try {
    return typeof text === 'string' ? parseJson(text) : text;
  } catch {
    return text;
  }
}

/** Decodes the members in Base64. */
function withBytes(given: unknown): unknown {
  if (!isObject(given)) return given;
  const { base64, keyBase64, headersBase64, cut, ...rest } = given;
  const message = Object.fromEntries(Object.entries(rest).filter(([name]) => !DERIVED.includes(name)));
  if (cut === true)
    throw invalid('the message was cut when it was read; read it alone, with limit=1, to get all of it');
  if (isGiven(base64)) message['value'] = readBytes(base64, message['value'], ['base64', 'value']);
  if (isGiven(keyBase64)) message['key'] = readBytes(keyBase64, message['key'], ['keyBase64', 'key']);
  if (isGiven(headersBase64)) message['headers'] = readHeaders(headersBase64, message['headers'] ?? {});
  return message;
}

/** Many languages write null for a member that was not set. */
function isGiven(value: unknown): boolean {
  return value !== undefined && value !== null;
}

function readHeaders(encoded: unknown, headers: unknown): object {
  if (!isObject(encoded) || !isObject(headers)) throw invalid('headers and headersBase64 must be objects');
  const all = new Map(Object.entries(headers));
  for (const [name, values] of Object.entries(encoded)) {
    const texts = [all.get(name)].flat();
    const read = (value: unknown, at: number): Buffer | null =>
      value === null ? null : readBytes(value, texts[at], ['headersBase64', 'headers']);
    all.set(name, [values].flat().map(read));
  }
  return Object.fromEntries(all);
}

/** `text`: may stand beside the bytes, as in a message that was read, but must not say anything else. */
function readBytes(encoded: unknown, text: unknown, [name, textName]: readonly [string, string]): Buffer {
  const bytes = readBase64(encoded, name);
  if (isGiven(text) && text !== bytes.toString())
    throw invalid(`${name} and ${textName} differ; give only one of them`);
  return bytes;
}

/** Also takes the alphabet for URLs, and no padding. `Buffer.from` alone would skip whatever it does not know. */
export function readBase64(encoded: unknown, name: string): Buffer {
  if (typeof encoded === 'string') {
    const bytes = Buffer.from(encoded, 'base64');
    const plain = encoded.replace(/\r?\n/g, '').replace(/={1,2}$/, '');
    if (plain.replaceAll('+', '-').replaceAll('/', '_') === bytes.toString('base64url')) return bytes;
  }
  throw invalid(`${name} must be bytes in Base64`);
}
