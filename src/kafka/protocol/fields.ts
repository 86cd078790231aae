/**
 * The fields of Kafka's messages: the type of each, and the versions that have it. From tables of such fields
 * (`schemas/`) follow the types of the messages and, through `codec.ts`, their encoding in both directions.
 */

export type ScalarType =
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'int64'
  | 'float64'
  | 'bool'
  | 'uuid'
  | 'string'
  | 'bytes';

/**
 * `Value` is the field's type in a decoded message. `Given` is its type for encoding, in which optional fields may be
 * missing.
 */
export interface Field<Value, Given = Value> {
  readonly kind: ScalarType | 'structure' | 'list';
  /** The first and last version that has the field. */
  readonly since: number;
  readonly until: number;
  readonly nullable: boolean;
  /** The value in versions that do not have the field. */
  readonly absent: Value;
  /**
   * For tagged fields, which only flexible versions have. They follow all other fields, and are written only if they
   * differ from `absent`.
   */
  readonly tag?: number;
  /** The nested fields of a structure or an array of structures. */
  readonly members?: Fields;
  /** The element type of an array of scalars. */
  readonly element?: ScalarType;
  /** Exists only for type inference. */
  readonly given?: Given;
}

/** A field that may be missing when a message is written. */
export interface OptionalField<Value, Given = Value> extends Field<Value, Given> {
  readonly optional: true;
}

export type Fields = Readonly<Record<string, Field<unknown>>>;

/** The type of a message with these fields, as read. */
export type Message<Members extends Fields> = {
  readonly [Name in keyof Members]: Members[Name] extends Field<infer Value, infer _> ? Value : never;
};

type OptionalNames<Members extends Fields> = {
  [Name in keyof Members]: Members[Name] extends { readonly optional: true } ? Name : never;
}[keyof Members];

type GivenOf<Member> = Member extends Field<infer _, infer Given> ? Given : never;

/** The type of a message with these fields, as written. */
export type Draft<Members extends Fields> = {
  readonly [Name in Exclude<keyof Members, OptionalNames<Members>>]: GivenOf<Members[Name]>;
} & {
  readonly [Name in OptionalNames<Members>]?: GivenOf<Members[Name]> | undefined;
};

type Scalar<Value> = (versions?: string) => Field<Value>;
type ScalarOr<Value> = Scalar<Value> & ((versions: string, absent: Value) => OptionalField<Value>);

/** The id of a topic in versions that have no ids. */
export const NO_UUID = 'AAAAAAAAAAAAAAAAAAAAAA';
const NO_BYTES = new Uint8Array(0);

export const int8 = scalar('int8', 0);
export const int16 = scalar('int16', 0);
export const uint16 = scalar('uint16', 0);
export const int32 = scalar('int32', 0);
/** Exact up to 2^53, which covers every offset and time. */
export const int64 = scalar('int64', 0);
export const float64 = scalar('float64', 0);
export const bool = scalar('bool', false);
/** In the form that Kafka's tools print: URL-safe Base64 without padding. */
export const uuid = scalar('uuid', NO_UUID);
export const string = scalar('string', '');
export const bytes = scalar<Uint8Array>('bytes', NO_BYTES);

export function stringOrNull(versions = '0+'): OptionalField<string | null> {
  return { kind: 'string', ...range(versions), nullable: true, absent: null, optional: true };
}

export function bytesOrNull(versions = '0+'): OptionalField<Uint8Array | null> {
  return { kind: 'bytes', ...range(versions), nullable: true, absent: null, optional: true };
}

export function list<Members extends Fields>(
  fields: Members,
  versions = '0+',
): Field<readonly Message<Members>[], readonly Draft<Members>[]> {
  return { kind: 'list', ...range(versions), nullable: false, absent: [], members: fields };
}

export function listOrNull<Members extends Fields>(
  fields: Members,
  versions = '0+',
): OptionalField<readonly Message<Members>[] | null, readonly Draft<Members>[] | null> {
  return { kind: 'list', ...range(versions), nullable: true, absent: null, members: fields, optional: true };
}

export function numbers(type: 'int8' | 'int16' | 'int32' | 'int64', versions = '0+'): Field<readonly number[]> {
  return { kind: 'list', ...range(versions), nullable: false, absent: [], element: type };
}

export function numbersOrNull(versions = '0+'): OptionalField<readonly number[] | null> {
  return { kind: 'list', ...range(versions), nullable: true, absent: null, element: 'int32', optional: true };
}

export function strings(versions = '0+'): Field<readonly string[]> {
  return { kind: 'list', ...range(versions), nullable: false, absent: [], element: 'string' };
}

export function stringsOrNull(versions = '0+'): OptionalField<readonly string[] | null> {
  return { kind: 'list', ...range(versions), nullable: true, absent: null, element: 'string', optional: true };
}

/** The value of `authorizedOperations` if the client did not ask for them. */
export const NOT_REQUESTED = -2_147_483_648;

/** The operations that the client may perform, as bits. */
export function authorizedOperations(versions: string): OptionalField<number> {
  return int32(versions, NOT_REQUESTED);
}

/** For fields that most messages leave at their default. */
export function optional<Value, Given>(field: Field<Value, Given>): OptionalField<Value, Given> {
  return { ...field, optional: true };
}

/** A field that is omitted from the message if it has its default value. */
export function tagged<Value, Given>(tag: number, field: Field<Value, Given>): OptionalField<Value, Given> {
  return { ...optional(field), tag };
}

/** Null if the structure is not in the message. */
export function taggedStructure<Members extends Fields>(
  tag: number,
  fields: Members,
  versions: string,
): OptionalField<Message<Members> | null, Draft<Members> | null> {
  return { kind: 'structure', ...range(versions), nullable: true, absent: null, members: fields, tag, optional: true };
}

export function structure<Members extends Fields>(
  fields: Members,
  versions = '0+',
): Field<Message<Members>, Draft<Members>> {
  return { kind: 'structure', ...range(versions), nullable: false, absent: {} as Message<Members>, members: fields };
}

/** A structure that may be null, and is preceded by a byte that tells this. */
export function structureOrNull<Members extends Fields>(
  fields: Members,
  versions = '0+',
): OptionalField<Message<Members> | null, Draft<Members> | null> {
  return { kind: 'structure', ...range(versions), nullable: true, absent: null, members: fields, optional: true };
}

function scalar<Value>(kind: ScalarType, none: Value): ScalarOr<Value> {
  function field(versions?: string): Field<Value>;
  function field(versions: string, absent: Value): OptionalField<Value>;
  function field(versions = '0+', absent?: Value): Field<Value> | OptionalField<Value> {
    // Every startup defines a thousand fields, and object spreads would take most of that time.
    const { since, until } = range(versions);
    if (absent === undefined) return { kind, since, until, nullable: false, absent: none };
    return { kind, since, until, nullable: false, absent, optional: true };
  }
  return field;
}

/** Parses `3+`, `0-7` or `2`. */
function range(versions: string): { readonly since: number; readonly until: number } {
  const last = versions.slice(versions.indexOf('-') + 1);
  return { since: Number.parseInt(versions), until: last.endsWith('+') ? Number.POSITIVE_INFINITY : Number(last) };
}
