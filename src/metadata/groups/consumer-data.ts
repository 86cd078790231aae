/**
 * What consumers exchange under the classic protocol: their subscriptions and assignments. Kafka clients send them as
 * bytes, in Kafka's ConsumerProtocolSubscription and ConsumerProtocolAssignment. Members that use this program's own
 * API have `{"topics":["orders"]}` and `{"partitions":{"orders":[0,1]}}`.
 */
import { canonicalJson } from '../../consensus/state-machine/canonical-json.ts';
import type { Assignment } from './assignors.ts';
import { bytesToText, textToBytes } from './bytes-as-text.ts';

export interface Subscription {
  readonly topics: readonly string[];
  /** The partitions that the member still owns, by topic name. Older clients revoke all of them before they join. */
  readonly owned: Assignment;
  readonly rackId?: string;
}

/** The newest version of Kafka's formats. */
const NEWEST_VERSION = 3;
/** The versions of a subscription that introduced these fields. */
const KNOWS_OWNED = 1;
const KNOWS_RACK = 3;

const decoder = new TextDecoder();
const encoder = new TextEncoder();

/** Null: it cannot be read. */
export function readSubscription(metadata: string): Subscription | null {
  const topics = topicsInJson(metadata);
  if (topics !== null) return { topics, owned: {} };
  return readBytes(metadata, (reader) => {
    const version = reader.int16();
    const names = reader.list(() => reader.text());
    reader.bytes();
    // Some clients claim a newer version than the one that they write.
    const owned = version >= KNOWS_OWNED && !reader.isAtEnd ? readPartitions(reader) : {};
    if (version < KNOWS_RACK || reader.isAtEnd) return { topics: names, owned };
    reader.int32(); // the generation of the owned partitions
    const rackId = reader.nullableText();
    return { topics: names, owned, ...(rackId === null ? {} : { rackId }) };
  });
}

/**
 * Null: it cannot be read, or an assignor of the client has added data that only this assignor understands.
 * `ignoresUserData`: such data does not matter to the caller.
 */
export function readAssignment(assignment: string, { ignoresUserData = false } = {}): Assignment | null {
  if (assignment === '') return {};
  const json = partitionsInJson(assignment);
  if (json !== null) return json;
  return readBytes(assignment, (reader) => {
    reader.int16();
    const partitions = readPartitions(reader);
    return ignoresUserData || reader.isAtEnd || reader.bytes() === 0 ? partitions : null;
  });
}

/** Writes an assignment in the form in which the member has sent its subscription. */
export function writeAssignment(partitions: Assignment, metadata: string): string {
  if (topicsInJson(metadata) !== null) return canonicalJson({ partitions });
  const version = readBytes(metadata, (reader) => reader.int16()) ?? 0;
  const topics = Object.entries(partitions);
  const bytes: number[] = [];
  pushInteger(bytes, 2, Math.min(version, NEWEST_VERSION));
  pushInteger(bytes, 4, topics.length);
  for (const [topic, numbers] of topics) {
    pushText(bytes, topic);
    pushInteger(bytes, 4, numbers.length);
    for (const number of numbers) pushInteger(bytes, 4, number);
  }
  pushInteger(bytes, 4, -1); // no data of an assignor
  return bytesToText(Uint8Array.from(bytes));
}

/** The subscription of a consumer that has just started. It has version 3, since librdkafka can crash on version 0. */
export function writeSubscription(topics: readonly string[]): string {
  const bytes: number[] = [];
  pushInteger(bytes, 2, KNOWS_RACK);
  pushInteger(bytes, 4, topics.length);
  for (const topic of topics) pushText(bytes, topic);
  pushInteger(bytes, 4, 0); // empty data of an assignor
  pushInteger(bytes, 4, 0); // no owned partitions
  pushInteger(bytes, 4, -1); // no generation
  pushText(bytes, ''); // no rack
  return bytesToText(Uint8Array.from(bytes));
}

function pushText(bytes: number[], text: string): void {
  const encoded = encoder.encode(text);
  pushInteger(bytes, 2, encoded.length);
  bytes.push(...encoded);
}

/** Appends a big-endian integer. */
function pushInteger(bytes: number[], length: number, value: number): void {
  for (let shift = 8 * (length - 1); shift >= 0; shift -= 8) bytes.push((value >> shift) & 0xff);
}

/** Returns null if the string is not a JSON subscription. */
export function topicsInJson(metadata: string): readonly string[] | null {
  const topics = memberOfJson(metadata, 'topics');
  return isListOf(topics, (topic) => typeof topic === 'string') ? (topics as string[]) : null;
}

/** Returns null if the string is not a JSON assignment. Fields that are not arrays of partitions are omitted. */
export function partitionsInJson(assignment: string): Assignment | null {
  const partitions = memberOfJson(assignment, 'partitions');
  if (typeof partitions !== 'object' || partitions === null) return null;
  const isPartition = (number: unknown): boolean => Number.isSafeInteger(number) && (number as number) >= 0;
  return Object.fromEntries(
    Object.entries(partitions as Record<string, unknown>).filter(([, list]) => isListOf(list, isPartition)),
  ) as Assignment;
}

/** Reads only the beginning of Kafka's subscription, which all versions share. Null: it cannot be read. */
export function topicsInBytes(metadata: string): readonly string[] | null {
  return readBytes(metadata, (reader) => {
    reader.int16();
    return reader.list(() => reader.text());
  });
}

function memberOfJson(text: string, name: string): unknown {
  // Every member has an empty assignment at first, and a parse exception would be the most expensive step here.
  if (text === '') return undefined;
  try {
    const json: unknown = JSON.parse(text);
    if (typeof json === 'object' && json !== null && Object.hasOwn(json, name)) return (json as never)[name];
  } catch {
    // The text is not JSON, but the client's own.
  }
  return undefined;
}

function isListOf(value: unknown, fits: (element: unknown) => boolean): boolean {
  return Array.isArray(value) && value.every(fits);
}

function readPartitions(reader: Reader): Assignment {
  return Object.fromEntries(reader.list(() => [reader.text(), reader.list(() => reader.int32())] as const));
}

function readBytes<Value>(text: string, read: (reader: Reader) => Value | null): Value | null {
  try {
    return read(new Reader(textToBytes(text)));
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Throws a `RangeError` beyond the end of the bytes, and for a length below 0. */
class Reader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  int16(): number {
    this.#at += 2;
    return this.#view.getInt16(this.#at - 2);
  }

  int32(): number {
    this.#at += 4;
    return this.#view.getInt32(this.#at - 4);
  }

  text(): string {
    return decoder.decode(this.#take(this.int16()));
  }

  nullableText(): string | null {
    const length = this.int16();
    return length === -1 ? null : decoder.decode(this.#take(length));
  }

  /** Skips bytes that may be null, and returns their number. */
  bytes(): number {
    return this.#take(Math.max(0, this.int32())).length;
  }

  list<Value>(read: () => Value): Value[] {
    const count = this.int32();
    if (count < 0) throw new RangeError('an array must not be null');
    const values: Value[] = [];
    while (values.length < count) values.push(read());
    return values;
  }

  #take(length: number): Uint8Array {
    const end = this.#at + length;
    if (length < 0 || end > this.#bytes.length) throw new RangeError('unexpected end of data');
    this.#at = end;
    return this.#bytes.subarray(end - length, end);
  }
}
