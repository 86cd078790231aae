/**
 * Checks names that a caller passes in, such as options and request fields. An unknown name is refused, since ignoring
 * it would not do what the caller asked for.
 */
import { invalid } from '../errors/errors.ts';

/** Long names are compared and shown only up to this length, which limits the time. */
const MAX_COMPARED = 64;
const MAX_SHOWN = 40;
/** Up to this many known names are all listed in the message. */
const MAX_LISTED = 7;

/**
 * Throws `InvalidArgument` for a field of `given` that is not in `known`. Undefined fields count as absent. `kind`:
 * what the message calls such a field, for instance 'option'.
 */
export function refuseUnknown(given: object, known: readonly string[], kind: string): void {
  for (const name of Object.keys(given)) {
    if (known.includes(name) || (given as Record<string, unknown>)[name] === undefined) continue;
    throw invalid(unknownName(name, known, kind));
  }
}

export function unknownName(name: string, known: readonly string[], kind: string): string {
  return `Unknown ${kind} ${JSON.stringify(name.slice(0, MAX_SHOWN))}. ${alternatives(name, known)}`;
}

function alternatives(name: string, known: readonly string[]): string {
  if (known.length === 0) return 'None are accepted here.';
  if (known.length <= MAX_LISTED) return `Expected one of: ${known.join(', ')}.`;
  return `Did you mean "${nearestName(name, known)}"?`;
}

/**
 * The name that needs the fewest insertions, deletions and replacements. Case does not matter. The first of equal ones
 * wins.
 */
export function nearestName(given: string, names: readonly string[]): string {
  const wanted = given.slice(0, MAX_COMPARED).toLowerCase();
  let nearest = '';
  let least = Number.POSITIVE_INFINITY;
  for (const name of names) {
    const distance = editDistance(wanted, name.toLowerCase());
    if (distance >= least) continue;
    nearest = name;
    least = distance;
  }
  return nearest;
}

/** The Levenshtein distance, computed row by row. */
export function editDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, length) => length);
  for (let taken = 1; taken <= from.length; taken += 1) {
    const next = [taken];
    for (let made = 1; made <= to.length; made += 1) {
      const replaced = (row[made - 1] ?? 0) + (from[taken - 1] === to[made - 1] ? 0 : 1);
      next.push(Math.min(replaced, (row[made] ?? 0) + 1, (next[made - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[to.length] ?? 0;
}
