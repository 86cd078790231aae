/** Reads a text statement by statement. One that no rule knows is an error, so that new wording gets a check. */

/** The pattern of a statement, and whether it is true. The check gets the groups of the pattern. */
export type Rule = readonly [pattern: string, isTrue: (...groups: string[]) => boolean];

const SEPARATORS = /^(?:[\s.,;:]|and )+/;

/** The first rule that fits counts. Returns how many statements it has checked, and one sentence for each error. */
export function checkStatements(text: string, rules: readonly Rule[]) {
  const errors: string[] = [];
  let checked = 0;
  for (let rest = text.replace(SEPARATORS, ''); rest !== ''; checked += 1) {
    const matchOf = ([pattern]: Rule) => new RegExp(`^(?:${pattern})(?:(?<!\\w)|(?!\\w))`).exec(rest);
    const rule = rules.find(matchOf);
    const match = rule && matchOf(rule);
    if (!match) return { checked, errors: [...errors, `unknown statement "${rest}" in "${text}"`] };
    const [statement, ...groups] = Array.from(match, (group: string | undefined) => group ?? '');
    if (!rule[1](...groups)) errors.push(`false statement "${statement}" in "${text}"`);
    rest = rest.slice(match[0].length).replace(SEPARATORS, '');
  }
  return { checked, errors };
}

export function parseCount(text: string): number {
  return Number(text.replaceAll(',', ''));
}

export function isWithin(text: string, least: number, most: number): boolean {
  return parseCount(text) >= least && parseCount(text) <= most;
}
