/** Runs the patterns of a JSON Schema, and says how long they can backtrack. */
import { RegExpParser, visitRegExpAST, type AST } from '@eslint-community/regexpp';
import { PositionAutomaton } from './position-automaton.ts';

/**
 * How the time to refuse a string can grow with its length. `exponential`: a repeated group can match one text in
 * several ways, as in `(\w+ ?)+`. `polynomial`: only the whole pattern can, as in `\w+\d*\w+@`.
 */
type Backtracking = 'linear' | 'polynomial' | 'exponential';

const analysed = new Map<string, Backtracking>();

export function matches(pattern: string | undefined, text: string): boolean {
  if (pattern === undefined) return true;
  try {
    return new RegExp(pattern, flagsOf(pattern)).test(text);
  } catch {
    return false;
  }
}

export function backtrackingOf(pattern: string): Backtracking {
  return analysed.getOrInsertComputed(pattern, analyse);
}

/** JSON Schema has no flags, but these escapes need one. */
function flagsOf(pattern: string): string {
  return /\\[pPu]\{/.test(pattern) ? 'u' : '';
}

function analyse(pattern: string): Backtracking {
  const flags = flagsOf(pattern);
  const repeated: AST.Node[] = [];
  const searches: (AST.Pattern | AST.LookaroundAssertion)[] = [];
  try {
    visitRegExpAST(new RegExpParser().parsePattern(pattern, 0, pattern.length, { unicode: flags === 'u' }), {
      onPatternEnter: (node) => searches.push(node),
      onAssertionEnter: (node) => 'alternatives' in node && searches.push(node),
      onQuantifierEnter: ({ element, max }) => max > 1 && 'alternatives' in element && repeated.push(element),
    });
  } catch {
    // It needs a flag that the JSON Schema has lost, so nothing is known of it.
    return 'exponential';
  }
  if (repeated.some((group) => mayBeAmbiguous(flags, (automaton) => automaton.addRepeated(group))))
    return 'exponential';
  return searches.some((node) => mayBeAmbiguous(flags, (automaton) => automaton.addSearch(node)))
    ? 'polynomial'
    : 'linear';
}

function mayBeAmbiguous(flags: string, build: (automaton: PositionAutomaton) => void): boolean {
  const automaton = new PositionAutomaton(flags);
  try {
    build(automaton);
    return automaton.isAmbiguous();
  } catch {
    // The expression is too large to analyse.
    return true;
  }
}
