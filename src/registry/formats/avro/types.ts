/** Reads Avro schemas with avsc, and keeps beside its types what it drops: properties, and defaults as they were written. */
import avsc from 'avsc';
import { must } from '../../../assert.js';
import { isPlainObject } from '../../../objects.js';
import { InvalidSchema } from '../format.js';

export type Members = Readonly<Record<string, unknown>>;

/** The members of avsc's types that are used here. */
export type AvroType =
  | { readonly typeName: 'null' | 'boolean' | 'int' | 'long' | 'float' | 'double' | 'bytes' | 'string' }
  | { readonly typeName: 'array'; readonly itemsType: AvroType }
  | { readonly typeName: 'map'; readonly valuesType: AvroType }
  | UnionType
  | NamedType;

export type NamedType = RecordType | EnumType | (Named & { readonly typeName: 'fixed'; readonly size: number });

interface Named {
  /** With the namespace, as the aliases are. */
  readonly name: string;
  readonly aliases: readonly string[];
}

export interface RecordType extends Named {
  readonly typeName: 'record';
  readonly fields: readonly Field[];
}

export interface EnumType extends Named {
  readonly typeName: 'enum';
  readonly symbols: readonly string[];
  readonly default?: string;
}

export interface UnionType {
  readonly typeName: 'union:wrapped';
  readonly types: readonly AvroType[];
}

export interface Field {
  readonly name: string;
  readonly type: AvroType;
  readonly aliases: readonly string[];
}

export function isNamed(type: AvroType): type is NamedType {
  return NAMED.includes(type.typeName);
}

export function nameOf(type: AvroType): string {
  return isNamed(type) ? type.name : type.typeName;
}

const written = new WeakMap<AvroType | Field, Members>();

/** The JSON object that defines it. Empty for a union, or a type that was only named. */
export function definitionOf(part: AvroType | Field): Members {
  return written.get(part) ?? {};
}

/** Reads schemas one after the other. Each may use the names of the earlier ones. */
export class AvroTypes {
  readonly #registry = Object.create(null) as Record<string, avsc.Type>;
  readonly #copies = new WeakSet<object>();
  readonly #fields: Field[] = [];

