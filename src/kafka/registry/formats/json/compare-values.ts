/** Compares the bounds and the listed values of two shapes of the same kind. */
import { validate } from '@cfworker/json-schema';
import type { Incompatibility } from '../format.ts';
import { BOUNDS } from './rule.ts';
import type { Shape } from './shape.ts';

/** No finding means that the change is allowed. */
export type Findings = readonly Incompatibility[];

export interface Pair {
  readonly writer: Shape;
  readonly reader: Shape;
  readonly comparer: { compare(writer: Shape, reader: Shape): Findings; spend(steps: number): void };
}

/** `text` completes a sentence that begins with the location in the reader's schema. */
export function finding(errorType: string, reader: Shape, text: string): Findings {
  return [{ errorType, description: `At ${reader.path}, ${text}.` }];
}

/** Tests divisibility in decimal digits, as the validator does, so that 0.3 is a multiple of 0.1. */
export function isMultiple(value: number, multipleOf: number): boolean {
  return value === multipleOf || (multipleOf !== 0 && validate(value, { multipleOf }).valid);
}

export function compareEnums({ writer, reader, comparer }: Pair): Findings {
  const written = writer.values ?? new Set<string>();
  const allowed = reader.values ?? new Set<string>();
  comparer.spend((written.size + allowed.size) / 100);
  const lost = [...written].find((key) => !allowed.has(key));
  if (lost === undefined) return [];
  if (reader.kind === 'unknown')
    return finding('TYPE_CHANGED', reader, `the reader does not refer to ${lost.slice(0, 200)}`);
  const errorType = allowed.isSubsetOf(written) ? 'ENUM_ARRAY_NARROWED' : 'ENUM_ARRAY_CHANGED';
  return finding(errorType, reader, `the reader lacks the writer's value ${lost.slice(0, 100)}`);
}

export function compareBounds(type: keyof typeof BOUNDS, { writer, reader }: Pair): Findings {
  return BOUNDS[type].flatMap((keyword) => {
    const written = writer[keyword];
    const limit = reader[keyword];
    if (limit === undefined) return [];
    const name = keyword.replace(/[A-Z]/, '_$&').toUpperCase();
    const text = `${keyword} is ${limit} in the reader, but ${written ?? 'absent'} in the writer`;
    if (written === undefined) return finding(`${name}_ADDED`, reader, text);
    // Confluent compares a lowered exclusiveMaximum with the maximum next to it.
    if (keyword === 'exclusiveMaximum' && written <= (reader.maximum ?? limit)) return [];
    if (name.includes('MAX')) return limit < written ? finding(`${name}_DECREASED`, reader, text) : [];
    return limit > written ? finding(`${name}_INCREASED`, reader, text) : [];
  });
}

export function compareNumbers(pair: Pair): Findings {
  const { writer, reader } = pair;
  const isNarrowed = reader.isInteger === true && writer.isInteger !== true;
  const narrowed = isNarrowed
    ? finding('TYPE_NARROWED', reader, 'the writer allows number, but the reader only integer')
    : [];
  return [...compareBounds('number', pair), ...compareMultiples(writer, reader), ...narrowed];
}

function compareMultiples({ multipleOf: written }: Shape, reader: Shape): Findings {
  const { multipleOf } = reader;
  if (multipleOf === undefined) return [];
  const text = `multipleOf is ${multipleOf} in the reader, but ${written ?? 'absent'} in the writer`;
  if (written === undefined) return finding('MULTIPLE_OF_ADDED', reader, text);
  if (isMultiple(written, multipleOf)) return [];
  return finding(isMultiple(multipleOf, written) ? 'MULTIPLE_OF_EXPANDED' : 'MULTIPLE_OF_CHANGED', reader, text);
}

export function compareStrings(pair: Pair): Findings {
  const { writer, reader } = pair;
  const bounds = compareBounds('string', pair);
  if (reader.pattern === undefined || reader.pattern === writer.pattern) return bounds;
  const errorType = writer.pattern === undefined ? 'PATTERN_ADDED' : 'PATTERN_CHANGED';
  return [...bounds, ...finding(errorType, reader, 'the reader has a pattern that the writer lacks')];
}
