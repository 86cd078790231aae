/** Writes an Avro schema as Confluent's registry stores it, and as the keys by which schemas are compared. */
import { parseExactJson, writeJson } from '../../../../base/text/exact-json.ts';
import { InvalidSchema } from '../format.ts';
import { isFields, Numeral, printJson, sortKeys, type Json, type Fields } from '../json-text.ts';
import { MAX_DEPTH } from '../limits.ts';
import { isDecimal } from './decimals.ts';
import { normalizeDefault, spellDouble } from './defaults.ts';
import { isNamed, splitName, type AvroType, type Field, type NamedType } from './types.ts';

/**
 * In a key, a named type within another is only named. A loose key is not changed by storing or normalizing, and a bare
 * one leaves out docs, aliases and the default of an enum.
 */
type Form = 'stored' | 'normalized' | 'key' | 'loose key' | 'bare key';

/** The logical types that Java knows, other than `decimal`, each with the types that it can annotate. */
const LOGICAL_TYPES =
  /^((date|time-millis) int|(time-micros|(local-)?timestamp-(millis|micros|nanos)) long|big-decimal bytes|uuid (string|fixed16)|duration fixed12)$/;

const spellAsJava = (number: Numeral): string => (number.isInteger ? number.text : spellDouble(number.value));
/** `1.0` and `1` become the same. */
const spellByValue = ({ text, value }: Numeral): string =>
  Number.isFinite(value) ? writeJson(parseExactJson(text)) : `"${value}"`;

/** `known`: the types that are only named. */
export function writeSchema(root: AvroType, known: Iterable<string>, form: 'stored' | 'normalized'): string {
  return printJson(new SchemaWriter(form, known).write(root, ''), { spell: spellAsJava });
}

/** The order of properties and aliases does not count, nor whether a type is defined in a reference. */
export function schemaKey(root: AvroType, form: 'key' | 'loose key'): string {
  const writer = new SchemaWriter(form, []);
  const parts = [writer.write(root, '')];
  for (const type of writer.mentioned.values()) parts.push(writer.define(type, ''));
  return printJson(parts, { isSorted: true, spell: form === 'loose key' ? spellByValue : spellAsJava });
}

/** A name may be defined again if this key stays the same. */
export function definitionKey(type: NamedType): string {
  return printJson(new SchemaWriter('bare key', []).define(type, ''), { isSorted: true, spell: spellAsJava });
}

class SchemaWriter {
  /** The named types that a key has met. */
  readonly mentioned = new Map<string, NamedType>();
  readonly #form: Form;
  readonly #known: Set<string>;
  #depth = 0;

  constructor(form: Form, known: Iterable<string>) {
    this.#form = form;
    this.#known = new Set(known);
  }

