/**
 * Reads the types of Avro schemas as Apache Avro for Java does, but continues after an error that leaves the data
 * readable.
 */
import { InvalidSchema, type ValidationError } from '../format.ts';
import { isInt, isFields, Numeral, readJson, type Json, type Fields } from '../json-text.ts';
import { findDefaultValidationErrors, readDefault } from './defaults.ts';
import { definitionKey } from './text.ts';
import {
  isNamed,
  nameOf,
  PRIMITIVES,
  splitName,
  type AvroType,
  type Field,
  type Named,
  type NamedType,
} from './types.ts';

const KEYWORDS = ['type', 'name', 'namespace', 'doc', 'aliases', 'fields', 'symbols', 'size', 'items', 'values'];
const FIELD_KEYWORDS = ['name', 'type', 'doc', 'default', 'order', 'aliases'];

/** Reads schemas one after the other. Each may use the names of the earlier ones. */
export class TypeReader {
  readonly validationErrors: ValidationError[] = [];
  /** The first definition of each name. */
  readonly #defined = new Map<string, NamedType>();
  /** Placeholders for names that are used before their definition is complete. The definition fills them in. */
  readonly #awaited = new Map<string, NamedType>();
  /** The names whose definitions have begun. */
  readonly #begun = new Set<string>();
  readonly #fields: Field[] = [];
  /** Deferred checks, which need types that are not defined yet. */
  readonly #checks: (() => void)[] = [];

