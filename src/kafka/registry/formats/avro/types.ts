/** The types of an Avro schema. Named types can form cycles. */
import type { Json, Fields } from '../json-text.ts';

export const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const;

export type AvroType =
  | (Annotated & { readonly typeName: (typeof PRIMITIVES)[number] })
  | (Annotated & { readonly typeName: 'array'; readonly itemsType: AvroType })
  | (Annotated & { readonly typeName: 'map'; readonly valuesType: AvroType })
  | UnionType
  | NamedType;

export type NamedType = RecordType | EnumType | (Named & { readonly typeName: 'fixed'; readonly size: number });

interface Annotated {
  /** The fields that are not keywords of Avro, such as `logicalType`. */
  readonly properties: Fields;
}

export interface Named extends Annotated {
  /** A type's name includes its namespace, as its aliases do. */
  readonly name: string;
  readonly aliases: readonly string[];
  readonly doc: string | undefined;
}

export interface RecordType extends Named {
  readonly typeName: 'record';
  readonly isError: boolean;
  readonly fields: readonly Field[];
}

export interface EnumType extends Named {
  readonly typeName: 'enum';
  readonly symbols: readonly string[];
  readonly default: string | undefined;
}

export interface UnionType extends Annotated {
  readonly typeName: 'union';
  readonly types: readonly AvroType[];
}

export interface Field extends Named {
  readonly type: AvroType;
  readonly default: Json | undefined;
  readonly order: string;
}

export function isNamed(type: AvroType): type is NamedType {
  return 'name' in type;
}

export function nameOf(type: AvroType): string {
  return isNamed(type) ? type.name : type.typeName;
}

/** JSON has these numbers only as strings. */
export const NOT_FINITE: readonly unknown[] = ['NaN', 'Infinity', '-Infinity'];

export function isInteger(value: unknown, kind: 'int' | 'long'): value is number | bigint {
  if (typeof value !== 'bigint' && !Number.isInteger(value)) return false;
  const whole = BigInt(value as number | bigint);
  return BigInt.asIntN(kind === 'int' ? 32 : 64, whole) === whole;
}

export function splitName(fullName: string): readonly [namespace: string, name: string] {
  const dot = fullName.lastIndexOf('.');
  return [fullName.slice(0, Math.max(0, dot)), fullName.slice(dot + 1)];
}
