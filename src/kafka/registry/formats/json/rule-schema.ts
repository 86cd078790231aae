/** Writes a rule for the validator, which accepts cycles only through `$ref`. */
import type { Schema } from '@cfworker/json-schema';
import { WITH_NAMED_RULES, WITH_ONE_RULE, WITH_RULE_LIST, type Rule } from './rule.js';

export function schemaOfRule(root: Rule): Schema {
  const numbers = new Map<Rule, number>();
  const referTo = (rule: Rule): { readonly $ref: string } => ({
    $ref: `#/$defs/${numbers.getOrInsert(rule, numbers.size)}`,
  });
  const start = referTo(root);
  const $defs: Record<number, object> = {};
  // The loop also visits the rules that it adds.
  for (const [rule, number] of numbers) {
    const schema: Record<string, unknown> = { ...rule };
    for (const keyword of WITH_ONE_RULE) if (rule[keyword]) schema[keyword] = referTo(rule[keyword]);
    for (const keyword of WITH_RULE_LIST) if (rule[keyword]) schema[keyword] = rule[keyword].map(referTo);
    for (const keyword of WITH_NAMED_RULES) {
      const named = Object.entries(rule[keyword] ?? {}).map(([name, inner]) => [name, referTo(inner)] as const);
      if (named.length > 0) schema[keyword] = Object.fromEntries(named);
    }
    $defs[number] = schema;
  }
  return { $id: 'urn:conclave:rule', ...start, $defs };
}
