/** Messages in the form in which the service takes them, which includes the form in which it answers them. */
import type { NewMessage } from '../index.js';
import { invalid } from './error-response.js';

/** Decodes the members in Base64. The cluster checks all others. */
export function readPosted(given: unknown): NewMessage {
  if (!isRecord(given)) return given as NewMessage;
  const { base64, keyBase64, headersBase64, valueBytes: _valueBytes, cut, ...message } = given;
  if (cut === true)
    throw invalid('the message was cut when it was read; read it alone, with limit=1, to get all of it');
  if (isGiven(base64)) message['value'] = readBytes(base64, message['value'], ['base64', 'value']);
  if (isGiven(keyBase64)) message['key'] = readBytes(keyBase64, message['key'], ['keyBase64', 'key']);
  if (isGiven(headersBase64)) message['headers'] = readHeaders(headersBase64, message['headers'] ?? {});
  return message as unknown as NewMessage;
}

/** Many languages write null for a member that was not set. */
function isGiven(value: unknown): boolean {
  return value !== undefined && value !== null;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function readHeaders(encoded: unknown, headers: unknown): object {
  if (!isRecord(encoded) || !isRecord(headers)) throw invalid('headers and headersBase64 must be objects');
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
