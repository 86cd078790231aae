/** The keywords of JSON Schema: in which drafts each exists, and what its value must be. */
import { isObject } from '../../../objects.js';
import { InvalidSchema } from '../format.js';
import { isPattern } from './patterns.js';
import { BOUNDS, type Named } from './rule.js';

export type Draft = 4 | 6 | 7 | 2019 | 2020;

interface Shape {
  readonly expected: string;
  readonly fits: (value: unknown) => boolean;
}

const TYPES: readonly unknown[] = ['null', 'boolean', 'object', 'array', 'number', 'integer', 'string'];
const isString = (value: unknown): value is string => typeof value === 'string';
const isNames = (value: unknown): boolean => Array.isArray(value) && value.every(isString);
const shape = (expected: string, fits: Shape['fits']): Shape => ({ expected, fits });

/** A subschema is checked when it is compiled. */
const ANY = shape('', () => true);
const STRING = shape('a string', isString);
const FLAG = shape('true or false', (value) => typeof value === 'boolean');
const NUMBER = shape('a number', (value) => typeof value === 'number');
const POSITIVE = shape('a number above 0', (value) => Number.isFinite(value) && Number(value) > 0);
const COUNT = shape('a whole number from 0', (value) => Number.isInteger(value) && Number(value) >= 0);
const LIST = shape('a list', Array.isArray);
const FILLED_LIST = shape('a list of at least one schema', (value) => Array.isArray(value) && value.length > 0);
const OBJECT = shape('an object', isObject);
const NAMES = shape('a list of strings', isNames);
const NAMED_NAMES = shape(
  'an object with lists of strings',
  (value) => isObject(value) && Object.values(value).every(isNames),
);
const PATTERN = shape('a regular expression', (value) => isString(value) && isPattern(value));
const PATTERNS = shape(
  'an object whose keys are regular expressions',
  (value) => isObject(value) && Object.keys(value).every(isPattern),
);
const TYPE = shape(`one or several of ${TYPES.join(', ')}`, (value) => {
  const names = Array.isArray(value) ? value : [value];
  return names.length > 0 && names.every((name) => TYPES.includes(name));
});
const DEPENDENCIES = shape(
  'an object with schemas or lists of strings',
  (value) => isObject(value) && Object.values(value).filter(Array.isArray).every(isNames),
);

/** The first and the last draft, the shape, and the keywords. */
const TABLE: readonly (readonly [Draft, Draft, Shape, readonly string[]])[] = [
  [4, 2020, TYPE, ['type']],
  [4, 2020, STRING, ['$schema', '$ref', 'title', 'description', 'format']],
  [4, 2020, ANY, ['default', 'not', 'items', 'additionalProperties']],
  [4, 2020, LIST, ['enum']],
  [4, 2020, FILLED_LIST, ['allOf', 'anyOf', 'oneOf']],
  [4, 2020, OBJECT, ['properties', 'definitions', '$defs']],
  [4, 2020, PATTERNS, ['patternProperties']],
  [4, 2020, PATTERN, ['pattern']],
  [4, 2020, NAMES, ['required']],
  [4, 2020, NUMBER, ['maximum', 'minimum']],
  [4, 2020, POSITIVE, ['multipleOf']],
  [4, 2020, COUNT, [...BOUNDS.string, ...BOUNDS.object, 'maxItems', 'minItems']],
  [4, 2020, FLAG, ['uniqueItems']],
  [4, 4, STRING, ['id']],
  [4, 4, FLAG, ['exclusiveMaximum', 'exclusiveMinimum']],
  [4, 7, DEPENDENCIES, ['dependencies']],
  [4, 2019, ANY, ['additionalItems']],
  [6, 2020, STRING, ['$id']],
  [6, 2020, NUMBER, ['exclusiveMaximum', 'exclusiveMinimum']],
  [6, 2020, ANY, ['const', 'contains', 'propertyNames']],
  [7, 2020, ANY, ['if', 'then', 'else']],
  [2019, 2019, STRING, ['$recursiveRef']],
  [2019, 2019, FLAG, ['$recursiveAnchor']],
  [2019, 2020, STRING, ['$anchor']],
  [2019, 2020, ANY, ['unevaluatedItems', 'unevaluatedProperties']],
  [2019, 2020, COUNT, ['maxContains', 'minContains']],
  [2019, 2020, OBJECT, ['dependentSchemas']],
  [2019, 2020, NAMED_NAMES, ['dependentRequired']],
  [2020, 2020, STRING, ['$dynamicRef', '$dynamicAnchor']],
  [2020, 2020, LIST, ['prefixItems']],
];

const SHAPES = new Map(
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

/** Returns the keywords that the draft has. The others are ignored, as every draft demands. */
export function readKeywords(schema: Named<unknown>, draft: Draft, path: string): Map<string, unknown> {
  const known = new Map<string, unknown>();
  for (const [keyword, value] of Object.entries(schema)) {
    const found = SHAPES.get(draft)?.get(keyword);
    if (found?.fits(value) === false) throw new InvalidSchema(`${path}/${keyword} must be ${found.expected}`);
    if (found !== undefined) known.set(keyword, value);
  }
  return known;
}
