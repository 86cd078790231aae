/** Builds a value in the shape of a JSON Schema. It need not be valid, since the schema may lack some checks. */
import { resolve } from '../../../definitions/calls/json-schemas.ts';
import { leafTypeOf, needsFormat5 } from '../../../definitions/values/leaves.ts';
import type { Draw } from '../user-options.ts';
import type { Field } from './field.ts';
import type { Schema } from './schema.ts';
import type { ChooseScalar } from './value-pool.ts';

/** Below this many references, only required parts are drawn, and below twice as many, nothing is. */
const MAX_REFERENCES = 4;
const UNKNOWN_TYPES = ['string', 'integer', 'date', 'bigint'];
const RARE_TYPES = ['boolean', 'bytes', 'array', 'set', 'map', 'object'];
/** For a schema without a type, once it has refused the usual values. */
const RARE_TYPE_RATE = 0.6;
const EXAMPLE_RATE = 0.5;
const OPTIONAL_FIELD_RATE = 0.5;
/** How many elements a collection has beyond its least. */
const EXTRA_ELEMENTS = [0, 0, 1, 1, 2, 3];
/** How often a place must refuse the usual types before it keeps a last resort. */
const TRIALS_OF_RESORT = 30;

export class ValueBuilder {
  isFresh = false;
  /** One of `EXAMPLE_TYPES`, for the places without a type whose other values the schema has refused. */
  lastResort: string | undefined;
  readonly #knownResorts: Map<Field, string>;
  readonly #root: Schema;
  readonly #random: Draw;
  readonly #choose: ChooseScalar;
  /** For each object and array, by key: the part's place, and a function that draws it again. */
  readonly #parts = new Map<unknown, Map<string, { field: Field; draw: () => unknown }>>();

  /** `knownResorts`: the places that need such a type. `settleResorts` adds to them. */
  constructor(root: Schema, random: Draw, choose: ChooseScalar, knownResorts: Map<Field, string>) {
    this.#knownResorts = knownResorts;
    this.#root = root;
    this.#random = random;
    this.#choose = choose;
  }

  /** Replaces only the invalid part, since all fields of a large object are rarely valid at once. */
  redraw(value: unknown, [step, ...rest]: readonly unknown[]): boolean {
    const key = String(step);
    const drawPart = this.#parts.get(value)?.get(key)?.draw;
    if (drawPart === undefined) return false;
    return this.redraw(Reflect.get(value as object, key), rest) || Reflect.set(value as object, key, drawPart());
  }

  /**
   * For a valid value. A place may have got its last resort only because another one was invalid, so it keeps that type
   * only if the value is invalid with the usual ones.
   */
  settleResorts(field: Field, value: unknown, isValid: () => boolean): void {
    this.lastResort = undefined;
    const type = leafTypeOf(value);
    if (needsFormat5(type)) this.#knownResorts.set(field, type.name);
    for (const [key, part] of this.#parts.get(value) ?? []) {
      const child: unknown = Reflect.get(value as object, key);
      const replace = (): boolean => Reflect.set(value as object, key, part.draw()) && isValid();
      if (needsFormat5(leafTypeOf(child)) && Array.from({ length: TRIALS_OF_RESORT }).some(replace)) continue;
      Reflect.set(value as object, key, child);
      this.settleResorts(part.field, child, isValid);
    }
  }

