/** Draws numbers and bigints for a JSON Schema, and says whether a known one suits it. */
import type { Draw } from '../user-options.ts';
import type { Scalar } from './field.ts';
import type { ScalarSchema } from './schema.ts';

/** Libraries add the limits of 32 and 53 bits by themselves. Sums near them lose precision, and loops never end. */
const MAX_BOUND = 1e9;
const MAX_UNBOUNDED = 100_000;
const ROUND_NUMBERS = [5, 10, 30, 60, 100, 1_000, 60_000];
/** The share of the numbers that are small, so that sums and comparisons meet. */
const SMALL_RATE = 0.6;
const HALF_RATE = 0.1;
/** A schema cannot say that a number is an id, which may be large. */
const ID_NAME = /(id|token)s?$/i;

/** `isTime`: its name suggests a time, which is large too. */
export function suitsNumber({ field, type, schema }: Scalar, value: number, isTime: boolean): boolean {
  if (type !== 'number' && !(type === 'integer' && Number.isInteger(value))) return false;
  const limit = isTime || ID_NAME.test(field.name) ? Number.MAX_SAFE_INTEGER : MAX_UNBOUNDED;
  const { low = -limit, high = limit } = boundsOf(schema, 0);
  return value >= low && value <= high;
}

export function drawNumber(random: Draw, { type, schema }: Scalar, variant: number): number | bigint {
  const number = drawMultiple(random, schema, variant);
  if (type === 'number' && schema.multipleOf === undefined) return withFraction(random, schema, number);
  return type === 'bigint' ? BigInt(Math.trunc(number)) : number;
}

export function varyNumber(random: Draw, value: number): number {
  return value + random.pick([-1, 1]);
}

function drawMultiple(random: Draw, schema: ScalarSchema, variant: number): number {
  const step = schema.multipleOf ?? 1;
  const { low, high } = boundsOf(schema, step);
  // Adding 0 turns -0 into 0.
  const clamp = (value: number): number => Math.min(Math.max(value, low ?? -Infinity), high ?? Infinity) + 0;
  const small = clamp(0) + variant * step * (clamp(1) <= 0 ? -1 : 1);
  if (random.chance(SMALL_RATE)) return clamp(small);
  const between = random.integer(low ?? small - 10, high ?? small + 100);
  const wide = random.pick([low ?? -step, high ?? between, between, random.pick(ROUND_NUMBERS), small * 2]);
  return clamp(Math.round(wide / step) * step);
}

/** Halves and eighths are exact in binary, so they cause no rounding errors. */
function withFraction(random: Draw, schema: ScalarSchema, number: number): number {
  const { low = -Infinity, high = Infinity } = boundsOf(schema, 0);
  if (high - low <= 1) return low + ((high - low) * random.integer(0, 9)) / 8;
  return random.chance(HALF_RATE) ? number + 0.5 : number;
}

/** An exclusive bound moves inwards by `step`. */
function boundsOf(schema: ScalarSchema, step: number): { low?: number; high?: number } {
  const low = Math.max(schema.minimum ?? -Infinity, (schema.exclusiveMinimum ?? -Infinity) + step);
  const high = Math.min(schema.maximum ?? Infinity, (schema.exclusiveMaximum ?? Infinity) - step);
  return { ...(low >= -MAX_BOUND && { low }), ...(high <= MAX_BOUND && { high }) };
}
