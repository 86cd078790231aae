/** A place in an argument, with every pattern that a string there can meet: also those of a union's other branches. */
import { reachableFrom } from '../../../definitions/calls/json-schemas.ts';
import { backtrackingOf } from './patterns.ts';
import type { ScalarSchema, Schema } from './schema.ts';

/** Even an exponential pattern refuses a string of this length at once. */
export const SHORT_LENGTH = 12;
const MAX_POLYNOMIAL_LENGTH = 256;
/** The keywords whose schemas judge the same value as their parent. */
const SAME_VALUE = /^(\$ref|anyOf|oneOf|allOf|not|if|then|else)\b/;

/** An argument or a field. Beside the types of JSON, it can be a `date`, a `bigint` or one of `EXAMPLE_TYPES`. */
export interface Scalar {
  readonly field: Field;
  readonly type: string;
  readonly schema: ScalarSchema;
}

export class Field {
  /** That of the argument, or of the nearest property. */
  readonly name: string;
  /** The patterns that can take exponential time. */
  readonly riskyPatterns: readonly string[];
  /** The longest string that is tried here, unless it was drawn for these patterns. */
  readonly maxKnownLength: number;
  readonly #root: Schema;
  readonly #schemas: readonly Schema[];
  readonly #children = new Map<string, Field>();

  constructor(name: string, root: Schema, schemas: readonly Schema[] = [root]) {
    this.name = name;
    this.#root = root;
    this.#schemas = [...new Set<Schema>(schemas.flatMap((schema) => reachableFrom(schema, root, SAME_VALUE)))];
    const patterns = this.#schemas.flatMap(({ pattern }) => pattern ?? []);
    this.riskyPatterns = patterns.filter((pattern) => backtrackingOf(pattern) === 'exponential');
    const isLinear = patterns.every((pattern) => backtrackingOf(pattern) === 'linear');
    if (this.isRisky) this.maxKnownLength = SHORT_LENGTH;
    else this.maxKnownLength = isLinear ? Infinity : MAX_POLYNOMIAL_LENGTH;
  }

  get isRisky(): boolean {
    return this.riskyPatterns.length > 0;
  }

  element(position: number): Field {
    return this.#child(`element ${position}`, this.name, ({ prefixItems, items, contains }) => [
      prefixItems?.[position] ?? items,
      contains,
    ]);
  }

  property(key: string): Field {
    return this.#child(`property ${key}`, key, ({ properties, patternProperties = {}, additionalProperties }) => [
      properties?.[key] ?? additionalProperties,
      ...Object.values(patternProperties),
    ]);
  }

  recordKey(): Field {
    return this.#child('key', this.name, ({ propertyNames, patternProperties = {} }) => [
      propertyNames,
      ...Object.keys(patternProperties).map((pattern) => ({ pattern })),
    ]);
  }

  /** A drawn key may also be a property of another branch. */
  recordValue(): Field {
    return this.#child('value', this.name, ({ properties = {}, patternProperties = {}, additionalProperties }) => [
      additionalProperties,
      ...Object.values(properties),
      ...Object.values(patternProperties),
    ]);
  }

  #child(place: string, name: string, partsOf: (schema: Schema) => (Schema | boolean | undefined)[]): Field {
    return this.#children.getOrInsertComputed(place, () => {
      const parts = this.#schemas.flatMap(partsOf).filter((part) => typeof part === 'object');
      return new Field(name, this.#root, parts);
    });
  }
}
