/** Messages as the service returns them. Long ones are truncated, which bounds the size of a response. */
import { isUtf8 } from 'node:buffer';
import { shownJson } from '../../base/text/exact-json.ts';
import type { TopicMessage, UsedSchema } from '../../index.ts';

export interface ServedDecoded {
  readonly schemaId: number;
  readonly schemaType: UsedSchema['type'];
  /** Only for Protobuf. */
  readonly messageType?: string;
  /** A string, so that long numbers keep their digits. */
  readonly json: string;
}

type Kept =
  | 'partition'
  | 'offset'
  | 'timestamp'
  | 'key'
  | 'value'
  | 'headers'
  | 'headerNames'
  | 'undecodable'
  | 'undecodableKey';

export interface ServedMessage extends Pick<TopicMessage, Kept> {
  readonly decoded?: ServedDecoded;
  readonly decodedKey?: ServedDecoded;
  /** The length of the whole value. */
  readonly valueBytes: number;
  /** The bytes of the value, if they are not text in UTF-8. */
  readonly base64?: string;
  /** The bytes of the key, if they are not text in UTF-8. */
  readonly keyBase64?: string;
  /** The bytes of those headers that are not text in UTF-8. Null: the header has no value. */
  readonly headersBase64?: Record<string, string | null | (string | null)[]>;
  /** True: the end of the value, or other parts, are missing. */
  readonly cut?: true;
}

type Decodings = Pick<ServedMessage, 'decoded' | 'decodedKey' | 'undecodable' | 'undecodableKey'>;
type Found = TopicMessage<Uint8Array | null> & { readonly decodings?: Decodings };

/**
 * Adds the decoded JSON to a message that was read with `as: 'schema'`. For plain text, the reason why it was not
 * decoded is omitted.
 */
export function withJson(message: TopicMessage<unknown>): Found {
  const { value, rawValue = null, schema, keySchema, decodedKey, undecodable, undecodableKey } = message;
  const isPlain = rawValue !== null && rawValue[0] !== 0 && isUtf8(rawValue);
  const served = (
    { id, type, messageType }: UsedSchema,
    data: unknown,
    stored: string | Uint8Array | null,
  ): ServedDecoded => {
    return {
      schemaId: id,
      schemaType: type,
      ...(messageType !== undefined && { messageType }),
      json: shownJson({ type }, data, stored),
    };
  };
  const decodings = {
    ...(schema && { decoded: served(schema, value, rawValue) }),
    ...(keySchema && { decodedKey: served(keySchema, decodedKey, message.rawKey ?? message.key) }),
    ...(undecodable !== undefined && !isPlain && { undecodable }),
    ...(undecodableKey !== undefined && { undecodableKey }),
  };
  return { ...message, value: rawValue, decodings };
}

/**
 * If the messages exceed `bytes` together, the longest ones are truncated to the same length. A single message is never
 * truncated.
 */
export function serveMessages(messages: readonly Found[], bytes: number): ServedMessage[] {
  const sizes = messages.map(sizeOf).sort((a, b) => a - b);
  let mostBytes = Infinity;
  let left = sizes.length === 1 ? Infinity : bytes;
  for (const [at, size] of sizes.entries()) {
    const share = Math.floor(left / (sizes.length - at));
    if (size > share) mostBytes = Math.min(mostBytes, share);
    left -= Math.min(size, mostBytes);
  }
  return messages.map((message) => serveMessage(message, mostBytes));
}

/** The message's size, counted as `Room` does. */
function sizeOf({ key, rawKey, value, headers, rawHeaders, decodings }: Found): number {
  const { decoded, decodedKey } = decodings ?? {};
  const values = Object.values({ ...headers, ...rawHeaders }).flat();
  const fields = [rawKey ?? key, value, decoded?.json, decodedKey?.json, ...Object.keys(headers), ...values];
  return fields.reduce((sum, field) => sum + (field?.length ?? 0), 0);
}

