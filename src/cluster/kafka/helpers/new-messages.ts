/**
 * Checks the messages that a caller wants to send, and copies their bytes. Whatever would not arrive as it was given is
 * refused. Types are checked with `node:util`, since `instanceof` fails for objects from Jest's sandbox.
 */
import { types } from 'node:util';
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import { jsonTextOf, writeJson } from '../../../base/text/exact-json.ts';
import type { SentMessage } from '../../../kafka/client/sending.ts';
import { unknownName } from '../../../base/input/known-names.ts';
import { isPlainObject } from '../../../base/input/objects.ts';
import { integer } from '../../../consensus/client/start-options.ts';
import { isField, PARTITIONS, readTime, textOf, type NewMessage, type TopicMessage } from './topic-messages.ts';

type Raw = Pick<TopicMessage, 'rawKey' | 'rawValue' | 'rawHeaders'>;

const MESSAGE: readonly (keyof NewMessage)[] = ['key', 'value', 'headers', 'partition', 'timestamp'];
/** Additional fields of a message that was read. They are accepted so that it can be sent again. */
const DECODED = ['schema', 'undecodable', 'decodedKey', 'keySchema', 'undecodableKey'];
const FIELDS = [...MESSAGE, 'headerNames', 'offset', 'rawKey', 'rawValue', 'rawHeaders', ...DECODED];

/** Which of key and value are encoded with a schema. */
type Encoded = Readonly<Record<'key' | 'value', object | null>>;

export interface PlainMessage extends SentMessage {
  /** Copies of the parts that are still to be encoded. */
  readonly plain?: Readonly<Record<'key' | 'value', unknown>>;
}

/** `given`: one message, or an array. */
export function readMessages(given: unknown, encoded: Encoded): PlainMessage[] {
  if (!Array.isArray(given)) return [readMessage(given, encoded)];
  return Array.from(given, (message: unknown, at) => {
    try {
      return readMessage(message, encoded);
    } catch (error) {
      if (!(error instanceof ClusterError) || given.length === 1) throw error;
      throw invalid(`Message ${at + 1} of ${given.length}: ${error.message}`);
    }
  });
}

function readMessage(given: unknown, encoded: Encoded): PlainMessage {
  if (isField(given)) return readPlainMessage({ value: given }, encoded);
  if (!isPlainObject(given)) throw invalid('A message must be a string, bytes, or an object with a value.');
  const unknown = Object.entries(given).find(([name, field]) => field !== undefined && !FIELDS.includes(name));
  if (unknown === undefined) return readPlainMessage(given as object as NewMessage, encoded);
  const advice = 'value' in given ? '' : ' To send an object as JSON, write { value: … }.';
  throw invalid(`${unknownName(unknown[0], MESSAGE, 'message field')}${advice}`);
}

function readPlainMessage(
  given: NewMessage & Pick<TopicMessage, 'schema' | 'decodedKey'>,
  encoded: Encoded,
): PlainMessage {
  if (encoded.value === null && given.schema !== undefined) {
    throw invalid(
      "The value was decoded with a schema. Pass the subject option, or read the message with as: 'bytes'.",
    );
  }
  if (encoded.key === null && encoded.value === null) return readNewMessage(given);
  if (given.value === undefined) throw invalid('A message must have a value, which may be null.');
  const rest = { ...given, ...(encoded.key && { key: null }), ...(encoded.value && { value: null }) };
  const plain = { key: encoded.key && (given.decodedKey ?? given.key), value: encoded.value && given.value };
  return { ...readNewMessage(rest), plain: { key: copyOf(plain.key), value: copyOf(plain.value) } };
}

function copyOf<Value>(value: Value): Value {
  if (jsonTextOf(value) !== undefined) return value;
  try {
    return structuredClone(value);
  } catch (error) {
    throw invalid(`Only plain data can be encoded: ${(error as Error).message}`);
  }
}

function readNewMessage(given: NewMessage & Raw): SentMessage {
  const { key = null, value, headers = {}, partition, timestamp, rawKey, rawValue, rawHeaders } = given;
  if (key !== null && !isField(key)) throw invalid('key must be a string, bytes or null.');
  return {
    key: bytesOf(unlessChanged(rawKey, key, 'rawKey'), 'the key'),
    value: bytesOf(unlessChanged(rawValue, readValue(value), 'rawValue'), 'the value'),
    headers: inOrder(readHeaders(headers, rawHeaders), given.headerNames),
    partition: partition === undefined ? undefined : integer(partition, 'partition', 0, PARTITIONS),
    ...(timestamp === undefined ? {} : { timestamp: readTime(timestamp, 'timestamp') }),
  };
}

type Field = string | Uint8Array | null;

function readValue(value: unknown): Field {
  if (value === undefined) throw invalid('A message must have a value, which may be null.');
  if (value === null || isField(value)) return value;
  if (types.isAnyArrayBuffer(value)) return new Uint8Array(value);
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  return writeJson(value);
}

function readHeaders(headers: unknown, rawHeaders: unknown = {}): [string, Uint8Array | null][] {
  if (!isPlainObject(headers)) throw invalid("headers must be a plain object, such as { trace: '1' }.");
  if (!isPlainObject(rawHeaders)) throw invalid('rawHeaders must be a plain object.');
  const raw = new Map<string, unknown>(Object.entries(rawHeaders));
  return Object.entries(headers).flatMap(([name, values]: [string, unknown]) => {
    const what = `header ${JSON.stringify(name)}`;
    checkText(name, `the name of ${what}`);
    const bytes = [raw.get(name)].flat();
    return [values].flat().map((value, at): [string, Uint8Array | null] => {
      if (value !== null && !isField(value)) throw invalid(`The value of ${what} must be a string or bytes.`);
      // A header without a value is read as an empty string.
      if (bytes[at] === null) return [name, value === '' ? null : bytesOf(value, what)];
      return [name, bytesOf(unlessChanged(bytes[at], value, 'rawHeaders'), what)];
    });
  });
}

/** Headers that `names` does not list come last. */
function inOrder<Header extends readonly [string, unknown]>(headers: Header[], names: unknown = []): Header[] {
  if (!Array.isArray(names)) throw invalid('headerNames must be an array of strings.');
  const listed = names.flatMap((name: unknown) => {
    const at = headers.findIndex(([each]) => each === name);
    return at === -1 ? [] : headers.splice(at, 1);
  });
  return [...listed, ...headers];
}

/** The raw bytes that were read, unless the caller has since replaced the string that was decoded from them. */
function unlessChanged(bytes: unknown, value: Field, field: string): Field {
  if (bytes === undefined) return value;
  if (!types.isUint8Array(bytes)) throw invalid(`${field} must be bytes.`);
  return textOf(bytes) === value ? bytes : value;
}

/** Returns a copy, since the caller may fill its buffer again before the message is sent. */
function bytesOf(field: Field, what: string): Uint8Array | null {
  if (typeof field === 'string') checkText(field, what);
  return field === null ? null : Buffer.from(field);
}

function checkText(text: string, what: string): void {
  if (/\p{Surrogate}/u.test(text)) throw invalid(`Cannot encode ${what} as UTF-8: it contains a lone surrogate.`);
}
