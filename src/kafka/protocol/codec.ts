/**
 * Encodes and decodes messages from their tables of fields. For each message and version, it is determined once which
 * fields exist, and whether the version is flexible (KIP-482: compact lengths, tagged fields).
 */
import { must, unreachable } from '../../base/errors/assert.ts';
import { mayHaveBrokerIds, withShiftedIds } from './broker-ids.ts';
import { ByteReader, ByteWriter, MalformedMessage } from './bytes.ts';
import type { Draft, Field, Fields, Message, ScalarType } from './fields.ts';

/** The codec of one field in one version. */
interface Codec<Value = unknown> {
  read(from: ByteReader): Value;
  write(to: ByteWriter, value: Value): void;
}

export interface MessageCodec<Members extends Fields> {
  read(from: ByteReader): Message<Members>;
  write(to: ByteWriter, message: Draft<Members>): void;
}

interface Slot {
  readonly name: string;
  readonly field: Field<unknown>;
  readonly codec: Codec;
}

interface Form {
  readonly version: number;
  readonly flexible: boolean;
  readonly idShift: number;
}

/** `idShift`: the ids of brokers are lower by this in the bytes than in the messages. */
export function codecOf<Members extends Fields>(
  fields: Members,
  version: number,
  flexible: boolean,
  idShift = 0,
): MessageCodec<Members> {
  return structure(fields, { version, flexible, idShift }) as unknown as MessageCodec<Members>;
}

function structure(fields: Fields, form: Form): Codec<Record<string, unknown>> {
  const codec = plainStructure(fields, form);
  const withIds = form.idShift === 0 ? [] : Object.keys(fields).filter(mayHaveBrokerIds);
  if (withIds.length === 0) return codec;
  return {
    read: (from) => withShiftedIds(codec.read(from), withIds, form.idShift),
    write: (to, message) => codec.write(to, withShiftedIds(message, withIds, -form.idShift)),
  };
}

function plainStructure(fields: Fields, form: Form): Codec<Record<string, unknown>> {
  const { version, flexible } = form;
  const absent: [string, unknown][] = [];
  const slots: Slot[] = [];
  const tags = new Map<number, Slot>();
  for (const [name, field] of Object.entries(fields)) {
    absent.push([name, field.absent]);
    if (version < field.since || version > field.until) continue;
    const slot = { name, field, codec: codecOfField(field, form) };
    if (field.tag === undefined) slots.push(slot);
    else tags.set(field.tag, slot);
  }
  const template = Object.fromEntries(absent);
  return {
    read: (from) => {
      const message = { ...template };
      for (const { name, codec } of slots) message[name] = codec.read(from);
      if (flexible) readTags(from, tags, message);
      return message;
    },
    write: (to, message) => {
      for (const { name, field, codec } of slots) codec.write(to, message[name] ?? field.absent);
      if (!flexible) return;
      if (tags.size === 0) to.unsignedVarint(0);
      else writeTags(to, tags, message);
    },
  };
}

function readTags(from: ByteReader, tags: ReadonlyMap<number, Slot>, message: Record<string, unknown>): void {
  for (let left = from.unsignedVarint(); left > 0; left -= 1) {
    from.budget?.spendItems(1);
    const slot = tags.get(from.unsignedVarint());
    const value = from.bytes(from.unsignedVarint());
    if (slot !== undefined) message[slot.name] = slot.codec.read(new ByteReader(value, 0, from.budget));
  }
}

function writeTags(to: ByteWriter, tags: ReadonlyMap<number, Slot>, message: Record<string, unknown>): void {
  const said = [...tags].filter(([, { name, field }]) => !saysNothing(message[name], field));
  to.unsignedVarint(said.length);
  for (const [tag, { name, codec }] of said.sort(([a], [b]) => a - b)) {
    const value = new ByteWriter();
    codec.write(value, message[name]);
    const chunks = value.finish();
    to.unsignedVarint(tag);
    to.unsignedVarint(chunks.reduce((sum, chunk) => sum + chunk.byteLength, 0));
    for (const chunk of chunks) to.bytes(chunk);
  }
}

function saysNothing(value: unknown, { absent }: Field<unknown>): boolean {
  return value === undefined || value === absent || (Array.isArray(value) && value.length === 0);
}

function codecOfField(field: Field<unknown>, form: Form): Codec {
  const { flexible } = form;
  switch (field.kind) {
    case 'structure': {
      const fields = structure(must(field.members, 'members'), form) as Codec;
      return field.nullable && field.tag === undefined ? orNull(fields) : fields;
    }
    case 'list': {
      const { element, members = {} } = field;
      const item = element === undefined ? (structure(members, form) as Codec) : scalar(element, false, flexible);
      return list(item, field.nullable, flexible);
    }
    default:
      return scalar(field.kind, field.nullable, flexible);
  }
}

