/**
 * Finds out whether two rules are the same, with everything that they refer to. That needs no knowledge of keywords.
 */
import { PairMap } from './pairs.ts';
import { keyOf, keywordsOf, unwrap, WITH_NAMED_RULES, WITH_ONE_RULE, WITH_RULE_LIST, type Rule } from './rule.ts';

interface Outline {
  /** Everything but the subschemas. */
  readonly text: string;
  readonly inner: readonly Rule[];
}

interface Visit {
  readonly rules: readonly [Rule, Rule];
  readonly parent?: Visit;
}

export class Sameness {
  readonly #known = new PairMap<Rule, boolean>();
  readonly #outlines = new Map<Rule, Outline>();
  readonly #spend: () => void;

  /** `spend` is called for each pair that is compared. */
  constructor(spend: () => void) {
    this.#spend = spend;
  }

  /** It uses a queue, so that a long chain of references cannot exhaust the stack. */
  isSame(first: Rule, second: Rule): boolean {
    const queue: Visit[] = [{ rules: [unwrap(first), unwrap(second)] }];
    const assumed: Visit[] = [];
    for (const visit of queue) {
      const known = this.#known.get(...visit.rules);
      if (known === true) continue;
      const a = this.#outlineOf(visit.rules[0]);
      const b = this.#outlineOf(visit.rules[1]);
      if (known === false || a.text !== b.text) {
        for (const { rules } of assumed) this.#known.set(...rules, undefined);
        for (let outer: Visit | undefined = visit; outer; outer = outer.parent) this.#known.set(...outer.rules, false);
        return false;
      }
      this.#known.set(...visit.rules, true);
      assumed.push(visit);
      for (const [index, rule] of a.inner.entries()) {
        this.#spend();
        queue.push({ rules: [rule, b.inner[index] as Rule], parent: visit });
      }
    }
    return true;
  }

  #outlineOf(rule: Rule): Outline {
    return this.#outlines.getOrInsertComputed(rule, () => outlineOf(rule));
  }
}

const WITH_RULES: readonly string[] = [...WITH_RULE_LIST, ...WITH_NAMED_RULES];

function outlineOf(rule: Rule): Outline {
  const inner: Rule[][] = [];
  const described = keywordsOf(rule)
    .sort()
    .map((keyword) => {
      const value = rule[keyword];
      const isSingle = (WITH_ONE_RULE as readonly string[]).includes(keyword);
      if (!isSingle && !WITH_RULES.includes(keyword)) return [keyword, keyOf(value)];
      const entries = Object.entries((isSingle ? [value] : value) as object).sort(([a], [b]) => (a < b ? -1 : 1));
      inner.push(entries.map(([, one]) => unwrap(one as Rule)));
      return [keyword, entries.map(([name]) => name)];
    });
  return { text: JSON.stringify(described), inner: inner.flat() };
}
