/** Reads the JSON that a user has typed for a binary format, without rounding a number before its type is known. */
import { jsonTextOf } from '../../../base/text/exact-json.ts';
import { InvalidData } from './format.ts';
import { findExcess, Numeral } from './json-text.ts';

/** In JSON text, a number that no double holds becomes a `bigint` or a `Numeral`. Any other value is returned. */
export function withExactNumbers(given: unknown): unknown {
  const text = jsonTextOf(given);
  if (text === undefined) return given;
  return JSON.parse(withinLimits(text), (_, value: unknown, { source = '' }: { source?: string } = {}) => {
    if (typeof value !== 'number') return value;
    if (/^-?\d{16,300}$/.test(source)) return BigInt(source);
    // The text of a large double lacks its last digits.
    const held = Number.isInteger(value) && !Number.isSafeInteger(value) ? BigInt(value) : value;
    return significantDigits(source) === significantDigits(String(held)) ? held : new Numeral(source);
  });
}

export function withinLimits(text: string): string {
  const excess = findExcess(text);
  if (excess !== undefined) throw new InvalidData(`the value ${excess}`);
  return text;
}

/** The nearest float or double. Undefined if the value is no number, or too large for the type. */
export function nearestFloat(value: unknown, type: 'float' | 'double'): number | undefined {
  if (typeof value === 'string') return /^(NaN|-?Infinity)$/.test(value) ? Number(value) : undefined;
  if (typeof value === 'number' && !Number.isFinite(value)) return value;
  const number = value instanceof Numeral ? value.value : value;
  if (typeof number !== 'number' && typeof number !== 'bigint') return undefined;
  return Number.isFinite(type === 'float' ? Math.fround(Number(number)) : Number(number)) ? Number(number) : undefined;
}

function significantDigits(number: string): string {
  return /[1-9](\d*[1-9])?/.exec(number.replace(/e.*|\./gi, ''))?.[0] ?? '';
}
