/**
 * Decodes a message's bytes into plain data. The decoders that protobufjs generates are not used: they cannot limit the
 * number of values, and they would put names from an untrusted schema into code.
 */
import protobuf from 'protobufjs';
import { InvalidData } from '../format.ts';
import { MAX_DECODED_VALUES, MAX_DEPTH } from '../limits.ts';
import { GROUP_END, GROUP_START, shortenFloat, WITH_LENGTH, type Scalar } from './scalars.ts';
import { findMapFields, wireTypeOf, type LinkedField, type MessageType } from './types.ts';

/** The fields that were read. A later part of the bytes can still add to them, or replace them. */
interface Draft {
  readonly values: Map<LinkedField, unknown>;
  oneofs?: Map<string, LinkedField>;
}

/** `fillsDefaults`: whether absent fields without presence get their default. */
export function decodeMessage(type: MessageType, bytes: Uint8Array, fillsDefaults = true): Record<string, unknown> {
  const decoder = new Decoder(bytes, fillsDefaults);
  try {
    return decoder.finish(type, decoder.read(type, { values: new Map() }, 1));
  } catch (error) {
    if (error instanceof InvalidData) throw error;
    const reason = error instanceof RangeError ? 'they are truncated' : (error as Error).message;
    throw new InvalidData(`the bytes are not a ${type.fullName}: ${reason}`);
  }
}

class Decoder {
  readonly #reader: protobuf.Reader;
  readonly #fillsDefaults: boolean;
  #values = 0;

  constructor(bytes: Uint8Array, fillsDefaults: boolean) {
    this.#reader = protobuf.Reader.create(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
    this.#fillsDefaults = fillsDefaults;
  }

  /** `endTag`: the tag that ends a group. */
  read(type: MessageType, draft: Draft, depth: number, endTag?: number): Draft {
    if (depth > MAX_DEPTH) throw new InvalidData(`the message is nested deeper than ${MAX_DEPTH} levels`);
    const reader = this.#reader;
    while (endTag !== undefined || reader.pos < reader.len) {
      const tag = reader.tag();
      if (tag === endTag) break;
      const field = type.byNumber.get(tag >>> 3);
      const wireType = tag & 7;
      if (field === undefined) reader.skipType(wireType, depth, tag >>> 3);
      else if (fits(field, wireType)) this.#readField(field, draft, depth, wireType === GROUP_START);
      else if (wireType === WITH_LENGTH && field.isRepeated && !field.isDelimited) {
        this.#withinLength(() => {
          while (reader.pos < reader.len) this.#readField(field, draft, depth);
        });
      } else throw new Error(`the field ${field.name} was not written as ${field.type.fullName}`);
    }
    return draft;
  }

  finish(type: MessageType, { values }: Draft): Record<string, unknown> {
    const missing = type.alwaysPresent.filter((field) => !values.has(field));
    const required = missing.find((field) => field.isRequired);
    if (required !== undefined) throw new Error(`the required field ${type.fullName}.${required.name} is missing`);
    if (!this.#fillsDefaults) this.#count(missing.length);
    const fields = [...values.keys(), ...(this.#fillsDefaults ? missing : [])].sort((a, b) => a.position - b.position);
    return Object.fromEntries(fields.map((field) => [field.name, this.#finishField(field, values.get(field))]));
  }

  #finishField(field: LinkedField, read: unknown): unknown {
    if (!field.isRepeated) return this.#finishValue(field, read);
    this.#count();
    const items = (read ?? []) as unknown[];
    const map = findMapFields(field);
    if (map === undefined) return items.map((item) => this.#finishValue(field, item));
    const finishEntry = ({ values }: Draft): [string, unknown] => [
      String(this.#finishValue(map.key, values.get(map.key))),
      this.#finishValue(map.value, values.get(map.value)),
    ];
    return Object.fromEntries((items as Draft[]).map(finishEntry));
  }

  #finishValue({ type }: LinkedField, read: unknown): unknown {
    if (read === undefined) this.#count();
    if (type.kind === 'message') return this.finish(type, (read as Draft | undefined) ?? { values: new Map() });
    if (type.kind === 'scalar') return read ?? defaultOf(type.fullName);
    const number = (read as number | undefined) ?? 0;
    return type.names.get(number) ?? number;
  }

  #readField(field: LinkedField, draft: Draft, depth: number, isDelimited = false): void {
    this.#count();
    const { values } = draft;
    const { oneof } = field.declaration;
    if (oneof !== undefined) {
      const rival = (draft.oneofs ??= new Map<string, LinkedField>()).get(oneof);
      if (rival !== undefined && rival !== field) values.delete(rival);
      draft.oneofs.set(oneof, field);
    }
    const earlier = values.get(field);
    const value = this.#readValue(field, field.isRepeated ? undefined : earlier, depth, isDelimited);
    if (field.isRepeated && Array.isArray(earlier)) earlier.push(value);
    else values.set(field, field.isRepeated ? [value] : value);
  }

  #readValue({ type, declaration }: LinkedField, earlier: unknown, depth: number, isDelimited: boolean): unknown {
    if (type.kind === 'enum') return this.#reader.int32();
    if (type.kind === 'scalar') return readScalar(this.#reader, type.fullName);
    const draft = (earlier as Draft | undefined) ?? { values: new Map() };
    if (isDelimited) this.read(type, draft, depth + 1, declaration.number * 8 + GROUP_END);
    else this.#withinLength(() => this.read(type, draft, depth + 1));
    return draft;
  }

  #withinLength(read: () => void): void {
    const reader = this.#reader;
    const outerEnd = reader.len;
    const end = reader.size() + reader.pos;
    if (end > outerEnd) throw new RangeError();
    reader.len = end;
    read();
    if (reader.pos !== end) throw new RangeError();
    reader.len = outerEnd;
  }

  #count(values = 1): void {
    this.#values += values;
    if (this.#values > MAX_DECODED_VALUES)
      throw new InvalidData(`the message has more than ${MAX_DECODED_VALUES} values`);
  }
}

/** Confluent stores the group of a descriptor as a plain message, so a message can always come as a group. */
function fits(field: LinkedField, wireType: number): boolean {
  return wireType === wireTypeOf(field) || (wireType === GROUP_START && field.type.kind === 'message');
}

function defaultOf(type: Scalar): unknown {
  if (type === 'bytes') return new Uint8Array();
  if (type === 'string') return '';
  return type === 'bool' ? false : 0;
}

function readScalar(reader: protobuf.Reader, type: Scalar): unknown {
  if (type === 'string') return reader.stringVerify();
  if (type === 'bytes') return new Uint8Array(reader.bytes());
  const value = reader[type]();
  if (typeof value === 'object') {
    const long = (BigInt(value.high) << 32n) | BigInt(value.low >>> 0);
    const exact = value.unsigned ? BigInt.asUintN(64, long) : long;
    return Number.isSafeInteger(Number(exact)) ? Number(exact) : exact;
  }
  if (typeof value === 'boolean') return value;
  // JSON has no such numbers. These strings are the ones of Protobuf's own mapping to JSON.
  if (!Number.isFinite(value)) return String(value);
  return type === 'float' ? shortenFloat(value) : value;
}