  get names(): string[] {
    return Object.keys(this.#registry);
  }

  /** Throws `InvalidSchema`. */
  read(schema: unknown): AvroType {
    const options = {
      registry: this.#registry,
      noAnonymousTypes: true,
      wrapUnions: true,
      omitRecordMethods: true,
      typeHook: (part: unknown, options: avsc.ForSchemaOptions) => this.#define(part, options),
    };
    try {
      const type = avsc.Type.forSchema(schema as avsc.Schema, options) as unknown as AvroType;
      const verdicts: Verdicts = new Map();
      for (const field of this.#fields.splice(0)) checkDefault(field, verdicts);
      return type;
    } catch (error) {
      throw new InvalidSchema((error as Error).message);
    }
  }

  /** avsc refuses defaults that Avro allows, such as the largest long, so it gets a copy without any. */
  #define(part: unknown, options: avsc.ForSchemaOptions): avsc.Type | undefined {
    if (Array.isArray(part)) return undefined;
    // As in Avro for Java, a name that its namespace lacks may be one without a namespace.
    if (typeof part === 'string')
      return (part.includes('.') ? undefined : this.#registry[`${options.namespace}.${part}`]) ?? this.#registry[part];
    if (!isPlainObject(part)) throw new Error('a type must be a name, a list or an object');
    if (this.#copies.has(part)) return undefined;
    const { type, fields } = part;
    if (typeof type !== 'string') throw new Error('an object that defines a type must have a text as its "type"');
    if (!KINDS.includes(type)) return avsc.Type.forSchema(type, options);
    const copy = NAMED.includes(type)
      ? { ...part, type: type === 'error' ? 'record' : type, namespace: namespaceOf(part), fields: bare(fields) }
      : { type, items: part['items'], values: part['values'] };
    this.#copies.add(copy);
    const made = avsc.Type.forSchema(copy as avsc.Schema, options);
    this.#note(made as unknown as AvroType, part);
    return made;
  }

  #note(type: AvroType, definition: Members): void {
    written.set(type, definition);
    if (type.typeName !== 'record') return;
    for (const [index, field] of type.fields.entries()) {
      written.set(field, must((definition['fields'] as Members[])[index], 'a field'));
      this.#fields.push(field);
    }
  }
}

const NAMED = ['record', 'error', 'enum', 'fixed'];
const KINDS = [...NAMED, 'array', 'map', 'null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];

/** A full name decides, which avsc overlooks for aliases, and beside a `namespace`. */
function namespaceOf({ name, namespace }: Members): unknown {
  return typeof name === 'string' && name.includes('.') ? splitName(name)[0] : (namespace ?? undefined);
}

function bare(fields: unknown): unknown {
  if (!Array.isArray(fields)) return fields;
  return fields.map((field: unknown) => {
    if (!isPlainObject(field)) throw new Error('a field must be an object with a name and a type');
    const { aliases = [] } = field;
    if (Array.isArray(aliases) && aliases.every((alias) => typeof alias === 'string'))
      return { ...field, default: undefined };
    throw new Error('the aliases of a field must be a list of names');
  });
}

/** By value and type. Without them, nested unions would take exponential time. */
type Verdicts = Map<unknown, Map<AvroType, boolean>>;

function checkDefault(field: Field, verdicts: Verdicts): void {
  const value = definitionOf(field)['default'];
  if (value === undefined || isDefaultOf(field.type, value, verdicts)) return;
  throw new Error(`the default of the field ${field.name} does not have the type of that field`);
}

function isDefaultOf(type: AvroType, value: unknown, known: Verdicts): boolean {
  const verdicts = known.get(value) ?? new Map<AvroType, boolean>();
  known.set(value, verdicts);
  if (!verdicts.has(type)) {
    // A default that needs itself would have no end.
    verdicts.set(type, false);
    verdicts.set(
      type,
      judgeDefault(type, value, (...part) => isDefaultOf(...part, known)),
    );
  }
  return verdicts.get(type) === true;
}

function judgeDefault(type: AvroType, value: unknown, fits: (type: AvroType, value: unknown) => boolean): boolean {
  switch (type.typeName) {
    case 'null':
      return value === null;
    case 'boolean':
      return typeof value === 'boolean';
    case 'int':
    case 'long':
      return isWhole(value, type.typeName);
    case 'float':
    case 'double':
      return ['number', 'bigint'].includes(typeof value) || NOT_FINITE.includes(value);
    case 'array':
      return Array.isArray(value) && value.every((item) => fits(type.itemsType, item));
    case 'map':
      return isPlainObject(value) && Object.values(value).every((item) => fits(type.valuesType, item));
    case 'union:wrapped':
      return type.types.some((branch) => fits(branch, value));
    case 'record':
      return (
        isPlainObject(value) &&
        type.fields.every((field) =>
          fits(field.type, Object.hasOwn(value, field.name) ? value[field.name] : definitionOf(field)['default']),
        )
      );
    default:
      return typeof value === 'string';
  }
}

/** JSON has these numbers only as texts. */
export const NOT_FINITE: readonly unknown[] = ['NaN', 'Infinity', '-Infinity'];

export function isWhole(value: unknown, kind: 'int' | 'long'): value is number | bigint {
  if (typeof value !== 'bigint' && !Number.isInteger(value)) return false;
  const whole = BigInt(value as number | bigint);
  return BigInt.asIntN(kind === 'int' ? 32 : 64, whole) === whole;
}

export function splitName(fullName: string): readonly [namespace: string, name: string] {
  const dot = fullName.lastIndexOf('.');
  return [fullName.slice(0, Math.max(0, dot)), fullName.slice(dot + 1)];
}
