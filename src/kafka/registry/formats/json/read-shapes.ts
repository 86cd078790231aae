/**
 * Turns a schema into shapes, and records what Confluent's registry would refuse. Like Confluent, it reads only the
 * parts that are used.
 */
import { must } from '../../../../base/errors/assert.ts';
import { isInt, isFields, Numeral, printJson, type Json, type Fields } from '../json-text.ts';
import { MAX_STEP_LENGTH } from '../limits.ts';
import { isUri, Locator, type Place } from './locate.ts';
import { isJavaPattern } from './patterns.ts';
import { BOUNDS } from './rule.ts';
import { flatten, implied, join, merge, type Kind, type Shape } from './shape.ts';

export interface Shapes {
  readonly shape: Shape;
  readonly refusals: readonly string[];
  /** A `$ref` leads nowhere. */
  readonly hasLostTarget: boolean;
  /** The target of the `$ref` of each schema. */
  readonly targets: ReadonlyMap<Json, Json>;
}

const TYPES = ['null', 'boolean', 'object', 'array', 'number', 'integer', 'string'];
const COUNTS: readonly string[] = [...BOUNDS.string, ...BOUNDS.object, 'maxItems', 'minItems'];
const ALONE = ['enum', 'const', 'not', 'allOf', 'anyOf', 'oneOf'];
/** The kind of shape that each keyword leads to. */
const KINDS = new Map<string, Kind>(
  Object.entries({
    ...Object.fromEntries(ALONE.map((keyword) => [keyword, [keyword]])),
    if: ['if', 'then', 'else'],
    string: [...BOUNDS.string, 'pattern', 'format'],
    number: [...BOUNDS.number, 'multipleOf'],
    array: [
      'maxItems',
      'minItems',
      'uniqueItems',
      'contains',
      'items',
      'additionalItems',
      'prefixItems',
      'unevaluatedItems',
    ],
    object: [
      ...BOUNDS.object,
      'required',
      'properties',
      'patternProperties',
      'additionalProperties',
      'propertyNames',
      'dependencies',
      'dependentRequired',
      'dependentSchemas',
      'unevaluatedProperties',
    ],
  }).flatMap(([kind, keywords]) => keywords.map((keyword) => [keyword, kind as Kind] as const)),
);
const ONLY_MODERN = /^(prefixItems|unevaluated|dependent)/;
const IGNORED = {
  4: new RegExp(`${ONLY_MODERN.source}|^(const|contains|propertyNames|if|then|else)$`),
  6: new RegExp(`${ONLY_MODERN.source}|^(if|then|else)$`),
  7: ONLY_MODERN,
  modern: /^(additionalItems|dependencies)$/,
};
/** The modern keywords that lead to no shape of their own. */
const ANNOTATIONS =
  /^(\$(id|anchor|dynamicRef|dynamicAnchor|ref|schema|vocabulary)|type|title|description|default|deprecated|(read|write)Only|(min|max)Contains)$/;
const LAST = ['properties', 'patternProperties', 'unevaluatedItems', 'unevaluatedProperties'];

export function readShapes(root: Json, documents: ReadonlyMap<string, Json>): Shapes {
  return new ShapeReader(root, documents).readAll();
}

/** A keyword of a schema. */
interface Entry extends Place {
  readonly keyword: string;
  readonly value: Json;
  readonly schema: Fields;
}

class ShapeReader {
  readonly #root: Json;
  readonly #locator: Locator;
  readonly #shapes = new Map<Json, Shape>();
  readonly #refusals: string[] = [];
  readonly #references: (readonly [Entry, { target?: Shape }])[] = [];

