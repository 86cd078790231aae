/** Writes a rule for the validator, which accepts cycles only through `$ref`. Every cycle of rules has an `allOf`. */
import type { Schema } from '@cfworker/json-schema';
import { keywordsOf, WITH_NAMED_RULES, WITH_ONE_RULE, type Rule } from './rule.ts';

export function schemaOfRule(root: Rule): Schema {
  const numbers = new Map<Rule, number>();
  const referTo = (rule: Rule): object => ({ $ref: `#/$defs/${numbers.getOrInsert(rule, numbers.size)}` });

  function write(rule: Rule): object {
    const [only, second] = rule.allOf ?? [];
    // Each further level costs the validator a large stack frame.
    const isReference = only !== undefined && second === undefined && keywordsOf(rule).length === 1;
    return isReference ? referTo(only) : writeKeywords(rule);
  }

  function writeKeywords(rule: Rule): object {
    const schema: Record<string, unknown> = { ...rule };
    if (rule.allOf) schema['allOf'] = rule.allOf.map(referTo);
    for (const keyword of WITH_ONE_RULE) if (rule[keyword]) schema[keyword] = write(rule[keyword]);
    for (const keyword of ['anyOf', 'oneOf', 'prefixItems'] as const)
      if (rule[keyword]) schema[keyword] = rule[keyword].map(write);
    for (const keyword of WITH_NAMED_RULES) {
      const named = Object.entries(rule[keyword] ?? {}).map(([name, inner]) => [name, write(inner)] as const);
      if (named.length > 0) schema[keyword] = Object.fromEntries(named);
    }
    return schema;
  }

  const start = write(root);
  const $defs: Record<number, object> = {};
  // The loop also visits the rules that it adds.
  for (const [rule, number] of numbers) $defs[number] = write(rule);
  return { $id: 'urn:conclave:rule', ...start, $defs };
}
