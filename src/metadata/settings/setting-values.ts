/**
 * Defines the valid values of a setting, by the types of Kafka's ConfigDef, and the canonical string in which each
 * value is stored. Kafka stores the original string, but here equal values must be equal bytes. `topic-settings.ts`
 * assigns a rule to each setting.
 */
import { unreachable } from '../../base/errors/assert.ts';
import { MAX_SETTING_LENGTH } from '../limits.ts';

export type ValueRule =
  /** `also`: a value that is allowed outside the range. */
  | { readonly type: 'int' | 'long'; readonly from: bigint; readonly to: bigint; readonly also?: bigint }
  /** `mayHaveSuffix`: as in `0.5d`, which Java reads. */
  | { readonly type: 'double'; readonly from: number; readonly to: number; readonly mayHaveSuffix?: true }
  | { readonly type: 'boolean' }
  | { readonly type: 'enum'; readonly choices: readonly string[] }
  /** Distinct elements separated by commas. The list may be empty. */
  | { readonly type: 'list'; readonly choices: readonly string[] }
  /** A list of partition:broker, or * alone. `mayBeEmpty`: its elements, as after a last comma. */
  | { readonly type: 'replicas'; readonly mayBeEmpty?: true }
  /** A release of Kafka. */
  | { readonly type: 'version' };

export const MAX_INT = 2n ** 31n - 1n;
export const MAX_LONG = 2n ** 63n - 1n;
export const MIN_LONG = -(2n ** 63n);

const INTEGER = /^([+-]?)0*(\d{1,19})$/;
const DECIMAL = /^[+-]?(\d+(\.\d*)?|\.\d+)([eE][+-]?\d{1,3})?$/;
const REPLICA = /^\d{1,10}:\d{1,10}$/;
const VERSION = /^\d{1,3}(\.\d{1,3}){1,3}(-IV\d{1,3})?$/;

/**
 * Returns the canonical string of the value, or undefined if the text is not allowed. Surrounding spaces are ignored.
 */
export function canonicalText(rule: ValueRule, text: string, keepsRepeats = false): string | undefined {
  if (text.length > MAX_SETTING_LENGTH) return undefined;
  const trimmed = text.trim();
  switch (rule.type) {
    case 'int':
    case 'long':
      return integer(rule, trimmed);
    case 'double':
      return decimal(rule, rule.mayHaveSuffix ? trimmed.replace(/[df]$/i, '') : trimmed);
    case 'boolean':
      return ['true', 'false'].find((word) => word === trimmed.toLowerCase());
    case 'enum':
      return rule.choices.includes(trimmed) ? trimmed : undefined;
    case 'list':
    case 'replicas':
      return list(rule, elementsOf(trimmed, keepsRepeats));
    case 'version':
      return VERSION.test(trimmed) ? trimmed : undefined;
    default:
      return unreachable(rule);
  }
}

/** Describes the rule in words that follow "must be". */
export function allowedValues(rule: ValueRule): string {
  switch (rule.type) {
    case 'int':
      return `an integer from ${rule.from} to ${rule.to}${rule.also === undefined ? '' : ` or ${rule.also}`}`;
    case 'long':
      return rule.from === MIN_LONG ? 'an integer' : `an integer of at least ${rule.from}`;
    case 'double':
      return `a number from ${rule.from} to ${rule.to}`;
    case 'boolean':
      return 'true or false';
    case 'enum':
      return `one of ${rule.choices.join(', ')}`;
    case 'list':
      return `a list of ${rule.choices.join(', ')}`;
    case 'replicas':
      return 'a list of partition:broker, or *';
    case 'version':
      return 'a version of Kafka, like 3.0-IV1';
    default:
      return unreachable(rule);
  }
}

export function isList(rule: ValueRule): boolean {
  return rule.type === 'list' || rule.type === 'replicas';
}

/** The elements in their original order. */
export function elementsOf(text: string, keepsRepeats = false): string[] {
  if (text.trim() === '') return [];
  const elements = text.split(',').map((element) => element.trim());
  return keepsRepeats ? elements : [...new Set(elements)];
}

function integer(rule: ValueRule & { type: 'int' | 'long' }, text: string): string | undefined {
  const [, sign, digits] = INTEGER.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const value = sign === '-' ? -BigInt(digits) : BigInt(digits);
  return (value >= rule.from && value <= rule.to) || value === rule.also ? String(value) : undefined;
}

function decimal(rule: ValueRule & { type: 'double' }, text: string): string | undefined {
  if (!DECIMAL.test(text)) return undefined;
  const value = Number(text);
  // String(-0) is '0'.
  return value >= rule.from && value <= rule.to ? String(value) : undefined;
}

function list(rule: ValueRule & { type: 'list' | 'replicas' }, elements: readonly string[]): string | undefined {
  const isElement = (element: string): boolean =>
    rule.type === 'list'
      ? rule.choices.includes(element)
      : REPLICA.test(element) || (element === '' && rule.mayBeEmpty === true);
  const isWildcard = rule.type === 'replicas' && elements.join(rule.mayBeEmpty ? '' : ',') === '*';
  return isWildcard || elements.every(isElement) ? elements.join(',') : undefined;
}