  /** `depth`: the number of references that have led here. */
  draw(field: Field, given: Schema | boolean | undefined, depth: number): unknown {
    const { $ref, examples = [], ...schema }: Schema = typeof given === 'object' ? given : {};
    if (examples.length > 0 && this.#random.chance(EXAMPLE_RATE)) return this.#random.pick(examples);
    if ($ref === undefined) return this.#drawCombined(field, schema, depth);
    return depth < 2 * MAX_REFERENCES ? this.draw(field, { ...resolve(this.#root, $ref), ...schema }, depth + 1) : null;
  }

  #drawCombined(field: Field, { allOf = [], anyOf = [], oneOf = [], ...schema }: Schema, depth: number): unknown {
    const chosen = [anyOf, oneOf].filter(({ length }) => length > 0).map((options) => this.#random.pick(options));
    const parts = [...allOf, ...chosen];
    if (parts.length > 0) return this.draw(field, parts.reduce(merge, schema), depth);
    const values = 'const' in schema ? [schema['const']] : (schema.enum ?? []);
    if (values.length > 0) return this.#random.pick(values);
    return this.#drawOfType(field, this.#chooseType(field, schema, depth), schema, depth);
  }

  #chooseType(field: Field, schema: Schema, depth: number): string {
    const resort = schema.type === undefined ? (this.lastResort ?? this.#knownResorts.get(field)) : undefined;
    if (resort !== undefined) return resort;
    const isRare = this.isFresh && depth < MAX_REFERENCES && this.#random.chance(RARE_TYPE_RATE);
    return this.#random.pick([schema.type ?? (isRare ? RARE_TYPES : UNKNOWN_TYPES)].flat());
  }

  #drawOfType(field: Field, type: string, schema: Schema, depth: number): unknown {
    switch (type) {
      case 'null':
        return null;
      case 'boolean':
        return this.#random.pick([true, false]);
      case 'bytes':
        return Uint8Array.of(this.#random.integer(0, 4));
      case 'array':
        return this.#drawArray(field, schema, depth);
      case 'set':
        return new Set(this.#drawArray(field, { items: this.#guessElements() }, depth));
      case 'map':
        return new Map(Object.entries(this.#drawObject(field, { additionalProperties: this.#guessElements() }, depth)));
      case 'object':
        return this.#drawObject(field, schema, depth);
      default:
        return this.#choose({ field, type, schema }, this.isFresh);
    }
  }

  #drawArray(field: Field, schema: Schema, depth: number): unknown[] {
    const { prefixItems = [], items = prefixItems.length === 0, minItems = 0, maxItems = Infinity } = schema;
    const least = Math.max(minItems, prefixItems.length);
    const length = Math.min(least + (items === false ? 0 : this.#drawCount(depth)), maxItems);
    const parts = Array.from({ length }, (_, at): Part => [String(at), field.element(at), prefixItems[at] ?? items]);
    return this.#fill([], depth, parts);
  }

  #drawObject(field: Field, schema: Schema, depth: number): object {
    const { properties, required = [], propertyNames, additionalProperties } = schema;
    // A call that leaves a default to the schema is refused.
    const isIncluded = ([key, property]: [string, Schema]): boolean =>
      required.includes(key) ||
      property['default'] !== undefined ||
      (depth < MAX_REFERENCES && this.#random.chance(OPTIONAL_FIELD_RATE));
    const included = Object.entries(properties ?? {}).filter(isIncluded);
    const drawKey = (): string => String(this.draw(field.recordKey(), { type: 'string', ...propertyNames }, depth));
    const keys =
      properties === undefined ? [...required, ...Array.from({ length: this.#drawCount(depth) }, drawKey)] : [];
    return this.#fill({}, depth, [
      ...included.map(([key, property]): Part => [key, field.property(key), property]),
      ...keys.map((key): Part => [key, field.recordValue(), additionalProperties]),
    ]);
  }

  #guessElements(): Schema {
    return { type: this.#random.pick(['string', 'integer']) };
  }

  #drawCount(depth: number): number {
    return depth < MAX_REFERENCES ? this.#random.pick(EXTRA_ELEMENTS) : 0;
  }

  #fill<Container extends object>(container: Container, depth: number, parts: readonly Part[]): Container {
    const draws = this.#parts.getOrInsert(container, new Map());
    for (const [key, field, schema] of parts) {
      const draw = (): unknown => this.draw(field, schema, depth);
      draws.set(key, { field, draw });
      Reflect.set(container, key, draw());
    }
    return container;
  }
}

type Part = readonly [key: string, field: Field, schema: Schema | boolean | undefined];

function merge(one: Schema, other: Schema): Schema {
  if (one.properties === undefined) return { ...one, ...other };
  const required = [...(one.required ?? []), ...(other.required ?? [])];
  return { ...one, ...other, properties: { ...one.properties, ...other.properties }, required };
}
