/** Messages as users write and read them, and the options that select some of a topic. */
import { isUtf8 } from 'node:buffer';
import type { CopiedMessage } from '../broker/host-messages.js';
import { invalid } from '../errors.js';
import type { Selection } from '../kafka/client/collecting.js';
import type { ReadMessage } from '../kafka/client/reading.js';
import type { SentMessage } from '../kafka/client/sending.js';
import { refuseUnknown } from '../known-names.js';
import { readOptions, type Wait } from '../store/options.js';
import { integer } from '../store/start-options.js';

export interface NewMessage {
  /** Messages with the same key go to the same partition, as with Kafka's producers. */
  key?: string | Uint8Array | null;
  /** Texts and bytes are written as they are, everything else as JSON. Null deletes the key in a compacted topic. */
  value: unknown;
  headers?: Readonly<Record<string, string | Uint8Array | readonly (string | Uint8Array)[]>>;
  partition?: number;
  /** Milliseconds since 1970. Default: now. */
  timestamp?: number;
}

export interface TopicMessage<Value = string | null> {
  partition: number;
  offset: number;
  /** Milliseconds since 1970. */
  timestamp: number;
  key: string | null;
  value: Value;
  /** A header that occurs more than once has a list of values. */
  headers: Record<string, string | string[]>;
  /** The bytes of the key, if they are not text in UTF-8. */
  rawKey?: Uint8Array;
  /** The bytes of those headers that are not text in UTF-8. */
  rawHeaders?: Record<string, Uint8Array | Uint8Array[]>;
}

export interface TracedMessage {
  partition: number;
  offset: number;
  /** Null: the leader has changed meanwhile. */
  copies: CopiedMessage | null;
}

export interface MessageOptions extends Wait {
  /** Default: all partitions. */
  partition?: number;
  /** Only messages from this offset on. */
  offset?: number;
  /** Only messages from this time on: milliseconds since 1970, or a date. */
  time?: number | Date;
  /** Only messages with this key. */
  key?: string | Uint8Array;
  /** Only the oldest ones that match, at most this many. */
  limit?: number;
  /** Only the newest ones that match, at most this many. */
  last?: number;
  /** Waits until there are this many. Default: 0. */
  atLeast?: number;
  /** The form of the values: 'text' (the default), 'json' (parsed), or 'bytes' (a `Uint8Array`). */
  as?: 'text' | 'json' | 'bytes';
}

export interface GroupWait extends Wait {
  /** Default: the topics to which its members subscribe, and those with a committed offset. */
  topics?: readonly string[];
}

/** The names of the options besides those of `Wait`. */
export const SELECTION: readonly (keyof MessageOptions)[] = [
  'partition',
  'offset',
  'time',
  'key',
  'limit',
  'last',
  'atLeast',
  'as',
];
const MESSAGE: readonly (keyof NewMessage)[] = ['key', 'value', 'headers', 'partition', 'timestamp'];
/** The members of a message that was read, which may be sent again. */
const RETURNED = ['offset', 'rawKey', 'rawHeaders'];
const ANY_NUMBER = [0, Number.MAX_SAFE_INTEGER] as const;
const MAX_PARTITIONS = 2 ** 31 - 1;

export function readSelection(options: unknown): {
  readonly selection: Selection;
  readonly as: NonNullable<MessageOptions['as']>;
} {
  const given: MessageOptions = readOptions(options, SELECTION);
  const { key, time, as = 'text' } = given;
  if (key !== undefined && !isField(key)) throw invalid('key must be a text or bytes');
  if (!['text', 'json', 'bytes'].includes(as)) throw invalid("as must be 'text', 'json' or 'bytes'");
  if (given.limit !== undefined && given.last !== undefined) throw invalid('use either limit or last');
  const number = (name: 'partition' | 'offset' | 'limit' | 'last'): number | null =>
    given[name] === undefined ? null : integer(given[name], name, 0, ANY_NUMBER);
  const selection = {
    partition: number('partition'),
    offset: number('offset'),
    time: time === undefined ? null : integer(Number(time), 'time', 0, ANY_NUMBER),
    key: key === undefined ? null : Buffer.from(key),
    limit: number('limit'),
    last: number('last'),
    atLeast: integer(given.atLeast, 'atLeast', 0, ANY_NUMBER),
  };
  return { selection, as };
}

