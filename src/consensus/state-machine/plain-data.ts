/**
 * Converts state machine results to JSON and back. Structured clone supports a few values that JSON lacks, and these
 * get a tagged form, `{"$": kind, "value": …}`. An object that has a field "$" itself is tagged as well. All other
 * values (functions, class instances, maps, dates) are refused, since a result must be the same before and after a
 * snapshot. Values nested deeper than every thread's stack allows are refused too.
 */
import { isUint8Array } from 'node:util/types';
import { assert } from '../../base/errors/assert.ts';

const TAG = '$';
const MAX_DEPTH = 500;
const PRIMITIVE_TYPES: ReadonlySet<string> = new Set(['string', 'boolean', 'number', 'undefined', 'bigint']);

export function toJson(value: unknown, depth = 0): unknown {
  switch (typeof value) {
    case 'string':
    case 'boolean':
      return value;
    case 'number':
      return Number.isFinite(value) && !Object.is(value, -0) ? value : tagged('number', numberText(value));
    case 'undefined':
      return tagged('undefined', null);
    case 'bigint':
      return tagged('bigint', String(value));
    default:
      return value === null ? null : objectToJson(value, depth + 1);
  }
}

export function fromJson(json: unknown, depth = 0): unknown {
  if (typeof json !== 'object' || json === null) return json;
  assertShallow(depth);
  const inner = (each: unknown): unknown => fromJson(each, depth + 1);
  if (Array.isArray(json)) return json.map(inner);
  const members = json as Record<string, unknown>;
  if (!Object.hasOwn(members, TAG)) return mapFields(members, inner);
  const value = members['value'];
  switch (members[TAG]) {
    case 'number':
      return Number(value);
    case 'undefined':
      return undefined;
    case 'bigint':
      return BigInt(value as string);
    case 'bytes':
      return new Uint8Array(Buffer.from(value as string, 'hex'));
    default:
      return mapFields(value as Record<string, unknown>, inner);
  }
}

/** Returns a deep copy, which later changes to `value` do not affect. Throws if `value` is not plain data. */
export function copyPlain(value: unknown, depth = 0): unknown {
  if (value === null || PRIMITIVE_TYPES.has(typeof value)) return value;
  assertShallow(depth + 1);
  if (isUint8Array(value)) return new Uint8Array(value);
  const inner = (each: unknown): unknown => copyPlain(each, depth + 1);
  return Array.isArray(value) ? Array.from(value, inner) : mapFields(plainObject(value), inner);
}

export function toHex({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString('hex');
}

function objectToJson(value: unknown, depth: number): unknown {
  assertShallow(depth);
  const inner = (each: unknown): unknown => toJson(each, depth);
  if (Array.isArray(value)) return Array.from(value, inner);
  if (isUint8Array(value)) return tagged('bytes', toHex(value));
  const members = mapFields(plainObject(value), inner);
  return Object.hasOwn(members, TAG) ? tagged('object', members) : members;
}

function plainObject(value: unknown): Record<string, unknown> {
  assert(isPlainObject(value), `a result must be plain data, which ${kindOf(value)} is not`);
  return value;
}

/** Names a value's type without calling into it, since its `toString` may do anything. */
function kindOf(value: unknown): string {
  return typeof value === 'object' ? Object.prototype.toString.call(value) : typeof value;
}

function assertShallow(depth: number): void {
  assert(depth <= MAX_DEPTH, `a result may be nested at most ${MAX_DEPTH} levels deep`);
}

function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

/** Defines properties rather than assigning them, so that '__proto__' is a name like any other. */
function mapFields(members: Record<string, unknown>, map: (value: unknown) => unknown): Record<string, unknown> {
  return Object.fromEntries(Object.entries(members).map(([name, value]) => [name, map(value)]));
}

function numberText(value: number): string {
  return Object.is(value, -0) ? '-0' : String(value);
}

function tagged(kind: string, value: unknown): Record<string, unknown> {
  return { [TAG]: kind, value };
}
