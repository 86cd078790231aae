/** Whether one Avro schema reads the data of another, by the rules of resolution in Avro's specification. */
import { Undecidable, type Incompatibility } from '../format.ts';
import { MAX_COMPARISONS, MAX_DEPTH } from '../limits.ts';
import { isNamed, nameOf, splitName, type AvroType, type EnumType, type NamedType, type RecordType } from './types.ts';

/** For each reader type, the other writer types that it can read. */
const PROMOTIONS: Readonly<Record<string, readonly string[]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
};
/** The limit on reported problems, since a type that is used in many places would be reported for each. */
const MAX_REPORTED = 10;
/** The limit on nested comparisons. Named types can form a chain that is longer than the text's nesting depth. */
const MAX_CHAIN = 5 * MAX_DEPTH;

type Found = readonly Incompatibility[];

export function findIncompatibilities(reader: AvroType, writer: AvroType): Incompatibility[] {
  return [...new Resolution().compare(reader, writer, '')];
}

class Resolution {
  readonly #results = new Map<AvroType, Map<AvroType, Found>>();
  #comparisons = 0;
  #depth = 0;

  /** A pair that recurs within its own comparison counts as compatible there. `path`: the field names so far. */
  compare(reader: AvroType, writer: AvroType, path: string): Found {
    if ((this.#comparisons += 1) > MAX_COMPARISONS || this.#depth > MAX_CHAIN) {
      throw new Undecidable('the schemas have too many types to compare');
    }
    if (!isNamed(reader) || !isNamed(writer)) return this.#resolve(reader, writer, path).slice(0, MAX_REPORTED);
    const results = this.#results.getOrInsertComputed(reader, () => new Map<AvroType, Found>());
    if (!results.has(writer)) {
      results.set(writer, []);
      this.#depth += 1;
      results.set(writer, this.#resolve(reader, writer, path).slice(0, MAX_REPORTED));
      this.#depth -= 1;
    }
    return results.get(writer) ?? [];
  }

  #resolve(reader: AvroType, writer: AvroType, path: string): Found {
    if (writer.typeName === 'union') return writer.types.flatMap((each) => this.compare(reader, each, path));
    if (reader.typeName === 'union') {
      if (reader.types.some((branch) => this.compare(branch, writer, path).length === 0)) return [];
      return found('MISSING_UNION_BRANCH', path, `no branch of the reader reads the type ${nameOf(writer)}`);
    }
    if (reader.typeName === writer.typeName) return this.#resolveAlike(reader, writer, path);
    if (PROMOTIONS[reader.typeName]?.includes(writer.typeName) === true) return [];
    return found('TYPE_MISMATCH', path, `the reader has the type ${nameOf(reader)}, and the writer ${nameOf(writer)}`);
  }

  #resolveAlike(reader: AvroType, given: AvroType, path: string): Found {
    switch (reader.typeName) {
      case 'array':
        return this.compare(reader.itemsType, (given as typeof reader).itemsType, path);
      case 'map':
        return this.compare(reader.valuesType, (given as typeof reader).valuesType, path);
      case 'record':
        return [...compareNames(reader, given as RecordType, path), ...this.#fields(reader, given as RecordType, path)];
      case 'enum':
        return [...compareNames(reader, given as EnumType, path), ...compareSymbols(reader, given as EnumType, path)];
      case 'fixed': {
        const writer = given as typeof reader;
        const sizes = `the reader has ${reader.size} bytes, and the writer ${writer.size}`;
        const resized = reader.size === writer.size ? [] : found('FIXED_SIZE_MISMATCH', path, sizes);
        return [...compareNames(reader, writer, path), ...resized];
      }
      default:
        return [];
    }
  }

  #fields(reader: RecordType, writer: RecordType, path: string): Found {
    const written = new Map(writer.fields.map((field) => [field.name, field]));
    this.#comparisons += reader.fields.length + writer.fields.length;
    return reader.fields.flatMap((field) => {
      const place = `${path}/${field.name}`;
      const [match, ...more] = [field.name, ...field.aliases].flatMap((name) => written.get(name) ?? []);
      if (more.length > 0) return found('NAME_MISMATCH', place, 'its aliases match several fields of the writer');
      if (match !== undefined) return this.compare(field.type, match.type, place);
      if (field.default !== undefined) return [];
      const missing = 'the reader has no default for this field, which the writer lacks';
      return found('READER_FIELD_MISSING_DEFAULT_VALUE', place, missing);
    });
  }
}

/** Compares type names. Namespaces do not count, except in aliases. */
function compareNames(reader: NamedType, writer: NamedType, path: string): Found {
  if (splitName(reader.name)[1] === splitName(writer.name)[1] || reader.aliases.includes(writer.name)) return [];
  return found('NAME_MISMATCH', path, `the reader has the name ${reader.name}, and the writer ${writer.name}`);
}

function compareSymbols(reader: EnumType, writer: EnumType, path: string): Found {
  const known = new Set(reader.symbols);
  const missing = writer.symbols.filter((symbol) => !known.has(symbol));
  if (missing.length === 0 || reader.default !== undefined) return [];
  return found('MISSING_ENUM_SYMBOLS', path, `the reader has no default, and lacks ${missing.join(', ')}`);
}

function found(errorType: string, path: string, what: string): Found {
  return [{ errorType, description: `At ${path || '/'}, ${what}` }];
}
