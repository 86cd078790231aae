/** Builds a value in the shape of a JSON Schema. It need not be valid, since the schema may lack some checks. */
import { resolve } from '../../../definitions/calls/json-schemas.ts';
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

export class ValueBuilder {
  isFresh = false;
  /** One of `EXAMPLE_TYPES`, for the places without a type whose other values the schema has refused. */
  lastResort: string | undefined;
  /** The places that have such a type in the present value. */
  readonly resorts = new Map<Field, string>();
  readonly #knownResorts: ReadonlyMap<Field, string>;
  readonly #root: Schema;
  readonly #random: Draw;
  readonly #choose: ChooseScalar;
  /** For each object and array, by key: draws that part again. */
  readonly #parts = new Map<unknown, ReadonlyMap<string, () => unknown>>();

  /** `knownResorts`: those of earlier valid values. */
  constructor(root: Schema, random: Draw, choose: ChooseScalar, knownResorts: ReadonlyMap<Field, string>) {
    this.#knownResorts = knownResorts;
    this.#root = root;
    this.#random = random;
    this.#choose = choose;
  }

  /** Replaces only the invalid part, since all fields of a large object are rarely valid at once. */
  redraw(value: unknown, [step, ...rest]: readonly unknown[]): boolean {
    const key = String(step);
    const drawPart = this.#parts.get(value)?.get(key);
    if (drawPart === undefined) return false;
    return this.redraw(Reflect.get(value as object, key), rest) || Reflect.set(value as object, key, drawPart());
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
    if (resort !== undefined) {
      this.resorts.set(field, resort);
      return resort;
    }
    this.resorts.delete(field);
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
    const parts = Array.from({ length }, (_, at): Part => [
      String(at),
      () => this.draw(field.element(at), prefixItems[at] ?? items, depth),
    ]);
    return this.#fill([], parts);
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
    return this.#fill({}, [
      ...included.map(([key, property]): Part => [key, () => this.draw(field.property(key), property, depth)]),
      ...keys.map((key): Part => [key, () => this.draw(field.recordValue(), additionalProperties, depth)]),
    ]);
  }

  #guessElements(): Schema {
    return { type: this.#random.pick(['string', 'integer']) };
  }

  #drawCount(depth: number): number {
    return depth < MAX_REFERENCES ? this.#random.pick(EXTRA_ELEMENTS) : 0;
  }

  #fill<Container extends object>(container: Container, parts: readonly Part[]): Container {
    this.#parts.set(container, new Map(parts));
    for (const [key, drawPart] of parts) Reflect.set(container, key, drawPart());
    return container;
  }
}

type Part = readonly [key: string, draw: () => unknown];

function merge(one: Schema, other: Schema): Schema {
  if (one.properties === undefined) return { ...one, ...other };
  const required = [...(one.required ?? []), ...(other.required ?? [])];
  return { ...one, ...other, properties: { ...one.properties, ...other.properties }, required };
}
