/** The forms of values in requests and responses. They become JSON Schema, and types in each launcher's language. */
import { clientLimits } from '../../consensus/client/limits.ts';

interface Marks {
  /** The field may be absent. */
  readonly isOptional?: boolean;
  readonly isNullable?: boolean;
  /** 0 or false means something different from an absent field. */
  readonly isZeroMeant?: boolean;
  readonly about?: string;
  /** Keywords of JSON Schema for a string or a number, such as `minimum`. */
  readonly limits?: Readonly<Record<string, number>>;
}

export type Fields = Readonly<Record<string, Shape>>;

export interface RecordShape extends Marks {
  readonly kind: 'record';
  readonly name: string;
  readonly fields: Fields;
}

export type Shape =
  | (Marks & { readonly kind: 'string' | 'int32' | 'int64' | 'number' | 'boolean' | 'bytes' | 'any' })
  | (Marks & { readonly kind: 'enum'; readonly words: readonly string[] })
  | (Marks & { readonly kind: 'list' | 'map'; readonly of: Shape })
  | (Marks & { readonly kind: 'either'; readonly choices: readonly Shape[] })
  | RecordShape;

export const string: Shape = { kind: 'string' };
/** A 32-bit integer. */
export const int32: Shape = { kind: 'int32' };
export const int64: Shape = { kind: 'int64' };
export const number: Shape = { kind: 'number' };
export const boolean: Shape = { kind: 'boolean' };
/** In Base64. */
export const bytes: Shape = { kind: 'bytes' };
export const any: Shape = { kind: 'any' };
export const requestId: Shape = { ...string, limits: { minLength: 1, maxLength: clientLimits.maxRequestIdBytes } };

export const enumOf = (...words: string[]): Shape => ({ kind: 'enum', words });
export const listOf = (of: Shape): Shape => ({ kind: 'list', of });
export const mapOf = (of: Shape): Shape => ({ kind: 'map', of });
export const either = (...choices: Shape[]): Shape => ({ kind: 'either', choices });
export const orNull = (shape: Shape): Shape => ({ ...shape, isNullable: true });
export const optional = (shape: Shape): Shape => ({ ...shape, isOptional: true });
export const orZero = (shape: Shape): Shape => ({ ...shape, isZeroMeant: true });
export const described = (shape: Shape, about: string): Shape => ({ ...shape, about });

/** An object whose fields the manual describes. */
export const object = mapOf(any);

/** Makes the compiler demand a shape for each field of the type. */
export type FieldsOf<Type> = Readonly<Record<keyof Type, Shape>>;

export function record<Type>(name: string, fields: FieldsOf<Type>): RecordShape {
  return { kind: 'record', name, fields };
}

/** All records in these shapes, each listed once and after the records that it contains. */
export function recordsIn(shapes: readonly Shape[]): RecordShape[] {
  const found = shapes.flatMap((shape) => {
    if (shape.kind === 'record') return [...recordsIn(Object.values(shape.fields)), shape];
    return recordsIn('of' in shape ? [shape.of] : 'choices' in shape ? shape.choices : []);
  });
  return [...new Map(found.map((shape) => [shape.name, shape])).values()];
}
