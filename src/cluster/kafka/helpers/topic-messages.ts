/** Messages as users write and read them, and the options that select some of a topic. */
import { isUtf8 } from 'node:buffer';
import { types } from 'node:util';
import type { CopiedMessage } from '../../../kafka/broker/control/copy-records.ts';
import { invalid } from '../../../base/errors/errors.ts';
import { parseExactJson } from '../../../base/text/exact-json.ts';
import { printableJson } from '../../../base/text/printable.ts';
import type { Cursor, Selection } from '../../../kafka/client/collecting.ts';
import type { ReadMessage } from '../../../kafka/client/reading.ts';
import { isTopicId } from '../../../metadata/topic-id.ts';
import type { UsedSchema } from '../../../kafka/registry/codec.ts';
import { readFlag, readOptions, type Wait } from '../../../consensus/client/options.ts';
import { integer } from '../../../consensus/client/start-options.ts';

export interface NewMessage<Key = string | Uint8Array> {
  /** Messages with the same key go to the same partition, as with Kafka's producers. */
  key?: Key | null;
  /** Strings and bytes are written as they are, everything else as JSON. Null deletes the key in a compacted topic. */
  value: unknown;
  headers?: Readonly<Record<string, string | Uint8Array | null | readonly (string | Uint8Array | null)[]>>;
  /** The order of the headers, with a name for each value. An object alone puts names such as `2` first. */
  headerNames?: readonly string[];
  partition?: number;
  /** Milliseconds since 1970, or a date. Default: now. */
  timestamp?: number | Date;
}

export interface SendOptions extends Wait {
  /**
   * Which client family's default partitioner maps keys to partitions: 'java' (the default; also kafkajs, kafka-python,
   * franz-go), or 'librdkafka' (also confluent-kafka, node-rdkafka, kcat).
   */
  partitioner?: 'java' | 'librdkafka';
  /** Encodes the values with a schema of this subject in the registry, such as 'orders-value'. Null stays null. */
  subject?: string;
  /** The version of that subject. Default: the latest. */
  version?: number;
  /** The message type in a Protobuf schema of that subject. Default: the first. */
  messageType?: string;
  /** Encodes the keys with the latest schema of this subject. */
  keySubject?: string;
  /** Rejects with `TopicNotFound` instead of creating a missing topic. Default: false. */
  mustExist?: boolean;
}

export interface PartitionOffsets {
  partition: number;
  /** The offset of the oldest message that is kept. */
  start: number;
  /** The high watermark: the offset after the last replicated message. */
  end: number;
  /** Only while a transaction is open: consumers with `read_committed` get no message from this offset on. */
  lastStable?: number;
}

export interface TopicMessage<Value = string | null> {
  partition: number;
  offset: number;
  /** Milliseconds since 1970. */
  timestamp: number;
  key: string | null;
  value: Value;
  /** A header that occurs more than once has an array of values. */
  headers: Record<string, string | string[]>;
  /** With `asShown`: the name of each header, in the order in which they were written. */
  headerNames?: string[];
  /** The bytes of the key, if they are not text in UTF-8. */
  rawKey?: Uint8Array;
  /** The bytes of the value, if it was read as text and is not text in UTF-8, or with `as: 'schema'`. */
  rawValue?: Uint8Array;
  /** The bytes of those headers that are not text in UTF-8. Null: the header has no value, not even an empty one. */
  rawHeaders?: Record<string, Uint8Array | null | (Uint8Array | null)[]>;
  /** With `as: 'schema'`: the schema with which the value was decoded. */
  schema?: UsedSchema;
  /** With `as: 'schema'`: why the value was not decoded. It is then bytes. */
  undecodable?: string;
  /** This and the next fields are present only for a key that carries a schema id. */
  decodedKey?: unknown;
  keySchema?: UsedSchema;
  undecodableKey?: string;
}

