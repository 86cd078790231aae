/** Turns plain data into the bytes of a message. It refuses what does not fit, where protobufjs would convert it. */
import { types } from 'node:util';
import protobuf from 'protobufjs';
import { isPlainObject } from '../../../../base/input/objects.ts';
import { InvalidData } from '../format.ts';
import { MAX_DEPTH } from '../limits.ts';
import { nearestFloat, withExactNumbers } from '../typed-numbers.ts';
import { MAX_FIELD_NUMBER } from './file.ts';
import { GROUP_END, WITH_LENGTH, type Scalar } from './scalars.ts';
import { findMapFields, wireTypeOf, type LinkedField, type MessageType } from './types.ts';

interface Scope {
  readonly writer: protobuf.Writer;
  readonly path: string;
  readonly depth: number;
}

const MAX_NAMED_FIELDS = 8;

type Primitive = number | bigint | boolean | string | Uint8Array;

export function encodeMessage(type: MessageType, value: unknown): Uint8Array {
  const writer = protobuf.Writer.create();
  writeMessage(type, withExactNumbers(value), { writer, path: 'value', depth: 1 });
  return writer.finish();
}

function unfit({ path }: Scope, reason: string): InvalidData {
  return new InvalidData(`${path} ${reason}`);
}

/** `type`: absent for a map. */
function entriesOf(value: unknown, context: Scope, type?: MessageType): [string, unknown][] {
  if (isPlainObject(value)) return Object.entries(value);
  if (type === undefined) throw unfit(context, 'must be an object with the entries of the map');
  const names = [...new Set(type.byName.values().map(({ name }) => name))];
  const listed = `${names.slice(0, MAX_NAMED_FIELDS).join(', ') || 'none'}${names.length > MAX_NAMED_FIELDS ? ', …' : ''}`;
  throw unfit(context, `must be an object with the fields of ${type.fullName}: ${listed}`);
}

function writeMessage(type: MessageType, value: unknown, context: Scope): void {
  if (context.depth > MAX_DEPTH) throw new InvalidData(`the value is nested deeper than ${MAX_DEPTH} levels`);
  const given = new Map<LinkedField, unknown>();
  const oneofs = new Map<string | undefined, string>();
  for (const [name, member] of entriesOf(value, context, type)) {
    const field = type.byName.get(name);
    if (field === undefined)
      throw unfit(context, `has ${JSON.stringify(name)}, which is not a field of ${type.fullName}`);
    if (member === undefined || member === null) continue;
    const { oneof } = field.declaration;
    const rival = oneofs.get(oneof);
    if (rival !== undefined) throw unfit(context, `has both ${rival} and ${name}, which belong to the same oneof`);
    if (oneof !== undefined) oneofs.set(oneof, name);
    given.set(field, member);
  }
  const missing = type.alwaysPresent.find((field) => field.isRequired && !given.has(field));
  if (missing !== undefined) throw unfit(context, `lacks the required field ${missing.name}`);
  for (const [field, member] of [...given].sort(([a], [b]) => a.declaration.number - b.declaration.number)) {
    writeField(field, member, { ...context, path: `${context.path}.${field.name}` });
  }
}

function writeField(field: LinkedField, value: unknown, context: Scope): void {
  const map = findMapFields(field);
  if (map !== undefined) writeMap(field, map, value, context);
  else if (field.isRepeated) writeList(field, value, context);
  else if (field.hasPresence || !isDefault(check(field, value, context))) writeTagged(field, value, context);
}

function isDefault(value: Primitive): boolean {
  return typeof value === 'object' ? value.length === 0 : [0, 0n, false, ''].some((zero) => Object.is(zero, value));
}

function writeMap(field: LinkedField, map: Record<'key' | 'value', LinkedField>, value: unknown, context: Scope): void {
  const hasFlags = map.key.type.fullName === 'bool';
  for (const [key, member] of entriesOf(value, context)) {
    const path = `${context.path}[${JSON.stringify(key)}]`;
    const typedKey = hasFlags && /^(true|false)$/.test(key) ? key === 'true' : key;
    writeTag(field, WITH_LENGTH, context).fork();
    writeTagged(map.key, typedKey, { ...context, path: `the key of ${path}` });
    writeTagged(map.value, member, { ...context, path, depth: context.depth + 1 });
    context.writer.ldelim();
  }
}

