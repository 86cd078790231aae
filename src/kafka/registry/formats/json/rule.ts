/**
 * A schema of any draft in one form, which is itself a schema of draft 2020-12. A `$ref` has become an `allOf` with its
 * target, so rules can form cycles. A rule has either `allOf`, or `anyOf`, or `oneOf`, or the other keywords. Only
 * `unevaluatedProperties` and `unevaluatedItems` can stand beside `allOf`.
 */
import { printJson, readJson } from '../json-text.ts';

export const BOUNDS = {
  number: ['maximum', 'minimum', 'exclusiveMaximum', 'exclusiveMinimum'],
  string: ['maxLength', 'minLength'],
  array: ['maxItems', 'minItems', 'maxContains', 'minContains'],
  object: ['maxProperties', 'minProperties'],
} as const;

export const WITH_ONE_RULE = [
  'not',
  'if',
  'then',
  'else',
  'items',
  'contains',
  'additionalProperties',
  'propertyNames',
  'unevaluatedItems',
  'unevaluatedProperties',
] as const;
export const WITH_RULE_LIST = ['allOf', 'anyOf', 'oneOf', 'prefixItems'] as const;
export const WITH_NAMED_RULES = ['properties', 'patternProperties', 'dependentSchemas'] as const;

export type Bound = (typeof BOUNDS)[keyof typeof BOUNDS][number];
export type Named<Value> = Readonly<Record<string, Value>>;

export interface Rule
  extends
    Readonly<Partial<Record<Bound | 'multipleOf', number>>>,
    Readonly<Partial<Record<(typeof WITH_ONE_RULE)[number], Rule>>>,
    Readonly<Partial<Record<(typeof WITH_RULE_LIST)[number], readonly Rule[]>>>,
    Readonly<Partial<Record<(typeof WITH_NAMED_RULES)[number], Named<Rule>>>> {
  /** The rule's location in its document, such as `#/properties/id`. */
  readonly path: string;
  readonly hasDefault?: boolean;
  readonly type?: readonly string[];
  /** `const` is a list of one value, and the schema `false` is an empty list. */
  readonly enum?: readonly unknown[];
  readonly pattern?: string;
  readonly uniqueItems?: boolean;
  readonly required?: readonly string[];
  readonly dependentRequired?: Named<readonly string[]>;
}

export const ANYTHING: Rule = { path: '#' };

export function keywordsOf(rule: Rule): (keyof Rule)[] {
  return (Object.keys(rule) as (keyof Rule)[]).filter((key) => key !== 'path' && key !== 'hasDefault');
}

export function acceptsAll(rule: Rule): boolean {
  return keywordsOf(rule).length === 0;
}

export function acceptsNothing(rule: Rule): boolean {
  return rule.enum?.length === 0;
}

/** Follows `$ref`, and combinations with a single subschema. */
export function unwrap(rule: Rule): Rule {
  const [only, second] = rule.allOf ?? rule.anyOf ?? rule.oneOf ?? [];
  return only !== undefined && second === undefined && keywordsOf(rule).length === 1 ? unwrap(only) : rule;
}

/** Reads an own property, since a schema's property may be named `constructor`. */
export function own<Value>(named: Named<Value> | undefined, name: string): Value | undefined {
  return named !== undefined && Object.hasOwn(named, name) ? named[name] : undefined;
}

/** Equal JSON values have the same key. */
export function keyOf(value: unknown): string {
  return typeof value === 'object'
    ? printJson(readJson(JSON.stringify(value), 'NaN').value, { isSorted: true })
    : JSON.stringify(value);
}