  get #isKey(): boolean {
    return this.#form.endsWith('key');
  }

  get #isNormalized(): boolean {
    return this.#form === 'normalized' || this.#form === 'loose key';
  }

  /** `space`: the namespace of the record around it. */
  write(type: AvroType, space: string): Json {
    // A type is written where it is first used, so names that are defined later can add up to any depth.
    if ((this.#depth += 1) > 3 * MAX_DEPTH) throw new InvalidSchema(`it is nested deeper than ${MAX_DEPTH} levels`);
    const json = isNamed(type) ? this.#named(type, space) : this.#unnamed(type, space);
    this.#depth -= 1;
    return json;
  }

  #unnamed(type: AvroType, space: string): Json {
    if (type.typeName === 'union') return type.types.map((branch) => this.write(branch, space));
    const items = type.typeName === 'array' ? this.write(type.itemsType, space) : undefined;
    const values = type.typeName === 'map' ? this.write(type.valuesType, space) : undefined;
    const json = join({ type: type.typeName, items, values }, this.#properties(type));
    return json.size === 1 ? type.typeName : json;
  }

  #named(type: NamedType, space: string): Json {
    if (this.#isKey) {
      if (!this.mentioned.has(type.name)) this.mentioned.set(type.name, type);
      return type.name;
    }
    if (!this.#known.has(type.name)) return this.define(type, space);
    // A leading dot keeps a name without a namespace apart from its namesake in the namespace around it.
    return this.#known.has(`${space}.${type.name}`) && !type.name.includes('.')
      ? `.${type.name}`
      : nameIn(space, type.name);
  }

  define(type: NamedType, space: string): Fields {
    this.#known.add(type.name);
    const [own, name] = splitName(type.name);
    const isError = type.typeName === 'record' && type.isError && this.#form === 'stored';
    const head = { type: isError ? 'error' : type.typeName, name, namespace: own === space ? undefined : own };
    const doc = this.#isNormalized && type.doc === '' ? undefined : type.doc;
    const short = (names: readonly string[]): string[] => names.map((alias) => nameIn(own, alias));
    const aliases =
      this.#form === 'loose key'
        ? [...new Set(short(type.aliases))].sort()
        : this.#isKey
          ? this.#aliases(type.aliases)
          : short(this.#aliases(type.aliases));
    const json = join({ ...head, doc, ...this.#content(type, own) }, this.#properties(type), {
      aliases: orNone(aliases),
    });
    if (this.#form === 'bare key') for (const keyword of ['doc', 'aliases', 'default']) json.delete(keyword);
    return json;
  }

  #content(type: NamedType, space: string): Parts {
    if (type.typeName === 'record') return { fields: type.fields.map((field) => this.#field(field, space)) };
    if (type.typeName === 'enum') return { symbols: [...type.symbols], default: type.default };
    return { size: new Numeral(String(type.size)) };
  }

  #field(field: Field, space: string): Fields {
    const { name, type, doc, default: given } = field;
    const isNormalized = this.#isNormalized;
    const normal = isNormalized && given !== undefined ? normalizeDefault(type, given) : given;
    const value = normal === undefined && this.#isKey ? given : normal;
    const json = join(
      {
        name,
        type: this.write(type, space),
        doc,
        default: isNormalized && value !== undefined ? sortDeeply(value) : value,
      },
      { order: field.order === 'ascending' ? undefined : field.order, aliases: orNone(this.#aliases(field.aliases)) },
      isNormalized ? (sortDeeply(field.properties) as Fields) : field.properties,
    );
    if (this.#form === 'bare key') for (const keyword of ['doc', 'aliases']) json.delete(keyword);
    return json;
  }

  #aliases(aliases: readonly string[]): string[] {
    return this.#form === 'stored' ? [...aliases] : aliases.toSorted();
  }

  /** Normalizing sorts the properties, after those of a valid logical type. */
  #properties(type: AvroType): Fields {
    const { properties } = type;
    if (this.#form !== 'normalized') return properties;
    const [logicalType, precision, scale] = ['logicalType', 'precision', 'scale'].map((key) => properties.get(key));
    const isKnown =
      typeof logicalType === 'string' &&
      LOGICAL_TYPES.test(`${logicalType} ${type.typeName}${'size' in type ? type.size : ''}`);
    const decimal = { logicalType, precision, scale: scale instanceof Numeral && scale.value > 0 ? scale : undefined };
    return join(isKnown ? { logicalType } : {}, isDecimal(type) ? decimal : {}, sortDeeply(properties) as Fields);
  }
}

type Parts = Readonly<Record<string, Json | undefined>>;

/** Leaves out what is undefined. A key keeps its first place. */
function join(...groups: readonly (Parts | Fields)[]): Fields {
  const entries = groups.flatMap((group) => (isFields(group) ? [...group] : Object.entries(group)));
  return new Map(entries.filter((entry): entry is [string, Json] => entry[1] !== undefined));
}

function sortDeeply(value: Json): Json {
  if (Array.isArray(value)) return value.map(sortDeeply);
  return isFields(value) ? new Map([...sortKeys(value)].map(([key, member]) => [key, sortDeeply(member)])) : value;
}

function orNone(names: string[]): string[] | undefined {
  return names.length === 0 ? undefined : names;
}

/** A name that is also an Avro type keyword keeps its namespace. */
function nameIn(space: string, fullName: string): string {
  const [own, name] = splitName(fullName);
  const isKind = /^(record|enum|array|map|union|fixed|string|bytes|int|long|float|double|boolean|null)$/.test(name);
  return own === space && !isKind ? name : fullName;
}