  constructor(root: Json, documents: ReadonlyMap<string, Json>) {
    this.#root = root;
    this.#locator = new Locator(root, documents);
    for (const [name, document] of documents) {
      if (!isUri(name)) this.#refusals.push(`the name of its reference ${name} must be a valid URL`);
      if (!isFields(document) && this.#locator.dialect !== 'modern')
        this.#refusals.push(`its reference ${name} must be an object`);
    }
  }

  readAll(): Shapes {
    const shape = this.#read(this.#root, '#');
    const targets = new Map<Json, Json>();
    let hasLostTarget = false;
    // A target can add references to the list.
    for (const [entry, link] of this.#references) {
      const { value, path, schema, keyword } = entry;
      const text = typeof value === 'string' ? value : printJson(value);
      const target = text === value && isUri(text) ? this.#locator.find(text, entry) : undefined;
      const values = new Set([text.replace(/^https|#$/g, (part) => (part === '#' ? '' : 'http'))]);
      link.target = target === undefined ? { kind: 'unknown', path, source: schema, values } : this.#read(target, path);
      if (target !== undefined && keyword === '$ref') targets.set(schema, target);
      if (target !== undefined || this.#locator.isMetaSchema(text)) continue;
      hasLostTarget = true;
      const advice = 'it must match a pointer, an id or the name of a reference exactly, and URLs are not fetched';
      this.#refusals.push(`the ${keyword} ${JSON.stringify(text.slice(0, 300))} at ${path} leads nowhere; ${advice}`);
    }
    return { shape, refusals: this.#refusals, hasLostTarget, targets };
  }

  #expect(isRight: boolean, { path, keyword }: Entry, expected: string): boolean {
    if (!isRight) this.#refusals.push(`${path}/${keyword} must be ${expected}`);
    return isRight;
  }

  #read(schema: Json, path: string): Shape {
    if (typeof schema === 'boolean') return { kind: `${schema}`, path, source: new Map([['', schema]]) };
    if (!isFields(schema)) {
      this.#refusals.push(`${path} must be a schema: an object, true or false`);
      return { kind: 'any', path, source: new Map() };
    }
    return this.#shapes.getOrInsertComputed(schema, () =>
      this.#readObject(schema, must(this.#locator.places.get(schema), 'a place')),
    );
  }

  #readObject(schema: Fields, place: Place): Shape {
    const all = [...schema].map(([keyword, value]) => ({ ...place, keyword, value, schema }));
    const entries = all.filter(({ keyword }) => !IGNORED[place.dialect].test(keyword));
    for (const entry of entries) this.#checkAnnotation(entry);
    const isModern = place.dialect === 'modern';
    const parts = isModern ? this.#readModern(entries, schema) : this.#readOld(entries, schema);
    const [only = { kind: 'any' as const }] = parts;
    const whole = parts.length > 1 ? implied('allOf', parts, place.path) : only;
    const hasDefault = whole.kind !== '$ref' && schema.has('default') && !(isModern && schema.get('default') === null);
    const source = new Map([...schema].filter(([keyword]) => !isModern || keyword !== 'format'));
    return { ...whole, path: place.path, source, hasDefault, isBytes: schema.get('connect.type') === 'bytes' };
  }

  #checkAnnotation(entry: Entry): void {
    const { keyword, value, dialect, schema, document } = entry;
    const flags = { 4: [], 6: [], 7: ['readOnly', 'writeOnly'], modern: ['readOnly', 'writeOnly', 'deprecated'] };
    if ((flags[dialect] as string[]).includes(keyword))
      this.#expect(typeof value === 'boolean', entry, 'true or false');
    if (keyword === 'title' || keyword === 'description' || (keyword === '$schema' && schema === document))
      this.#expect(typeof value === 'string', entry, 'a string');
    if (keyword === (dialect === 4 ? 'id' : '$id'))
      this.#expect(typeof value === 'string' ? isUri(value) : dialect === 'modern', entry, 'a URL');
  }

  /** Up to draft 7, the keywords of a type form one shape, and those beside a `$ref` are ignored. */
  #readOld(entries: readonly Entry[], schema: Fields): readonly Shape[] {
    const reference = entries.find(({ keyword }) => keyword === '$ref');
    if (reference !== undefined) return [this.#refer(reference)];
    const groups = new Map<Kind, Shape>();
    for (const part of entries.flatMap((entry) => this.#readKeyword(entry) ?? []))
      groups.set(part.kind, merge(groups.get(part.kind) ?? part, part));
    const type = entries.find(({ keyword }) => keyword === 'type');
    const types = type === undefined ? [] : this.#readTypes(type).map((one) => merge(groups.get(one.kind) ?? one, one));
    const others = [...groups.values()].filter(({ kind }) => !types.some((one) => one.kind === kind));
    const parts = [...(Array.isArray(type?.value) ? [implied('anyOf', types, type.path)] : types), ...others];
    // The drafts have no such keywords yet, but Confluent compares them all the same.
    return parts.length === 1 && parts[0]?.kind === 'array' ? [{ ...parts[0], ...containsBounds(schema) }] : parts;
  }

  #readModern(entries: readonly Entry[], schema: Fields): readonly Shape[] {
    const given = entries[0]?.document === this.#root ? inHashOrder(entries, schema.size) : entries;
    const inOrder = given.toSorted((one, other) => LAST.indexOf(one.keyword) - LAST.indexOf(other.keyword));
    const [first, ...others] = inOrder.flatMap((entry) => this.#readModernKeyword(entry) ?? []);
    const parts = first === undefined ? [] : flatten(others.reduce(join, first));
    const isKnown = ([keyword, value]: [string, Json]): boolean =>
      keyword === '$defs'
        ? isFields(value) && value.size === 0
        : ANNOTATIONS.test(keyword) || (KINDS.has(keyword) && !IGNORED.modern.test(keyword));
    if (parts.length !== 1 || [...schema].every(isKnown)) return parts;
    // Confluent keeps these beside the unknown keywords and the definitions, which replace them.
    return parts.map(({ unevaluated: _rest, minContains: _least, maxContains: _most, ...kept }) => kept);
  }

  #readModernKeyword(entry: Entry): Shape | undefined {
    const { keyword, value, path, schema, document } = entry;
    if (keyword === '$ref') return this.#refer(entry);
    if (keyword === '$dynamicRef') this.#refer(entry);
    if (keyword === '$defs' || (keyword === 'definitions' && schema === document && isFields(value)))
      this.#readNamed(entry);
    if (keyword === 'type')
      return Array.isArray(value) ? implied('anyOf', this.#readTypes(entry), path) : this.#readTypes(entry)[0];
    return this.#readModernConstraint(entry);
  }

  /** An annotation adds nothing, but it ends the merging into a list of types. */
  #readModernConstraint(entry: Entry): Shape | undefined {
    const { keyword, value, path, schema } = entry;
    const isBranch = keyword === 'then' || keyword === 'else';
    const part = isBranch && !schema.has('if') ? undefined : this.#readKeyword(entry);
    if (/^(format|readOnly|writeOnly)$/.test(keyword) && value !== false) return implied('allOf', [], path);
    return isBranch || (part?.properties ?? part?.patternProperties)?.size === 0 ? undefined : part;
  }

  #refer(entry: Entry): Shape {
    const link = {};
    this.#references.push([entry, link]);
    return { kind: '$ref', path: entry.path, source: new Map([['$ref', entry.value]]), link };
  }

  #readTypes(entry: Entry): Shape[] {
    const names = [...new Set([entry.value].flat())];
    if (
      !this.#expect(
        names.every((name) => TYPES.includes(name as string)),
        entry,
        `one or several of ${TYPES.join(', ')}`,
      )
    )
      return [];
    return names.map((name) => {
      const shape = { kind: name as Kind, path: entry.path, source: new Map([['type', name]]) };
      return name === 'integer' ? { ...shape, kind: 'number', isInteger: true } : shape;
    });
  }

  #readKeyword(entry: Entry): Shape | undefined {
    const { keyword, value, path } = entry;
    const kind = KINDS.get(keyword);
    if (kind === undefined) return undefined;
    const isNumber = kind === 'number' || COUNTS.includes(keyword);
    const members = isNumber
      ? this.#readNumber(entry)
      : (this.#readValue(entry) ?? this.#readSeveral(entry) ?? this.#readOne(entry));
    return { kind, path, source: new Map([[keyword, value]]), ...members };
  }

  #readNumber(entry: Entry): Partial<Shape> {
    const { keyword, value, dialect } = entry;
    if (dialect === 4 && keyword.startsWith('exclusive'))
      this.#expect(typeof value === 'boolean', entry, 'true or false');
    else if (dialect !== 'modern' && COUNTS.includes(keyword))
      this.#expect(isInt(value), entry, 'an integer below 2^31, without a decimal point');
    else if (this.#expect(value instanceof Numeral, entry, 'a number') && keyword === 'multipleOf')
      this.#expect(dialect === 'modern' || (value as Numeral).value !== 0, entry, 'other than 0');
    return value instanceof Numeral ? { [keyword]: value.value } : {};
  }

  /** For the keywords without subschemas. */
  #readValue(entry: Entry): Partial<Shape> | undefined {
    const { keyword, value } = entry;
    switch (keyword) {
      case 'const':
      case 'enum':
        return {
          values: new Set(
            (keyword === 'enum' ? this.#list(entry) : [value]).map((one) => printJson(one, { isSorted: true })),
          ),
        };
      case 'pattern':
        this.#expect(typeof value === 'string' && isJavaPattern(value), entry, 'a Java regular expression');
        return { pattern: printJson(value) };
      case 'format':
        this.#expect(typeof value === 'string', entry, 'a string');
        return {};
      case 'uniqueItems':
        this.#expect(typeof value === 'boolean', entry, 'true or false');
        return { uniqueItems: value === true };
      case 'required':
        return { required: new Set(this.#names(entry)) };
      default:
        return undefined;
    }
  }

  /** For the keywords with several subschemas. */
  #readSeveral(entry: Entry): Partial<Shape> | undefined {
    const { keyword, value, path, dialect } = entry;
    const readList = (): Shape[] =>
      this.#list(entry).map((one, index) => this.#read(one, `${path}/${keyword}/${index}`));
    // In the modern drafts, each kind within an alternative becomes an alternative of its own.
    if (keyword.endsWith('Of')) return { parts: dialect === 'modern' ? readList().flatMap(flatten) : readList() };
    if (keyword === 'prefixItems' || (keyword === 'items' && dialect !== 'modern' && Array.isArray(value)))
      return { prefixItems: readList() };
    if (keyword.startsWith('depend')) return this.#readDependencies(entry);
    if (keyword !== 'properties' && keyword !== 'patternProperties') return undefined;
    const named = this.#readNamed(entry);
    this.#expect(
      keyword === 'properties' || named.keys().every(isJavaPattern),
      entry,
      'an object whose keys are Java regular expressions',
    );
    return { [keyword]: named };
  }

  #readDependencies(entry: Entry): Partial<Shape> {
    const { keyword } = entry;
    const isList = (value: Json): boolean =>
      keyword === 'dependentRequired' || (keyword === 'dependencies' && Array.isArray(value));
    const members = this.#members(entry);
    this.#expect(
      entry.dialect !== 4 || members.every(([, value]) => typeof value !== 'boolean'),
      entry,
      'without true and false',
    );
    const lists = members
      .filter(([, value]) => isList(value))
      .map(([name, value]) => [name, this.#names({ ...entry, value })] as const);
    const schemas = this.#readNamed({ ...entry, value: new Map(members.filter(([, value]) => !isList(value))) });
    return {
      ...(lists.length > 0 && { dependentRequired: new Map(lists) }),
      ...(schemas.size > 0 && { dependentSchemas: schemas }),
    };
  }

  /** For the keywords with one subschema. */
  #readOne(entry: Entry): Partial<Shape> {
    const { keyword, value, path, dialect, schema } = entry;
    const inner = this.#read(value, `${path}/${keyword}`);
    if (keyword === 'not') return { parts: [inner] };
    if (keyword === 'items') return this.#readItems(entry, inner);
    if (keyword.startsWith('unevaluated')) return { unevaluated: inner };
    if (keyword === 'contains' && dialect === 'modern') return { minContains: 1, ...containsBounds(schema) };
    const isVoid =
      value === true ||
      (keyword === 'additionalItems' && value === false && schema.has('items') && !Array.isArray(schema.get('items')));
    return keyword.startsWith('additional') && !isVoid ? { additional: inner } : {};
  }

  #readItems(entry: Entry, inner: Shape): Partial<Shape> {
    const { value, dialect, schema } = entry;
    this.#expect(dialect !== 4 || typeof value !== 'boolean', entry, 'an object or an array');
    if (dialect !== 'modern') return { items: inner };
    const tuple = schema.get('prefixItems');
    if (value === true) return {};
    return value === false || (Array.isArray(tuple) && tuple.length > 0) ? { additional: inner } : { items: inner };
  }

  /** An id among the properties is skipped, unless it is an object. */
  #readNamed(entry: Entry): Map<string, Shape> {
    const { keyword, path, dialect } = entry;
    const id = keyword === 'properties' && dialect !== 'modern' && (dialect === 4 ? 'id' : '$id');
    const members = this.#members(entry).filter(([name, value]) => name !== id || isFields(value));
    return new Map(
      members.map(([name, value]) => [name, this.#read(value, `${path}/${keyword}/${name.slice(0, MAX_STEP_LENGTH)}`)]),
    );
  }

  #members(entry: Entry): [string, Json][] {
    return this.#expect(isFields(entry.value), entry, 'an object') ? [...(entry.value as Fields)] : [];
  }

  #list(entry: Entry): Json[] {
    return this.#expect(Array.isArray(entry.value), entry, 'an array') ? (entry.value as Json[]) : [];
  }

  #names(entry: Entry): string[] {
    const { value } = entry;
    const isNames = Array.isArray(value) && value.every((name) => typeof name === 'string');
    return this.#expect(isNames, entry, 'an array of strings') ? (value as string[]) : [];
  }
}

/** Confluent joins the keywords of a posted schema in the order of a `HashMap` of Java with `size` keys. */
function inHashOrder(entries: readonly Entry[], size: number): Entry[] {
  const buckets = 2 ** Math.max(4, Math.ceil(Math.log2(size / 0.75)));
  const bucketOf = ({ keyword }: Entry): number => {
    const hash = keyword.split('').reduce((sum, character) => (31 * sum + character.charCodeAt(0)) | 0, 0);
    return (hash ^ (hash >>> 16)) & (buckets - 1);
  };
  return entries
    .map((entry) => [bucketOf(entry), entry] as const)
    .sort(([one], [other]) => one - other)
    .map(([, entry]) => entry);
}

function containsBounds(schema: Fields): Partial<Shape> {
  const bounds = ['minContains', 'maxContains'].map((keyword) => [keyword, schema.get(keyword)] as const);
  return Object.fromEntries(
    bounds.flatMap(([keyword, bound]) => (bound instanceof Numeral ? [[keyword, bound.value]] : [])),
  );
}