function writeList(field: LinkedField, value: unknown, context: Scope): void {
  if (!Array.isArray(value)) throw unfit(context, 'must be an array');
  const isPacked = field.isPacked && value.length > 0;
  if (isPacked) writeTag(field, WITH_LENGTH, context).fork();
  for (const [index, item] of value.entries()) {
    (isPacked ? writePrimitive : writeTagged)(field, item, { ...context, path: `${context.path}[${index}]` });
  }
  if (isPacked) context.writer.ldelim();
}

function writeTag(field: LinkedField, wireType: number, context: Scope): protobuf.Writer {
  const { number } = field.declaration;
  if (number < 1 || number > MAX_FIELD_NUMBER)
    throw unfit(context, `has the number ${number}, which cannot be written`);
  return context.writer.uint32(number * 8 + wireType);
}

function writeTagged(field: LinkedField, value: unknown, context: Scope): void {
  const writer = writeTag(field, wireTypeOf(field), context);
  if (field.type.kind !== 'message') {
    writePrimitive(field, value, context);
    return;
  }
  if (!field.isDelimited) writer.fork();
  writeMessage(field.type, value, { ...context, depth: context.depth + 1 });
  if (field.isDelimited) writeTag(field, GROUP_END, context);
  else writer.ldelim();
}

function writePrimitive(field: LinkedField, value: unknown, context: Scope): void {
  const checked = check(field, value, context);
  const method = field.type.kind === 'scalar' ? field.type.fullName : 'int32';
  const halves = (long: bigint): object => ({ low: Number(long & 0xffffffffn), high: Number(long >> 32n) });
  context.writer[method]((typeof checked === 'bigint' ? halves(checked) : checked) as never);
}

function check({ type }: LinkedField, value: unknown, context: Scope): Primitive {
  if (type.kind === 'scalar') {
    const checked = toScalar(type.fullName, value);
    if (checked === undefined) throw unfit(context, `must be ${describe(type.fullName)}`);
    if (typeof checked === 'string' && !checked.isWellFormed()) throw unfit(context, 'contains a lone surrogate');
    return checked;
  }
  const number =
    typeof value === 'string' && type.kind === 'enum' ? type.numbers.get(value) : toInteger('int32', value);
  if (number === undefined) throw unfit(context, `must be a name or a number of the enum ${type.fullName}`);
  return number;
}

function describe(type: Scalar): string {
  if (type === 'bytes') return 'a Uint8Array or base64 text';
  if (type === 'bool') return 'true or false';
  if (type === 'string') return 'a string';
  if (type === 'float' || type === 'double') return `a number that fits into a ${type}`;
  return `an integer that fits into ${type}${type.endsWith('64') ? '; past 2^53, pass a bigint or digits' : ''}`;
}

/** Returns undefined if the value does not fit. */
function toScalar(type: Scalar, value: unknown): Primitive | undefined {
  if (type === 'string') return typeof value === 'string' ? value : undefined;
  if (type === 'bool') return typeof value === 'boolean' ? value : undefined;
  if (type === 'bytes') return toBytes(value);
  return type === 'float' || type === 'double' ? nearestFloat(value, type) : toInteger(type, value);
}

function toBytes(value: unknown): Uint8Array | undefined {
  if (types.isUint8Array(value)) return value;
  if (typeof value !== 'string') return undefined;
  const bytes = Buffer.from(value, 'base64');
  return bytes.toString('base64') === value.padEnd(Math.ceil(value.length / 4) * 4, '=') ? bytes : undefined;
}

function toInteger(type: Scalar, value: unknown): number | bigint | undefined {
  const isDigits = typeof value === 'string' && /^-?\d{1,20}$/.test(value);
  if (typeof value !== 'bigint' && !isDigits && !Number.isSafeInteger(value)) return undefined;
  const integer = BigInt(value as bigint | number | string);
  const bits = Number(type.slice(-2));
  if (integer !== (/^[uf]/.test(type) ? BigInt.asUintN(bits, integer) : BigInt.asIntN(bits, integer))) return undefined;
  return bits === 64 ? integer : Number(integer);
}
