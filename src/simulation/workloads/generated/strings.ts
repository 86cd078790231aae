/** Draws strings for a JSON Schema, and says whether a known one suits it. */
import { generateSync } from 'json-schema-faker';
import type { Draw } from '../user-options.ts';
import { SHORT_LENGTH, type Field, type Scalar } from './field.ts';
import { matches } from './patterns.ts';
import type { ScalarSchema } from './schema.ts';

/** The share of the strings that are as short as they may be, so that a failure is easy to read. */
const SHORT_RATE = 0.85;
/** A greater `maxLength` is not tried, since such strings would fill the simulated disks and links. */
const MAX_TRIED_LENGTH = 10_000;
/** The longest part of a string that is repeated to reach a length. */
const MAX_REPEATED_LENGTH = 8;
/** A risky field takes the shortest of this many samples, since a sample can miss a lookaround and be refused. */
const RISKY_SAMPLES = 8;

export function hasLength({ minLength = 0, maxLength = Infinity }: ScalarSchema, value: string): boolean {
  return value.length >= minLength && value.length <= maxLength;
}

export function suitsString({ field, schema }: Scalar, value: string): boolean {
  return value.length <= field.maxKnownLength && hasLength(schema, value) && matches(schema.pattern, value);
}

export function drawString(random: Draw, { field, schema }: Scalar, variant: number): string {
  const { format, pattern, minLength = 0, maxLength } = schema;
  const letter = (variant + 10).toString(36);
  const longest = Math.min(maxLength ?? SHORT_LENGTH, field.isRisky ? SHORT_LENGTH : MAX_TRIED_LENGTH);
  const isShort = random.chance(SHORT_RATE);
  if (format === undefined && pattern === undefined)
    return (isShort ? letter : random.pick(['', `a${letter}`, letter.padEnd(longest, 'x')])).padEnd(minLength, 'x');
  if (field.isRisky && pattern !== undefined) return drawShortSample(random, schema, pattern) ?? letter;
  return drawStretchedSample(random, schema, letter, isShort || maxLength === undefined ? undefined : longest);
}

export function varyString(random: Draw, field: Field, value: string): string {
  return value.length > field.maxKnownLength ? value : random.pick([value.toUpperCase(), `${value}b`]);
}

/** `longest`: the length to reach if the pattern allows it. Otherwise the sample gets its least length. */
function drawStretchedSample(
  random: Draw,
  schema: ScalarSchema,
  fallback: string,
  longest: number | undefined,
): string {
  const { pattern, minLength = 0 } = schema;
  const sample = drawSample(random, schema) ?? fallback;
  if (pattern === undefined) return sample;
  const long = longest === undefined ? undefined : stretch(sample, longest, pattern);
  return long ?? stretch(sample, minLength, pattern) ?? sample;
}

/** The library gets no lengths here, since it would cut or pad a sample into a long string that the pattern refuses. */
function drawShortSample(random: Draw, { format, minLength = 0 }: ScalarSchema, pattern: string): string | undefined {
  const shortestOf = (keywords: object): string | undefined =>
    Array.from({ length: RISKY_SAMPLES }, () => generate(random, keywords))
      .filter((sample) => sample !== undefined)
      .sort((one, other) => one.length - other.length)
      .find((sample) => sample !== '');
  const formatted = format === undefined ? undefined : shortestOf({ format });
  const sample = formatted !== undefined && matches(pattern, formatted) ? formatted : shortestOf({ pattern });
  return sample !== undefined && matches(pattern, sample) ? stretchByWholeParts(sample, minLength, pattern) : undefined;
}

/** It has the format or the pattern, but may be too short. Undefined if the library fails. */
function drawSample(random: Draw, { format, pattern, minLength = 0, maxLength }: ScalarSchema): string | undefined {
  const withLength = maxLength === undefined ? {} : { maxLength };
  // A format gives more readable strings than its pattern, but the library does not know every format.
  const formatted = format === undefined ? undefined : generate(random, { ...withLength, format, minLength });
  if (formatted !== undefined && matches(pattern, formatted)) return formatted;
  // The library repeats + and * only a few times, and then pads a string with any characters.
  const padded = generate(random, { ...withLength, pattern, minLength });
  return padded !== undefined && matches(pattern, padded)
    ? padded
    : generate(random, { ...withLength, pattern, minLength: 1 });
}

function generate(random: Draw, keywords: object): string | undefined {
  try {
    return String(generateSync({ type: 'string', ...keywords }, { seed: random.integer(1, 2 ** 31) }));
  } catch {
    return undefined;
  }
}

/** Repeats one part of a sample until it has the length. Undefined if the pattern allows that for no part. */
function stretch(sample: string, length: number, pattern: string): string | undefined {
  if (sample.length >= length) return sample;
  for (const { insert } of partsOf(sample)) {
    const text = insert(length - sample.length);
    if (matches(pattern, text)) return text;
  }
  return undefined;
}

/** For a risky pattern. It tries each part on a short string first, and never cuts one, so it may exceed the length. */
function stretchByWholeParts(sample: string, length: number, pattern: string): string | undefined {
  if (sample.length >= length) return sample;
  for (const { width, insert } of partsOf(sample)) {
    const count = Math.ceil((length - sample.length) / width);
    const holds = (copies: number): boolean => matches(pattern, insert(Math.min(copies, count) * width));
    if ([1, 2, count].every(holds)) return insert(count * width);
  }
  return undefined;
}

/** `insert` returns the sample with this many more characters, which repeat the part. */
function* partsOf(sample: string): Generator<{ width: number; insert: (length: number) => string }> {
  for (let width = 1; width <= MAX_REPEATED_LENGTH; width += 1) {
    for (let end = width; end <= sample.length; end += 1) {
      const part = sample.slice(end - width, end);
      yield { width, insert: (length) => sample.slice(0, end) + ''.padEnd(length, part) + sample.slice(end) };
    }
  }
}