/**
 * Each message keeps at most this many bytes. They are spent on its key first, then on its headers, what was decoded,
 * and its value.
 */
function serveMessage(message: Found, mostBytes: number): ServedMessage {
  const { partition, offset, timestamp, headerNames } = message;
  const room = new Room(mostBytes);
  const served = {
    partition,
    offset,
    timestamp,
    ...keyOf(message, room),
    ...headersOf(message, room),
    ...decodingsOf(message.decodings ?? {}, room),
    ...valueOf(message.value, room),
  };
  if (room.wasTooSmall) return { ...served, cut: true };
  return headerNames === undefined ? served : { ...served, headerNames };
}

function decodingsOf({ decoded, decodedKey, undecodable, undecodableKey }: Decodings, room: Room): Decodings {
  return {
    ...(decodedKey && { decodedKey: { ...decodedKey, json: room.text(decodedKey.json) } }),
    ...(decoded && { decoded: { ...decoded, json: room.text(decoded.json) } }),
    ...(undecodableKey !== undefined && { undecodableKey }),
    ...(undecodable !== undefined && { undecodable }),
  };
}

function keyOf(
  { key, rawKey }: Pick<TopicMessage, 'key' | 'rawKey'>,
  room: Room,
): Pick<ServedMessage, 'key' | 'keyBase64'> {
  if (rawKey === undefined) return { key: key === null ? null : room.text(key) };
  const part = room.bytes(rawKey, false);
  return { key: part.toString(), keyBase64: part.toString('base64') };
}

function headersOf(
  { headers, rawHeaders = {} }: Pick<TopicMessage, 'headers' | 'rawHeaders'>,
  room: Room,
): Pick<ServedMessage, 'headers' | 'headersBase64'> {
  const raw = new Map(Object.entries(rawHeaders));
  const texts: [string, string | string[]][] = [];
  const base64: [string, string | null | (string | null)[]][] = [];
  for (const [name, values] of Object.entries(headers)) {
    if (!room.has(name.length)) continue;
    const bytes = raw.get(name);
    if (bytes === undefined) texts.push([name, each(values, (text) => room.text(text))]);
    else {
      const parts = each(bytes, (value) => value && room.bytes(value, false));
      texts.push([name, each(parts, (part) => part?.toString() ?? '')]);
      base64.push([name, each(parts, (part) => part?.toString('base64') ?? null)]);
    }
  }
  const served = { headers: Object.fromEntries(texts) };
  return base64.length === 0 ? served : { ...served, headersBase64: Object.fromEntries(base64) };
}

function each<From, To>(values: From | From[], change: (value: From) => To): To | To[] {
  return Array.isArray(values) ? values.map(change) : change(values);
}

function valueOf(value: Uint8Array | null, room: Room): Pick<ServedMessage, 'value' | 'valueBytes' | 'base64'> {
  if (value === null) return { value: null, valueBytes: 0 };
  const isText = isUtf8(value);
  const part = room.bytes(value, isText);
  const served = { value: part.toString(), valueBytes: value.length };
  return isText ? served : { ...served, base64: part.toString('base64') };
}

/** How much of a message still fits. */
class Room {
  wasTooSmall = false;
  #left: number;

  constructor(bytes: number) {
    this.#left = bytes;
  }

  has(length: number): boolean {
    return this.#take(length) === length;
  }

  text(text: string): string {
    return text.slice(0, this.#take(text.length));
  }

  /** Never splits a UTF-8 character. */
  bytes(bytes: Uint8Array, isText: boolean): Buffer {
    let end = this.#take(bytes.length);
    while (isText && isInsideCharacter(bytes[end])) end -= 1;
    return Buffer.from(bytes.buffer, bytes.byteOffset, end);
  }

  #take(length: number): number {
    const taken = Math.min(length, this.#left);
    if (taken < length) this.wasTooSmall = true;
    this.#left -= taken;
    return taken;
  }
}

function isInsideCharacter(byte: number | undefined): boolean {
  return byte !== undefined && (byte & 0xc0) === 0x80;
}
