/** The keywords of JSON Schema: in which drafts each exists, and what its value must be. */
import { isObject } from '../../../../base/input/objects.ts';
import { isPattern } from './patterns.ts';
import { BOUNDS, type Named } from './rule.ts';

export type Draft = 4 | 6 | 7 | 2019 | 2020;

type Fits = (value: unknown) => boolean;

const TYPES: readonly unknown[] = ['null', 'boolean', 'object', 'array', 'number', 'integer', 'string'];
const isString = (value: unknown): value is string => typeof value === 'string';
const isNames = (value: unknown): boolean => Array.isArray(value) && value.every(isString);

/** A subschema is checked when it is compiled. */
const ANY: Fits = () => true;
const FLAG: Fits = (value) => typeof value === 'boolean';
const NUMBER: Fits = (value) => typeof value === 'number';
const POSITIVE: Fits = (value) => Number.isFinite(value) && Number(value) > 0;
const COUNT: Fits = (value) => Number.isInteger(value) && Number(value) >= 0;
const FILLED_LIST: Fits = (value) => Array.isArray(value) && value.length > 0;
const NAMED_NAMES: Fits = (value) => isObject(value) && Object.values(value).every(isNames);
const PATTERN: Fits = (value) => isString(value) && isPattern(value);
const PATTERNS: Fits = (value) => isObject(value) && Object.keys(value).every(isPattern);
const TYPE: Fits = (value) => FILLED_LIST([value].flat()) && [value].flat().every((name) => TYPES.includes(name));
const DEPENDENCIES: Fits = (value) => isObject(value) && Object.values(value).filter(Array.isArray).every(isNames);

/** The first and the last draft, the test of the value, and the keywords. */
const TABLE: readonly (readonly [Draft, Draft, Fits, readonly string[]])[] = [
  [4, 2020, TYPE, ['type']],
  [4, 2020, isString, ['$schema', '$ref', 'title', 'description', 'format']],
  [4, 2020, ANY, ['default', 'not', 'items', 'additionalProperties']],
  [4, 2020, Array.isArray, ['enum']],
  [4, 2020, FILLED_LIST, ['allOf', 'anyOf', 'oneOf']],
  [4, 2020, isObject, ['properties', 'definitions', '$defs']],
  [4, 2020, PATTERNS, ['patternProperties']],
  [4, 2020, PATTERN, ['pattern']],
  [4, 2020, isNames, ['required']],
  [4, 2020, NUMBER, ['maximum', 'minimum']],
  [4, 2020, POSITIVE, ['multipleOf']],
  [4, 2020, COUNT, [...BOUNDS.string, ...BOUNDS.object, 'maxItems', 'minItems']],
  [4, 2020, FLAG, ['uniqueItems']],
  [4, 4, isString, ['id']],
  [4, 4, FLAG, ['exclusiveMaximum', 'exclusiveMinimum']],
  [4, 7, DEPENDENCIES, ['dependencies']],
  [4, 2019, ANY, ['additionalItems']],
  [6, 2020, isString, ['$id']],
  [6, 2020, NUMBER, ['exclusiveMaximum', 'exclusiveMinimum']],
  [6, 2020, ANY, ['const', 'contains', 'propertyNames']],
  [7, 2020, ANY, ['if', 'then', 'else']],
  [2019, 2019, isString, ['$recursiveRef']],
  [2019, 2019, FLAG, ['$recursiveAnchor']],
  [2019, 2020, isString, ['$anchor']],
  [2019, 2020, ANY, ['unevaluatedItems', 'unevaluatedProperties']],
  [2019, 2020, COUNT, ['maxContains', 'minContains']],
  [2019, 2020, isObject, ['dependentSchemas']],
  [2019, 2020, NAMED_NAMES, ['dependentRequired']],
  [2020, 2020, isString, ['$dynamicRef', '$dynamicAnchor']],
  [2020, 2020, Array.isArray, ['prefixItems']],
];

const TESTS = new Map(
  ([4, 6, 7, 2019, 2020] as const).map((draft) => {
    const rows = TABLE.filter(([first, last]) => first <= draft && draft <= last);
    return [draft, new Map(rows.flatMap(([, , one, keywords]) => keywords.map((keyword) => [keyword, one] as const)))];
  }),
);

/** Returns undefined if `$schema` names no known draft. */
export function findDraft(schema: Named<unknown>): Draft | undefined {
  const url = schema['$schema'];
  const match = /^https?:\/\/json-schema\.org\/draft(?:-0([467])|\/(2019|2020)-\d\d)\//.exec(isString(url) ? url : '');
  return match === null ? undefined : (Number(match[1] ?? match[2]) as Draft);
}

/** Returns the keywords that the draft has. The others are ignored, as every draft demands, and so is a wrong value. */
export function readKeywords(schema: Named<unknown>, draft: Draft, onWrongValue: () => void): Map<string, unknown> {
  const known = new Map<string, unknown>();
  for (const [keyword, value] of Object.entries(schema)) {
    const isRight = TESTS.get(draft)?.get(keyword)?.(value);
    if (isRight === true) known.set(keyword, value);
    if (isRight === false) onWrongValue();
  }
  return known;
}
