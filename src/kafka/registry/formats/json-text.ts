/**
 * JSON as Jackson reads and writes it, the library behind Confluent's texts. `JSON.parse` would round long numbers,
 * take `1.0` for `1`, and move the keys that look like numbers to the front.
 */
import { InvalidSchema } from './format.ts';
import { MAX_DECODED_VALUES, MAX_DEPTH } from './limits.ts';

export type Json = null | boolean | string | Numeral | Json[] | Fields;
export type Fields = Map<string, Json>;

/** A number as it was written. */
export class Numeral {
  /** So that no encoder takes it for a record. */
  readonly [Symbol.toStringTag] = 'Numeral';
  readonly text: string;
  readonly value: number;
  /** Whether the number has neither a decimal point nor an exponent. */
  readonly isInteger: boolean;

  constructor(text: string) {
    this.text = text === '-0' ? '0' : text;
    this.value = Number(text);
    this.isInteger = !/[.e]/i.test(text);
  }
}

export function isFields(value: unknown): value is Fields {
  return value instanceof Map;
}

/** Whether Java reads it as an `int`. */
export function isInt(value: unknown): value is Numeral {
  return value instanceof Numeral && value.isInteger && value.value >= -(2 ** 31) && value.value < 2 ** 31;
}

/** Returns the limit that the text exceeds, if any. It does not build the values, so it can run before a parser. */
export function findExcess(text: string): string | undefined {
  let depth = 0;
  let values = 1;
  let isInString = false;
  for (let index = 0; index < text.length; index += 1) {
    const character = text.charAt(index);
    if (character === '\\') index += 1;
    if (character === '"') isInString = !isInString;
    if (isInString) continue;
    depth += Number('[{'.includes(character)) - Number(']}'.includes(character));
    values += Number('[{,'.includes(character));
    if (depth > MAX_DEPTH) return `is nested deeper than ${MAX_DEPTH} levels`;
    if (values > MAX_DECODED_VALUES) return `has more than ${MAX_DECODED_VALUES} values`;
  }
  return undefined;
}

const BLANK = /[ \t\r\n]+/y;
const BLANK_OR_COMMENT = /[ \t\r\n]+|\/\*[^]*?\*\/|\/\/[^\r\n]*/y;
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[-+.\w]+|[^]|$/y;
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?(e[-+]?\d+)?$/i;

/**
 * Reads the first value, and returns the text after it too. Avro allows comments, and JSON Schema the words `NaN` and
 * `Infinity`, which become strings. If a key occurs twice, its last value wins. Throws `InvalidSchema`.
 */
export function readJson(text: string, allowed: 'comments' | 'NaN'): { readonly value: Json; readonly rest: string } {
  const gap = allowed === 'comments' ? BLANK_OR_COMMENT : BLANK;
  let at = 0;
  let token = '';
  const next = (): string => {
    for (gap.lastIndex = at; gap.test(text);) at = gap.lastIndex;
    TOKEN.lastIndex = at;
    token = TOKEN.exec(text)?.[0] ?? '';
    at += token.length;
    return token;
  };
  const fail = (): never => {
    const found = token === '' ? 'end' : JSON.stringify(token.slice(0, 40));
    throw new InvalidSchema(`it is not JSON: unexpected ${found} in line ${text.slice(0, at).split('\n').length}`);
  };
  const readWord = (): Json => {
    if (NUMBER.test(token)) return new Numeral(token);
    if (allowed === 'NaN' && /^(NaN|[-+]?Infinity)$/.test(token)) return token.replace('+', '');
    try {
      return JSON.parse(token) as Json;
    } catch {
      return fail();
    }
  };
  const readKey = (): string => {
    const key = token.startsWith('"') ? (readWord() as string) : fail();
    if (next() !== ':') fail();
    next();
    return key;
  };
  const read = (depth: number): Json => {
    if (token !== '[' && token !== '{') return readWord();
    if (depth >= MAX_DEPTH) throw new InvalidSchema(`it is nested deeper than ${MAX_DEPTH} levels`);
    const [whole, end] = token === '[' ? [[] as Json[], ']'] : [new Map<string, Json>(), '}'];
    if (next() === end) return whole;
    for (; ; next()) {
      if (Array.isArray(whole)) whole.push(read(depth + 1));
      else whole.set(readKey(), read(depth + 1));
      const after = next();
      if (after !== ',') return after === end ? whole : fail();
    }
  };
  next();
  return { value: read(0), rest: text.slice(at) };
}

export interface Layout {
  readonly isSorted?: boolean;
  /** Formats a number. By default, a number keeps its original digits. */
  readonly spell?: (number: Numeral) => string;
}

/** Writes JSON without whitespace. */
export function printJson(value: Json, layout: Layout = {}): string {
  if (value instanceof Numeral) return layout.spell?.(value) ?? value.text;
  if (Array.isArray(value)) return `[${value.map((item) => printJson(item, layout)).join(',')}]`;
  if (!isFields(value))
    return JSON.stringify(value).replace(/\\(?:u(00..)|.)/g, (all, code?: string) =>
      code === undefined ? all : `\\u${code.toUpperCase()}`,
    );
  const fields = [...(layout.isSorted === true ? sortKeys(value) : value)];
  return `{${fields.map(([key, field]) => `${printJson(key)}:${printJson(field, layout)}`).join(',')}}`;
}

export function sortKeys(fields: Fields): Fields {
  return new Map([...fields].sort(([one], [other]) => (one < other ? -1 : 1)));
}
