/** Draws strings for a JSON Schema, and says whether a known one suits it. */
import { generateSync } from 'json-schema-faker';
import type { Draw } from '../user-options.js';
import type { ScalarSchema } from './schema.js';

/** The share of the strings that are as short as they may be, so that a failure is easy to read. */
const SHORT_RATE = 0.85;
/** A greater `maxLength` is not tried, since such strings would fill the simulated disks and links. */
const MAX_TRIED_LENGTH = 10_000;
const LONGEST_UNBOUNDED = 12;
/** The longest part of a string that is repeated to reach a length. */
const MAX_REPEATED_LENGTH = 8;
/** A pattern with nested repeats can take exponential time to refuse such a string, so it meets no other pattern. */
const STRETCHED = /(.)\1{15}|(.{2,8}?)\2{7}/;

export function suitsString({ minLength = 0, maxLength = Infinity, pattern }: ScalarSchema, value: string): boolean {
  if (value.length < minLength || value.length > maxLength) return false;
  return pattern === undefined || (!STRETCHED.test(value) && matches(pattern, value));
}

export function drawString(random: Draw, schema: ScalarSchema, variant: number): string {
  const { format, pattern, minLength = 0, maxLength } = schema;
  const letter = (variant + 10).toString(36);
  const longest = maxLength === undefined ? LONGEST_UNBOUNDED : Math.min(maxLength, MAX_TRIED_LENGTH);
  const isShort = random.chance(SHORT_RATE);
  if (format === undefined && pattern === undefined)
    return (isShort ? letter : random.pick(['', `a${letter}`, letter.padEnd(longest, 'x')])).padEnd(minLength, 'x');
  const sample = drawSample(random, schema) ?? letter;
  if (pattern === undefined) return sample;
  const long = isShort || maxLength === undefined ? undefined : stretch(sample, longest, pattern);
  return long ?? stretch(sample, minLength, pattern) ?? sample;
}

export function varyString(random: Draw, value: string): string {
  return STRETCHED.test(value) ? value : random.pick([value.toUpperCase(), `${value}b`]);
}

export function matches(pattern: string | undefined, text: string): boolean {
  if (pattern === undefined) return true;
  try {
    return new RegExp(pattern, pattern.includes('\\p{') ? 'u' : '').test(text);
  } catch {
    return false;
  }
}

/** It has the format or the pattern, but may be too short. Undefined if the library fails. */
function drawSample(random: Draw, { format, pattern, minLength = 0, maxLength }: ScalarSchema): string | undefined {
  const generate = (keywords: object): string | undefined => {
    const schema = { type: 'string', ...(maxLength !== undefined && { maxLength }), ...keywords } as const;
    try {
      return String(generateSync(schema, { seed: random.integer(1, 2 ** 31) }));
    } catch {
      return undefined;
    }
  };
  // A format gives more readable strings than its pattern, but the library does not know every format.
  const formatted = format === undefined ? undefined : generate({ format, minLength });
  if (formatted !== undefined && matches(pattern, formatted)) return formatted;
  // The library repeats + and * only a few times, and then pads a string with any characters.
  const padded = generate({ pattern, minLength });
  return padded !== undefined && matches(pattern, padded) ? padded : generate({ pattern, minLength: 1 });
}

/** Repeats one part of a sample until it has the length. Undefined if the pattern allows that for no part. */
function stretch(sample: string, length: number, pattern: string): string | undefined {
  if (sample.length >= length) return sample;
  for (let width = 1; width <= MAX_REPEATED_LENGTH; width += 1) {
    for (let end = width; end <= sample.length; end += 1) {
      const repeats = ''.padEnd(length - sample.length, sample.slice(end - width, end));
      const text = sample.slice(0, end) + repeats + sample.slice(end);
      if (matches(pattern, text)) return text;
    }
  }
  return undefined;
}