  /** Throws `InvalidSchema`. */
  read(text: string): AvroType {
    const { value, rest } = readJson(text, 'comments');
    if (/[!-\uffff]/.test(rest)) this.#note('always', 'nothing may follow the schema, not even a comment');
    const type = this.#type(value, '');
    for (const name of this.#awaited.keys()) throw new InvalidSchema(`the type ${name} is not defined`, {});
    for (const check of this.#checks.splice(0)) check();
    for (const validationError of findDefaultValidationErrors(this.#fields.splice(0)))
      this.validationErrors.push(validationError);
    return isNamed(type) ? (this.#defined.get(type.name) ?? type) : type;
  }

  #note(refused: ValidationError['refused'], reason: string): void {
    this.validationErrors.push({ refused, reason });
  }

  /** `space`: the namespace of the record around it. */
  #type(json: Json | undefined, space: string): AvroType {
    if (typeof json === 'string') return this.#find(json, space);
    if (Array.isArray(json)) return this.#union(json, space);
    if (!isFields(json)) return fail('a type must be a name, an array or an object');
    const typeName = textOf(json, 'type') ?? fail('an object that defines a type must have a string as its "type"');
    const properties = without(json, KEYWORDS);
    if (isPrimitive(typeName)) return { typeName, properties };
    if (typeName === 'array') return { typeName, itemsType: this.#type(json.get('items'), space), properties };
    if (typeName === 'map') return { typeName, valuesType: this.#type(json.get('values'), space), properties };
    if (['record', 'error', 'enum', 'fixed'].includes(typeName)) return this.#define(json, space);
    return this.#find(typeName, space);
  }

  /** Finds a named type. A name that is not in the enclosing namespace may belong to a type without one. */
  #find(name: string, space: string): AvroType {
    if (isPrimitive(name)) return { typeName: name, properties: new Map() };
    const full = qualify(name, space);
    const found = [full, name].find((each) => this.#begun.has(each)) ?? full;
    if (name.startsWith('.') || (found !== full && !this.#defined.has(found)))
      this.#note('strict', `Avro for Java does not find the type ${name} from within the namespace "${space}"`);
    const type = this.#defined.get(found) ?? this.#awaited.get(found) ?? ({ name: found } as NamedType);
    if (!this.#defined.has(found)) this.#awaited.set(found, type);
    return type;
  }

  #union(branches: readonly Json[], space: string): AvroType {
    const types = branches.map((branch) => this.#type(branch, space));
    if (branches.some(Array.isArray)) fail('a union must not contain a union');
    this.#checkUnique(
      types.map((type) => (isNamed(type) ? `type ${type.name}` : nameOf(type))),
      'a union',
    );
    return { typeName: 'union', types, properties: new Map() };
  }

  #define(json: Fields, outer: string): NamedType {
    const written = textOf(json, 'name') ?? fail('a record, an enum or a fixed type must have a name');
    const name = qualify(written, textOf(json, 'namespace') ?? outer);
    const [space, simple] = splitName(name);
    const aliases = [...new Set(this.#aliases(json).map((alias) => qualify(alias, space)))];
    this.#checkName(simple);
    for (const part of [...(space === '' ? [] : space.split('.')), ...aliases.map((alias) => splitName(alias)[1])])
      this.#checkName(part, 'validation');
    if (isPrimitive(name)) fail(`a type must not be named ${name}`);
    this.#begun.add(name);
    const named = { name, aliases, doc: textOf(json, 'doc'), properties: without(json, KEYWORDS) };
    const type = this.#withContent(named, json);
    const first = this.#defined.get(name);
    if (first === undefined) {
      const filled = Object.assign(this.#awaited.get(name) ?? {}, type);
      this.#awaited.delete(name);
      this.#defined.set(name, filled);
      return filled;
    }
    this.#checks.push(() => {
      if (this.validationErrors.at(-1)?.refused !== 'always' && definitionKey(first) !== definitionKey(type))
        this.#note('always', `the type ${name} has two different definitions`);
    });
    return type;
  }

  #withContent(named: Named, json: Fields): NamedType {
    const kind = json.get('type');
    const { name } = named;
    if (kind === 'fixed') return { ...named, typeName: kind, size: this.#size(json.get('size'), name) };
    const keyword = kind === 'enum' ? 'symbols' : 'fields';
    const list = json.get(keyword);
    if (!Array.isArray(list)) return fail(`the type ${name} must have an array of ${keyword}`);
    if (kind !== 'enum') {
      const fields = list.map((field) => this.#field(field, splitName(name)[0]));
      this.#checkUnique(
        fields.map((field) => `field ${field.name}`),
        `the record ${name}`,
      );
      return { ...named, typeName: 'record', isError: kind === 'error', fields };
    }
    const symbols = list.map((symbol) => (typeof symbol === 'string' ? symbol : fail('a symbol must be a string')));
    for (const symbol of symbols) this.#checkName(symbol);
    this.#checkUnique(symbols, `the enum ${name}`);
    const fallback = textOf(json, 'default');
    if (fallback !== undefined && !symbols.includes(fallback))
      this.#note('always', `the default of the enum ${name} is not one of its symbols`);
    return { ...named, typeName: kind, symbols, default: fallback, properties: without(named.properties, ['default']) };
  }

  #size(size: Json | undefined, name: string): number {
    if (!(size instanceof Numeral) || !Number.isInteger(size.value) || size.value < 0)
      return fail(`the type ${name} must have a size`);
    if (!isInt(size)) this.#note('strict', `the size of ${name} must be written as an int`);
    return size.value;
  }

  #field(json: Json, space: string): Field {
    const name = isFields(json) ? textOf(json, 'name') : undefined;
    if (!isFields(json) || name === undefined) return fail('a field must be an object with a name and a type');
    this.#checkName(name);
    const type = this.#type(json.get('type'), space);
    const order = json.has('order') ? (textOf(json, 'order')?.toLowerCase() ?? '') : 'ascending';
    if (!['ascending', 'descending', 'ignore'].includes(order))
      this.#note('always', `the order of the field ${name} must be ascending, descending or ignore`);
    const named = {
      name,
      aliases: this.#aliases(json),
      doc: textOf(json, 'doc'),
      properties: without(json, FIELD_KEYWORDS),
    };
    const field = { ...named, type, order, default: readDefault(json.get('default'), type) };
    this.#fields.push(field);
    return field;
  }

  #aliases(json: Fields): string[] {
    const aliases = json.has('aliases') ? json.get('aliases') : [];
    if (Array.isArray(aliases) && aliases.every((alias) => typeof alias === 'string')) return [...new Set(aliases)];
    this.#note(aliases === null ? 'strict' : 'always', 'aliases must be an array of names');
    return [];
  }

  /** Without validation, the letters of any alphabet are allowed. `worst` applies to other characters. */
  #checkName(name: string, worst: ValidationError['refused'] = 'always'): void {
    if (/^[A-Za-z_]\w*$/.test(name)) return;
    const reason = `the name ${JSON.stringify(name)} must consist of A to Z, a to z, digits and _, and not begin with a digit`;
    this.#note(/^[\p{L}_][\p{L}\p{Nd}_]*$/u.test(name) ? 'validation' : worst, reason);
  }

  #checkUnique(names: readonly string[], owner: string): void {
    const seen = new Set<string>();
    const twice = names.find((name) => seen.size === seen.add(name).size);
    if (twice !== undefined) this.#note('always', `${owner} has a duplicate: ${twice}`);
  }
}

function fail(reason: string): never {
  throw new InvalidSchema(reason);
}

function isPrimitive(name: string): name is (typeof PRIMITIVES)[number] {
  return (PRIMITIVES as readonly string[]).includes(name);
}

/** Java ignores a field that is not a string. */
function textOf(json: Fields, keyword: string): string | undefined {
  const value = json.get(keyword);
  return typeof value === 'string' ? value : undefined;
}

function without(json: Fields, keywords: readonly string[]): Fields {
  return new Map([...json].filter(([key]) => !keywords.includes(key)));
}

/** A name with a dot has its own namespace. A leading dot stands for none. */
function qualify(name: string, space: string): string {
  if (name.includes('.')) return name.lastIndexOf('.') === 0 ? name.slice(1) : name;
  return space === '' ? name : `${space}.${name}`;
}
