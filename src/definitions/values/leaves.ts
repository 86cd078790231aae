/** The table of the objects without children: dates, bytes, other typed arrays, and the values of Temporal. */
import { isDate, isUint8Array } from 'node:util/types';
import { hashResult } from '../../consensus/state-machine/result-hash.ts';
import type { LeafType } from './leaf-type.ts';
import { TEMPORAL_TYPES } from './temporal.ts';
import { TYPED_ARRAYS } from './typed-arrays.ts';

const DATE: LeafType<Date> = {
  name: 'Date',
  format: 1,
  is: isDate,
  copy: (date) => new Date(date.getTime()),
  toParts: (date) => [date.getTime()],
  toJson: (date) => date.toJSON(),
};

const BYTES: LeafType<Uint8Array> = {
  name: 'Uint8Array',
  format: 1,
  is: isUint8Array,
  copy: (bytes) => new Uint8Array(bytes),
  toParts: (bytes) => [bytes],
  hash: hashResult,
  toJson: (bytes) => bytes.toBase64(),
};

/** A copy is outside Node's pool, whose other bytes differ between replicas. */
const BUFFER: typeof BYTES = { ...BYTES, name: 'Buffer', copy: (bytes) => Buffer.from(new Uint8Array(bytes).buffer) };

export const LEAF_TYPES: readonly LeafType[] = [DATE, BYTES, BUFFER, ...TEMPORAL_TYPES, ...TYPED_ARRAYS];

const BY_NAME = new Map<unknown, LeafType>([
  ...LEAF_TYPES.map((type) => [type.name, type] as const),
  // The subclasses that the fake timers of Jest, Vitest and Sinon put in the place of `Date`.
  ['ClockDate', DATE],
  ['MockDate', DATE],
]);
/** In a node's thread, `Date` is a proxy, whose properties are slow to read. */
const DATE_PROTOTYPE: object = Date.prototype;

/** Undefined for any other value, also for an instance of a subclass. */
export function leafTypeOf(value: unknown): LeafType | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === DATE_PROTOTYPE) return isDate(value) ? DATE : undefined;
  if (prototype === Object.prototype || prototype === null || Array.isArray(value)) return undefined;
  const type = BY_NAME.get(classNameOf(prototype));
  return type?.is(value) === true ? type : undefined;
}

export function leafTypeNamed(name: unknown): LeafType | undefined {
  return BY_NAME.get(name);
}

export function classNameOf(prototype: { constructor?: { name: string } }): string | undefined {
  return prototype === DATE_PROTOTYPE ? 'Date' : prototype.constructor?.name;
}

export function needsFormat5(type: LeafType | undefined): type is LeafType & Required<Pick<LeafType, 'fromParts'>> {
  return type?.format === 5;
}

/** Node's own comparison finds any two Temporal values of one type equal. */
export function areEqualLeaves(one: object, other: object): boolean {
  const type = leafTypeOf(one);
  if (type === undefined || type !== leafTypeOf(other)) return false;
  const others = type.toParts(other);
  return type
    .toParts(one)
    .every((part, at) =>
      isUint8Array(part) ? Buffer.compare(part, others[at] as Uint8Array) === 0 : Object.is(part, others[at]),
    );
}
