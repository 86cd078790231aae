/**
 * Recognizes clients, topics and groups from one run to the next, although many tests make up new names each time. A
 * name that both quiet runs used stands for itself. Any other gets a pattern, such as `orders-*`.
 */
import { fits } from '../../base/text/wildcards.ts';

/**
 * Matches the stable prefix of a name. Only words that begin with a letter count, since dates and counters can be equal
 * in two runs by chance.
 */
const LEADING_WORDS = /^[^a-z\d]*(?:[a-z][a-z\d]*[^a-z\d]+)*/i;
const TRAILING_WORDS = /(?:[^a-z\d]+[a-z][a-z\d]*)*$/i;
/** Limits the time for a test that makes up thousands of names. */
const MAX_COMPARED = 200;

export interface Naming {
  readonly stable: ReadonlySet<string>;
  /** Patterns with one `*` each, longest first. */
  readonly patterns: readonly string[];
}

export function recordNaming(first: Iterable<string>, second: Iterable<string>): Naming {
  const ones = new Set(first);
  const others = new Set(second);
  const stable = new Set([...ones].filter((name) => others.has(name)));
  const changing = (names: Set<string>): string[] => [...names.difference(stable)].slice(0, MAX_COMPARED);
  const candidates = changing(others);
  const patterns = changing(ones).flatMap((name) =>
    longestFirst(candidates.map((other) => patternOf(name, other))).slice(0, 1),
  );
  return { stable, patterns: longestFirst([...new Set(patterns)]) };
}

function longestFirst(patterns: string[]): string[] {
  return patterns.sort((one, other) => other.length - one.length);
}

function patternOf(one: string, other: string): string {
  const most = Math.min(one.length, other.length);
  let start = 0;
  let end = 0;
  while (start < most && one[start] === other[start]) start += 1;
  while (start + end < most && one.at(-1 - end) === other.at(-1 - end)) end += 1;
  const head = one.slice(0, start);
  const tail = one.slice(one.length - end);
  return `${LEADING_WORDS.exec(head)?.[0] ?? ''}*${TRAILING_WORDS.exec(tail)?.[0] ?? ''}`;
}

/** The name, or its pattern. All clients of one pattern count as one. */
export function labelOf({ stable, patterns }: Naming, name: string): string {
  return stable.has(name) ? name : (patterns.find((pattern) => fits(pattern, name)) ?? name);
}

/** Labels the names of one run. Names of one pattern are numbered in order of appearance: `orders-*#2`. */
export function createLabeller(naming: Naming): (name: string) => string {
  const labels = new Map<string, string>();
  const counts = new Map<string, number>();
  return (name) => {
    if (!labels.has(name)) {
      const pattern = labelOf(naming, name);
      counts.set(pattern, (counts.get(pattern) ?? 0) + 1);
      labels.set(name, pattern === name ? name : `${pattern}#${String(counts.get(pattern))}`);
    }
    return labels.get(name) ?? name;
  };
}
