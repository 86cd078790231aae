/** Draws a valid value for one argument. Its JSON Schema gives the shape, and its own schema judges the result. */
import { findProblem, isOptional, keysOf, validateCopy } from '../../../definitions/calls/arguments.ts';
import { lenientJsonSchemaOf } from '../../../definitions/calls/json-schemas.ts';
import type { StandardSchema } from '../../../definitions/definition.ts';
import { EXAMPLE_TYPES } from '../../../definitions/values/examples.ts';
import type { Draw } from '../user-options.ts';
import { Field } from './field.ts';
import type { Schema } from './schema.ts';
import { ValueBuilder } from './value-builder.ts';
import type { ChooseScalar } from './value-pool.ts';

/** After these attempts, the values of the run have had their chance. */
const USUAL_ATTEMPTS = 4;
/** The last attempts for each value try Temporal values and typed arrays, one type after another. */
const FIRST_RESORT = 50;
/** A part is redrawn in between, but a new beginning also drops optional parts that can never be valid. */
const ATTEMPTS_PER_VALUE = FIRST_RESORT + EXAMPLE_TYPES.length;
const ATTEMPTS = 2 * ATTEMPTS_PER_VALUE;

export class ArgumentValues {
  readonly name: string;
  readonly isOptional: boolean;
  readonly hasJsonSchema: boolean;
  /** Why the first value was refused. Null once a value was valid. */
  problem: string | null | undefined;
  readonly #standard: StandardSchema;
  readonly #schema: Schema;
  readonly #field: Field;
  /** So that a run searches only once for each place's type. */
  readonly #knownResorts = new Map<Field, string>();

  constructor(name: string, standard: StandardSchema) {
    this.name = name;
    this.isOptional = isOptional(standard);
    this.#standard = standard;
    const schema = lenientJsonSchemaOf(standard);
    this.hasJsonSchema = schema !== undefined;
    this.#schema = schema ?? {};
    this.#field = new Field(name, this.#schema);
  }

  beginRun(): void {
    this.#knownResorts.clear();
  }

  /** Undefined if it finds no valid value. */
  draw(random: Draw, choose: ChooseScalar): unknown {
    const builder = new ValueBuilder(this.#schema, random, choose, this.#knownResorts);
    let value: unknown;
    for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
      builder.isFresh = attempt >= USUAL_ATTEMPTS;
      builder.lastResort = EXAMPLE_TYPES[(attempt % ATTEMPTS_PER_VALUE) - FIRST_RESORT];
      const paths = attempt % ATTEMPTS_PER_VALUE === 0 ? [] : this.#invalidPaths(value);
      if (paths.length === 0 || !paths.every((path) => builder.redraw(value, path)))
        value = builder.draw(this.#field, this.#schema, 0);
      const problem = findProblem(this.name, this.#standard, value);
      if (problem === null || this.problem === undefined) this.problem = problem;
      if (problem !== null) continue;
      if (attempt >= FIRST_RESORT)
        builder.settleResorts(this.#field, value, () => findProblem(this.name, this.#standard, value) === null);
      return value;
    }
    return undefined;
  }

  #invalidPaths(value: unknown): unknown[][] {
    if (typeof value !== 'object') return [];
    try {
      return Array.from(validateCopy(this.#standard, value, this.name)?.issues ?? [], keysOf);
    } catch {
      // `findProblem` has reported it.
      return [];
    }
  }
}
