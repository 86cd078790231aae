/** Sends and reads messages through the service, with the library's argument and result types. */
import { readMessages, type PlainMessage } from '../../../cluster/kafka/helpers/new-messages.ts';
import {
  readSelection,
  SELECTION,
  shownMessage,
  type MessageOptions,
  type NewMessage,
  type TopicMessage,
} from '../../../cluster/kafka/helpers/topic-messages.ts';
import { decodedJson, parseShownJson } from '../../../base/text/exact-json.ts';
import {
  TopicCalls,
  type Message,
  type MessagesOptions,
  type SendOptions,
  type TracedMessage,
  type Written,
} from './api.ts';
import { checkArguments } from './arguments.ts';
import { hideOwnFrames } from './caller-stack.ts';

type Sendable = string | Uint8Array | NewMessage<unknown>;

/** A request may have 8 MiB. */
const PART_LENGTH = 2 * 1024 * 1024;

/** The messages of a topic. */
export class Topic extends TopicCalls {
  static {
    hideOwnFrames(this);
  }

  /**
   * Writes one or more messages, and resolves with their partitions and offsets once all in-sync replicas have them.
   */
  async send(messages: Sendable | readonly Sendable[], options: SendOptions = {}): Promise<Written[]> {
    checkArguments('send(messages, options)', arguments, 'waits');
    const written: Written[][] = [];
    for (const part of partsOf(encode(messages, options))) written.push(await this.sendEncoded(part, options));
    return written.flat();
  }

  /** Writes one message, and tells when each replica had it. */
  async trace(message: Sendable, options: SendOptions = {}): Promise<TracedMessage> {
    checkArguments('trace(message, options)', arguments, 'waits');
    const [encoded = {}] = encode([message], options);
    return this.traceEncoded(encoded, options);
  }

  /** The messages that consumers can read, sorted by partition and offset, with their values as bytes. */
  messages(options: MessageOptions & { as: 'bytes' }): Promise<TopicMessage<Uint8Array | null>[]>;
  /** The messages that consumers can read, with parsed or decoded values whose type you can specify. */
  messages<Value = unknown>(options: MessageOptions & { as: 'json' | 'schema' }): Promise<TopicMessage<Value>[]>;
  /** The messages that consumers can read, with their values as strings. Without options, returns all of them. */
  messages<Value = string | null>(options?: MessageOptions): Promise<TopicMessage<Value>[]>;
  async messages(options: MessageOptions = {}): Promise<TopicMessage<unknown>[]> {
    checkArguments('messages(options)', arguments, 'waits');
    const { selection, as } = readSelection(options, SELECTION);
    const sent = { ...options, key: base64Of(selection.key) ?? undefined, time: selection.time ?? undefined };
    const found = await this.messagesEncoded(sent as MessagesOptions);
    return found.map((message) => decode(message, this.name, as));
  }
}

function encode(given: unknown, { subject, keySubject }: SendOptions): Record<string, unknown>[] {
  const schemas = { key: keySubject === undefined ? null : {}, value: subject === undefined ? null : {} };
  const fieldOf = (message: PlainMessage, part: 'key' | 'value'): string | null => {
    const data = message.plain?.[part] ?? null;
    return base64Of(data === null ? message[part] : Buffer.from(decodedJson(data)));
  };
  return readMessages(given, schemas).map((message) => {
    const headers = new Map<string, (string | null)[]>();
    for (const [name, bytes] of message.headers ?? []) headers.getOrInsert(name, []).push(base64Of(bytes));
    return {
      keyBase64: fieldOf(message, 'key'),
      // The raw bytes replace this value, unless the message is a tombstone.
      value: null,
      base64: fieldOf(message, 'value'),
      headersBase64: Object.fromEntries(headers),
      partition: message.partition,
      timestamp: message.timestamp,
    };
  });
}

function* partsOf(messages: readonly object[]): Generator<object[]> {
  let part: object[] = [];
  let partLength = 0;
  for (const message of messages) {
    const { length } = JSON.stringify(message);
    if (part.length > 0 && partLength + length > PART_LENGTH) {
      yield part;
      part = [];
      partLength = 0;
    }
    part.push(message);
    partLength += length;
  }
  if (part.length > 0) yield part;
}

function decode(message: Message, topic: string, as: NonNullable<MessageOptions['as']>): TopicMessage<unknown> {
  const { partition, offset, timestamp, decodedKey, undecodable, schemaType, keySchemaType } = message;
  const headers = Object.entries(message.rawHeaders).flatMap(([name, values]) =>
    values.map((value): [string, Uint8Array | null] => [name, bytesOf(value)]),
  );
  const value = bytesOf(message.rawValue);
  const read = { topic, partition, offset, timestamp, key: bytesOf(message.rawKey), value, headers };
  if (as !== 'schema') return shownMessage(read, as);
  return {
    ...shownMessage(read, 'bytes'),
    ...(value !== null && { rawValue: value }),
    ...(undecodable === undefined ? { value: parseShownJson(schemaType, message.value ?? 'null') } : { undecodable }),
    ...(decodedKey !== undefined && { decodedKey: parseShownJson(keySchemaType, decodedKey) }),
  };
}

function base64Of(bytes: string | Uint8Array | null): string | null {
  return bytes === null ? null : Buffer.from(bytes).toString('base64');
}

function bytesOf(base64: string | null): Uint8Array | null {
  return base64 === null ? null : Uint8Array.from(Buffer.from(base64, 'base64'));
}
