/** Writes an Avro schema as Apache Avro for Java does, so that every client's form of one schema gets the same id. */
import { writeJson } from '../../../exact-json.js';
import { definitionOf, isNamed, splitName, type AvroType, type Field, type Members, type NamedType } from './types.js';

const KEYWORDS = ['type', 'name', 'namespace', 'doc', 'aliases', 'fields', 'symbols', 'size', 'items', 'values'];
const FIELD_KEYWORDS = ['name', 'type', 'doc', 'default', 'order', 'aliases'];

/** `known`: the types that are only named. `isSorted`: names are full ones, and properties and aliases are sorted. */
export function writeSchema(root: AvroType, known: Iterable<string>, isSorted: boolean): string {
  return writeJson(new SchemaWriter(new Set(known), isSorted).write(root, ''));
}

class SchemaWriter {
  readonly #known: Set<string>;
  readonly #isSorted: boolean;

  constructor(known: Set<string>, isSorted: boolean) {
    this.#known = known;
    this.#isSorted = isSorted;
  }

  /** `space`: the namespace of the record around it. */
  write(type: AvroType, space: string): unknown {
    if (isNamed(type)) return this.#named(type, space);
    if (type.typeName === 'union:wrapped') return type.types.map((branch) => this.write(branch, space));
    const properties = this.#properties(definitionOf(type), KEYWORDS);
    if (type.typeName === 'array') return { type: 'array', items: this.write(type.itemsType, space), ...properties };
    if (type.typeName === 'map') return { type: 'map', values: this.write(type.valuesType, space), ...properties };
    return Object.keys(properties).length === 0 ? type.typeName : { type: type.typeName, ...properties };
  }

  #named(type: NamedType, space: string): unknown {
    const isPlain = !type.name.includes('.') && !this.#known.has(`${space}.${type.name}`);
    if (this.#known.has(type.name)) return isPlain ? type.name : this.#nameIn(space, type.name);
    this.#known.add(type.name);
    const [own, name] = splitName(type.name);
    const namespace = own === space ? undefined : own;
    const names = this.#isSorted && own !== '' ? { name: type.name } : { name, namespace };
    const definition = definitionOf(type);
    return {
      ...(this.#isSorted ? { ...names, type: definition['type'] } : { type: definition['type'], ...names }),
      doc: definition['doc'] ?? undefined,
      ...this.#content(type, own),
      ...this.#properties(definition, KEYWORDS),
      aliases: this.#aliases(type.aliases.map((alias) => this.#nameIn(own, alias))),
    };
  }

  #content(type: NamedType, space: string): Members {
    if (type.typeName === 'record') return { fields: type.fields.map((field) => this.#field(field, space)) };
    return type.typeName === 'enum' ? { symbols: type.symbols, default: type.default } : { size: type.size };
  }

  #field(field: Field, space: string): Members {
    const definition = definitionOf(field);
    return {
      name: field.name,
      type: this.write(field.type, space),
      doc: definition['doc'] ?? undefined,
      default: definition['default'],
      order: definition['order'] === 'ascending' ? undefined : definition['order'],
      aliases: this.#aliases(field.aliases),
      ...this.#properties(definition, FIELD_KEYWORDS),
    };
  }

  /** A leading dot keeps a name without a namespace out of the one around it. */
  #nameIn(space: string, fullName: string): string {
    const [own, name] = splitName(fullName);
    if (own === '') return space === '' ? name : `.${name}`;
    return own === space && !this.#isSorted ? name : fullName;
  }

  #aliases(aliases: readonly string[]): readonly string[] | undefined {
    if (aliases.length === 0) return undefined;
    return this.#isSorted ? aliases.toSorted() : aliases;
  }

  #properties(definition: Members, keywords: readonly string[]): Members {
    const others = Object.entries(definition).filter(([name]) => !keywords.includes(name));
    return Object.fromEntries(this.#isSorted ? others.sort(([one], [other]) => (one < other ? -1 : 1)) : others);
  }
}