export interface TracedMessage {
  partition: number;
  offset: number;
  /** Null if the leader changed during the call. */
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
  /**
   * Only messages that contain this string in their key, value or headers, ignoring case. Decoded values are searched
   * as JSON.
   */
  contains?: string;
  /** Only the oldest ones that match, at most this many. */
  limit?: number;
  /** Only the newest ones that match, at most this many. */
  last?: number;
  /** Waits until there are this many. Default: 0. */
  atLeast?: number;
  /**
   * The form of the values: 'text' (the default), 'json' (parsed; an integer that would be rounded becomes a `bigint`),
   * 'bytes' (a `Uint8Array`), or 'schema' (decoded with the schema registry).
   */
  as?: 'text' | 'json' | 'bytes' | 'schema';
}

export interface PageOptions extends MessageOptions {
  /** The `next` of the previous page, which was read with the same options. A new topic of the same name ignores it. */
  cursor?: string;
  /** Leaves out the partitions without a running leader, instead of waiting for one. Default: false. */
  partial?: boolean;
  /** A cursor. Reads only its partitions, from its offsets on. */
  after?: string;
  /**
   * `key` and `contains` also match what the console shows: decoded keys, bytes as hex, and indented JSON. Messages get
   * `headerNames`. Default: false.
   */
  asShown?: boolean;
}

export interface MessagePage<Value = string | null> {
  /** Differs from that of an earlier topic of the same name. */
  topicId: string;
  messages: TopicMessage<Value>[];
  /** The `cursor` for later messages, or with `last` for earlier ones. Null: there are no more. */
  next: string | null;
  /** The partitions that `partial` has left out. */
  withoutLeader: number[];
}

export interface TopicOffsets extends Pick<MessagePage, 'topicId' | 'withoutLeader'> {
  partitions: PartitionOffsets[];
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
  'contains',
  'limit',
  'last',
  'atLeast',
  'as',
];
export const PAGING: readonly (keyof PageOptions)[] = [...SELECTION, 'cursor', 'partial', 'after', 'asShown'];
const MAX_FILTER_LENGTH = 100;
const ANY_NUMBER = [0, Number.MAX_SAFE_INTEGER] as const;
export const PARTITIONS = [0, 2 ** 31 - 1] as const;

export function readSelection(
  options: unknown,
  names: readonly string[],
): {
  readonly selection: Selection;
  readonly as: NonNullable<MessageOptions['as']>;
  readonly contains: string;
  readonly partial: boolean;
  readonly asShown: boolean;
} {
  const given: PageOptions = readOptions(options, names);
  const { key, time } = given;
  if (key !== undefined && !isField(key)) throw invalid('key must be a string or bytes.');
  if (given.limit !== undefined && given.last !== undefined) throw invalid('Specify either limit or last, not both.');
  const number = (name: 'partition' | 'offset' | 'limit' | 'last'): number | null =>
    given[name] === undefined ? null : integer(given[name], name, 0, ANY_NUMBER);
  const selection = {
    partition: number('partition'),
    offset: number('offset'),
    time: time === undefined ? null : readTime(time, 'time'),
    key: key === undefined ? null : Buffer.from(key),
    limit: number('limit'),
    last: number('last'),
    atLeast: integer(given.atLeast, 'atLeast', 0, ANY_NUMBER),
    cursor: readCursor(given.cursor),
    after: readCursor(given.after),
  };
  const most = selection.limit ?? selection.last ?? Infinity;
  if (selection.atLeast > most)
    throw invalid(`atLeast is ${selection.atLeast}, but limit or last allows only ${most}.`);
  return { selection, ...readForm(given), partial: readFlag(given, 'partial'), asShown: readFlag(given, 'asShown') };
}

/** The names of the given options that leave out messages by their place or content. */
export function filtersOf({
  selection,
  contains,
}: Pick<ReturnType<typeof readSelection>, 'selection' | 'contains'>): string[] {
  const given = (['partition', 'offset', 'time', 'key'] as const).filter((name) => selection[name] !== null);
  return contains === '' ? given : [...given, 'contains'];
}