const IS_NULL = -1;
const IS_PRESENT = 1;

function orNull(codec: Codec): Codec {
  return {
    read: (from) => (from.int8() < 0 ? null : codec.read(from)),
    write: (to, value) => {
      to.int8(value === null ? IS_NULL : IS_PRESENT);
      if (value !== null) codec.write(to, value);
    },
  };
}

/** Encodes the length of a string, a list or bytes. -1: null. */
interface Length {
  read(from: ByteReader): number;
  write(to: ByteWriter, length: number): void;
}

const COMPACT: Length = {
  read: (from) => from.unsignedVarint() - 1,
  write: (to, length) => to.unsignedVarint(length + 1),
};
const SHORT: Length = {
  read: (from) => from.int16(),
  write: (to, length) => to.int16(length),
};
const LONG: Length = {
  read: (from) => from.int32(),
  write: (to, length) => to.int32(length),
};

function list(item: Codec, nullable: boolean, flexible: boolean): Codec<readonly unknown[] | null> {
  const length = flexible ? COMPACT : LONG;
  return {
    read: (from) => {
      const count = length.read(from);
      if (count < 0) return nullOr(nullable, []);
      // Each item takes at least one byte, so a larger count would reserve memory for nothing.
      if (count > from.left)
        throw new MalformedMessage(`an array claims ${count} items, but only ${from.left} bytes remain`);
      from.budget?.spendItems(count);
      const items: unknown[] = [];
      for (let number = 0; number < count; number += 1) items.push(item.read(from));
      return items;
    },
    write: (to, items) => {
      length.write(to, items === null ? -1 : items.length);
      for (const each of items ?? []) item.write(to, each);
    },
  };
}

/** Some clients send null for an empty list. */
function nullOr<T>(nullable: boolean, empty: T): T | null {
  return nullable ? null : empty;
}

function scalar(type: ScalarType, nullable: boolean, flexible: boolean): Codec {
  switch (type) {
    case 'int8':
    case 'int16':
    case 'uint16':
    case 'int32':
    case 'int64':
    case 'float64':
      return {
        read: (from) => from[type](),
        write: (to, value) => to[type](value as number),
      };
    case 'bool':
      return {
        read: (from) => from.int8() !== 0,
        write: (to, value) => to.int8(value === true ? 1 : 0),
      };
    case 'uuid':
      return {
        read: (from) => from.uuid(),
        write: (to, value) => to.uuid(value as string),
      };
    case 'string':
      return textCodec(flexible ? COMPACT : SHORT, nullable);
    case 'bytes':
      return bytesCodec(flexible ? COMPACT : LONG, nullable);
    default:
      return unreachable(type);
  }
}

/** The protocol's limit, also in versions whose lengths could express more. */
const MAX_TEXT_BYTES = 32_767;

function textCodec(length: Length, nullable: boolean): Codec<string | null> {
  return {
    read: (from) => {
      const size = length.read(from);
      if (size > MAX_TEXT_BYTES) throw new MalformedMessage(`a string may have at most ${MAX_TEXT_BYTES} bytes`);
      if (size > 0) from.budget?.spendBytes(size);
      if (size >= 0) return from.text(size);
      if (!nullable) throw new MalformedMessage('a non-nullable string is null');
      return null;
    },
    write: (to, value) => {
      const size = value === null ? -1 : Buffer.byteLength(value);
      length.write(to, Math.min(size, MAX_TEXT_BYTES));
      if (value === null) return;
      // Truncate, since a response may quote a request's string in a sentence, or with three bytes for each invalid
      // byte.
      if (size > MAX_TEXT_BYTES) to.bytes(Buffer.from(value).subarray(0, MAX_TEXT_BYTES));
      else to.text(value, size);
    },
  };
}

function bytesCodec(length: Length, nullable: boolean): Codec<Uint8Array | null> {
  return {
    read: (from) => {
      const size = length.read(from);
      // Only record batches are nullable. They stay outside the heap, while other bytes are stored as strings.
      if (!nullable && size > 0) from.budget?.spendBytes(size);
      return size < 0 ? nullOr(nullable, new Uint8Array(0)) : from.bytes(size);
    },
    write: (to, value) => {
      length.write(to, value === null ? -1 : value.byteLength);
      if (value !== null) to.bytes(value);
    },
  };
}