/** Checks a message that a caller wants to send. */
export function readMessage(given: unknown): SentMessage {
  if (typeof given === 'string') return { key: null, value: given, partition: undefined };
  if (typeof given !== 'object' || given === null) throw invalid('a message must be a text, or an object with a value');
  return readNewMessage(given as NewMessage);
}

function readNewMessage(given: NewMessage & Pick<TopicMessage, 'rawKey' | 'rawHeaders'>): SentMessage {
  refuseUnknown(given, [...MESSAGE, ...RETURNED], 'member of a message');
  const { key = null, value, headers = {}, partition, timestamp, rawKey, rawHeaders } = given;
  if (key !== null && !isField(key)) throw invalid('key must be a text, bytes or null');
  if (typeof headers !== 'object' || (headers as unknown) === null) throw invalid('headers must be an object');
  return {
    key: key === null ? null : Buffer.from(unlessChanged(rawKey, key, 'rawKey')),
    value: readValue(value),
    headers: readHeaders(headers, rawHeaders),
    partition: partition === undefined ? undefined : integer(partition, 'partition', 0, [0, MAX_PARTITIONS]),
    ...(timestamp === undefined ? {} : { timestamp: integer(timestamp, 'timestamp', 0, ANY_NUMBER) }),
  };
}

function isField(value: unknown): value is string | Uint8Array {
  return typeof value === 'string' || value instanceof Uint8Array;
}

function readValue(value: unknown): string | Uint8Array | null {
  if (value === undefined) throw invalid('a message must have a value, which may be null');
  if (value === null || isField(value)) return value;
  const text = JSON.stringify(value) as string | undefined;
  if (text === undefined) throw invalid(`a message cannot have a ${typeof value} as its value`);
  return text;
}

function readHeaders(
  headers: NonNullable<NewMessage['headers']>,
  rawHeaders: TopicMessage['rawHeaders'],
): [string, string | Uint8Array][] {
  const raw = new Map(Object.entries(rawHeaders ?? {}));
  return Object.entries(headers).flatMap(([name, values]) => {
    const bytes = [raw.get(name)].flat();
    return [values].flat().map((value, at): [string, string | Uint8Array] => {
      if (!isField(value)) throw invalid(`header ${JSON.stringify(name)} must be a text or bytes`);
      return [name, unlessChanged(bytes[at], value, 'rawHeaders')];
    });
  });
}

/** The bytes that were read, unless the caller has replaced the text that was read with them. */
function unlessChanged(bytes: unknown, value: string | Uint8Array, member: string): string | Uint8Array {
  if (bytes === undefined) return value;
  if (!(bytes instanceof Uint8Array)) throw invalid(`${member} must be bytes`);
  return textOf(bytes) === value ? bytes : value;
}

export function shownMessage<Value>(message: ReadMessage, as: NonNullable<MessageOptions['as']>): TopicMessage<Value> {
  const { partition, offset, timestamp, key, value } = message;
  const headers = new Map<string, Uint8Array[]>();
  for (const [name, bytes] of message.headers) {
    const values = headers.get(name) ?? [];
    values.push(bytes ?? new Uint8Array(0));
    headers.set(name, values);
  }
  const notText = [...headers].filter(([, values]) => !values.every(isUtf8));
  return {
    ...{ partition, offset, timestamp, key: key === null ? null : textOf(key) },
    value: decode(message, value, as) as Value,
    headers: byName(headers, textOf),
    ...(key === null || isUtf8(key) ? {} : { rawKey: Uint8Array.from(key) }),
    ...(notText.length === 0 ? {} : { rawHeaders: byName(notText, (bytes) => Uint8Array.from(bytes)) }),
  };
}

function byName<Shown>(
  headers: Iterable<readonly [string, readonly Uint8Array[]]>,
  show: (bytes: Uint8Array) => Shown,
): Record<string, Shown | Shown[]> {
  const shown = Array.from(headers, ([name, values]) => [name, values.map(show)] as const);
  return Object.fromEntries(shown.map(([name, values]) => [name, values.length > 1 ? values : (values[0] as Shown)]));
}

function decode(
  { topic, partition, offset }: ReadMessage,
  value: Uint8Array | null,
  as: MessageOptions['as'],
): unknown {
  if (value === null) return null;
  if (as === 'bytes') return Uint8Array.from(value);
  const text = textOf(value);
  if (as === 'text') return text;
  try {
    return JSON.parse(text);
  } catch {
    throw invalid(`the message at offset ${offset} of partition ${partition} in topic ${topic} is not JSON`);
  }
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
}
