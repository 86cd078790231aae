/** Kafka's `ssl.principal.mapping.rules`, which make the name of a user from the subject of a certificate. */
import { translatePattern, type JavaPattern } from './java-pattern.ts';

export const NAME_RULES = 'ssl.principal.mapping.rules';

/** Null: the rule does not apply. */
type Rule = (subject: string) => string | null;
type Groups = Readonly<Partial<Record<string, string>>>;

/** A backslash protects the next character, so a pattern and a replacement can have slashes. A rule may be empty. */
const NEXT_RULE = /^\s*(?:(DEFAULT)|RULE:((?:[^\\/]|\\.)*)\/((?:[^\\/]|\\.)*)\/([LU])?)?\s*(?:,|$)/;

/**
 * Parses the rules. The first matching rule gives the name. Throws a `SyntaxError` whose message is meant to follow the
 * setting's name.
 */
export function readNameRules(text: string): Rule {
  const rules: Rule[] = [];
  for (let rest = text.trim(); rest !== '';) {
    const found = NEXT_RULE.exec(rest);
    if (found === null)
      throw new SyntaxError(`must be a list of DEFAULT and RULE:PATTERN/REPLACEMENT/[L|U], and has ${rest.trim()}`);
    const [whole, isDefault, pattern, replacement = '', casing] = found;
    if (isDefault !== undefined) rules.push((subject) => subject);
    if (pattern !== undefined) rules.push(ruleOf(pattern, replacement, casing));
    rest = rest.slice(whole.length);
  }
  return (subject) => rules.reduce<string | null>((name, rule) => name ?? rule(subject), null);
}

function ruleOf(text: string, replacement: string, casing: string | undefined): Rule {
  const { pattern, whole, everywhere } = compile(text);
  // A replacement that Java cannot read is found now, and not when a client connects.
  expand(replacement, pattern, {});
  return (subject) => {
    if (!whole.test(subject)) return null;
    // Kafka asks for a match of the whole subject, but then replaces every match that a search finds.
    const name = subject.replace(everywhere, (...found) => expand(replacement, pattern, found.at(-1) as Groups));
    if (casing === undefined) return name;
    return casing === 'L' ? name.toLowerCase() : name.toUpperCase();
  };
}

function compile(text: string): { pattern: JavaPattern; whole: RegExp; everywhere: RegExp } {
  try {
    const pattern = translatePattern(text);
    const source = `(?<g0>${pattern.source})`;
    return { pattern, whole: new RegExp(`^${source}$`, 'v'), everywhere: new RegExp(source, 'gv') };
  } catch (error) {
    // The messages of JavaScript begin with the translated pattern.
    const reason = (error as Error).message.replace(/^Invalid regular expression: .*: /, '');
    throw new SyntaxError(`has the pattern ${text}, which is invalid or cannot be used here: ${reason}`, {
      cause: error,
    });
  }
}

function expand(replacement: string, { groupCount, groupNumbers }: JavaPattern, groups: Groups): string {
  const replace = (whole: string, escaped?: string, digits?: string, name = ''): string => {
    if (escaped !== undefined) return escaped;
    const number = digits ?? groupNumbers.get(name)?.toString();
    if (number === undefined || (groupCount === 0 && !number.startsWith('0')))
      throw new SyntaxError(`has the replacement ${replacement}, in which a $ names no group; write \\$ for the sign`);
    // With fewer than 12 groups, $12 means group 1 followed by "2". A reference to a group that does not exist stays
    // literal.
    let length = number.length;
    while (length > 0 && Number(number.slice(0, length)) > groupCount) length -= 1;
    return length === 0 ? whole : (groups[`g${Number(number.slice(0, length))}`] ?? '') + number.slice(length);
  };
  return replacement.replace(/\\(.)|\$(?:(\d+)|\{(\w+)\})?/g, replace);
}