/** The filters with their values, such as ` matching { key: "tea" }`. Empty if there are none. */
export function describeFilters({ partition, offset, time, key }: Selection, contains: string): string {
  const shorten = (text: string): string =>
    text.length > MAX_FILTER_LENGTH ? `${text.slice(0, MAX_FILTER_LENGTH)}…` : text;
  const keyText = key && shorten(isUtf8(key) ? textOf(key) : `0x${Buffer.from(key).toString('hex')}`);
  const filters = Object.entries({ partition, offset, time, key: keyText, contains: shorten(contains) || null });
  const given = filters.flatMap(([name, value]) => (value === null ? [] : `${name}: ${printableJson(value)}`));
  return given.length === 0 ? '' : ` matching { ${given.join(', ')} }`;
}

/** The id of the topic, and then `.PARTITION-OFFSET` for each partition. It needs no escapes in a URL. */
export function cursorText({ topicId, offsets }: Cursor): string {
  return [topicId, ...Array.from(offsets, (place) => place.join('-'))].join('.');
}

function readCursor(text: unknown): Cursor | null {
  if (text === undefined) return null;
  const [topicId = '', ...places] = typeof text === 'string' ? text.split('.') : [];
  if (!isTopicId(topicId) || !places.every((place) => /^\d{1,10}-\d{1,16}$/.test(place))) {
    throw invalid('cursor must be the value that the previous page returned.');
  }
  return { topicId, offsets: new Map(places.map((place) => place.split('-').map(Number) as [number, number])) };
}

function readForm({ as = 'text', contains = '' }: MessageOptions): Required<Pick<MessageOptions, 'as' | 'contains'>> {
  if (!['text', 'json', 'bytes', 'schema'].includes(as))
    throw invalid("as must be 'text', 'json', 'bytes' or 'schema'.");
  if (typeof contains !== 'string') throw invalid('contains must be a string.');
  return { as, contains };
}

export function isField(value: unknown): value is string | Uint8Array {
  return typeof value === 'string' || types.isUint8Array(value);
}

/** Returns milliseconds since 1970. Also accepts a string of digits, as kafkajs uses. */
export function readTime(time: unknown, name: string): number {
  const isDigits = typeof time === 'bigint' || (typeof time === 'string' && /^\d+$/.test(time));
  const ms = types.isDate(time) || isDigits ? Number(time) : time;
  if (typeof ms === 'number' && Number.isSafeInteger(ms) && ms >= 0) return ms;
  throw invalid(`${name} must be a date, or an integer of milliseconds since 1970.`);
}

export function shownMessage<Value>(message: ReadMessage, as: 'text' | 'json' | 'bytes'): TopicMessage<Value> {
  const { partition, offset, timestamp, key, value } = message;
  const headers = new Map<string, (Uint8Array | null)[]>();
  for (const [name, bytes] of message.headers) {
    headers.getOrInsert(name, []).push(bytes);
  }
  const notText = [...headers].filter(([, values]) => !values.every((bytes) => bytes !== null && isUtf8(bytes)));
  return {
    partition,
    offset,
    timestamp,
    key: key === null ? null : textOf(key),
    value: decode(message, value, as) as Value,
    headers: byName(headers, (bytes) => (bytes === null ? '' : textOf(bytes))),
    ...(key === null || isUtf8(key) ? {} : { rawKey: Uint8Array.from(key) }),
    ...(as !== 'text' || value === null || isUtf8(value) ? {} : { rawValue: Uint8Array.from(value) }),
    ...(notText.length === 0 ? {} : { rawHeaders: byName(notText, (bytes) => bytes && Uint8Array.from(bytes)) }),
  };
}

function byName<Shown>(
  headers: Iterable<readonly [string, readonly (Uint8Array | null)[]]>,
  show: (bytes: Uint8Array | null) => Shown,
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
    return parseExactJson(text);
  } catch {
    throw invalid(`The message at offset ${offset} of partition ${partition} in topic "${topic}" is not JSON.`);
  }
}

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
}
