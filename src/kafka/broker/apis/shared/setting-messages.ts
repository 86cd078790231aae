/** The messages with which Kafka refuses the value of a setting. */
import type { Release } from '../../../protocol/releases.ts';
import {
  canonicalText,
  elementsOf,
  MAX_INT,
  MAX_LONG,
  type ValueRule,
} from '../../../../metadata/settings/setting-values.ts';
import { asInJava } from './topic-configs.ts';

/** The maximum length of a value quoted in a message, since a response can repeat it for many resources. */
const MAX_SHOWN = 500;
const ANY_DOUBLE: ValueRule = { type: 'double', from: -Infinity, to: Infinity, mayHaveSuffix: true };

/** Kafka's message for a value that `rule` does not allow. */
export function invalidValue(name: string, rule: ValueRule, text: string, release: Release): string {
  const [value, reason] = validationErrorOf(name, rule, text, release);
  if (rule.type === 'list' && value === '') return `Configuration '${name}' values must not be empty.`;
  return `Invalid value ${value.slice(0, MAX_SHOWN)} for configuration ${name}: ${reason}`;
}

type ValidationError = readonly [value: string, reason: string];

function validationErrorOf(name: string, rule: ValueRule, text: string, release: Release): ValidationError {
  switch (rule.type) {
    case 'int':
    case 'long':
      return validationErrorOfInteger(rule, text);
    case 'double': {
      const value = canonicalText(ANY_DOUBLE, text);
      if (value === undefined) return [text, 'Not a number of type DOUBLE'];
      return [asInJava(rule, value), outOfRange(Number(value), rule)];
    }
    case 'boolean':
      return [text, 'Expected value to be either true or false'];
    case 'enum':
    case 'list': {
      const elements = rule.type === 'list' ? elementsOf(text) : [text.trim()];
      const wrong = elements.find((element) => !rule.choices.includes(element));
      return [wrong ?? text, `String must be one of: ${rule.choices.join(', ')}`];
    }
    case 'replicas': {
      const form = '[partitionId]:[brokerId],[partitionId]:[brokerId],...';
      const reason = `${name} must be the literal '*' or a list of replicas in the following format: ${form}`;
      return [`[${elementsOf(text, true).join(', ')}]`, reason];
    }
    case 'version': {
      const quote = release.has('kraft') ? '' : '`';
      return [text, `Version ${quote}${text.slice(0, MAX_SHOWN)}${quote} is not a valid version`];
    }
  }
}

function validationErrorOfInteger(rule: ValueRule & { type: 'int' | 'long' }, text: string): ValidationError {
  const to = rule.type === 'int' ? MAX_INT : MAX_LONG;
  const value = canonicalText({ type: rule.type, from: -to - 1n, to }, text);
  if (value === undefined) return [text, `Not a number of type ${rule.type.toUpperCase()}`];
  if (rule.also === undefined) return [value, outOfRange(BigInt(value), rule)];
  return [value, `Value must be between ${rule.from} and ${rule.to} or equal to ${rule.also}`];
}

function outOfRange<Value>(value: Value, { from, to }: { readonly from: Value; readonly to: Value }): string {
  return value < from ? `Value must be at least ${String(from)}` : `Value must be no more than ${String(to)}`;
}
