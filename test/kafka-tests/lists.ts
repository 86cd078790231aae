/** Reads the lists of what is not run and of what is expected to fail, and judges results by them. */
import type { Outcome } from './lane.ts';

export interface Entry {
  /** `suite/Class`, `suite/Class.method` or `suite/Class.method#run`. A `*` stands for any part of a name. */
  readonly pattern: string;
  readonly reason: string;
}

export interface Result extends Outcome {
  /** `suite/Class`. */
  readonly owner: string;
}

/** The only reasons for which a test may fail. */
export const FAILURE_REASONS = ['inside', 'tiered storage', 'wording', 'departure'];

/** A list has paragraphs of a reason, as `kind: sentence`, and indented patterns. Lines with `#` are comments. */
export function parseList(text: string): Entry[] {
  let reason = '';
  return text.split('\n').flatMap((line) => {
    if (line.trim() === '' || line.startsWith('#')) return [];
    if (line.startsWith(' ')) return [{ pattern: line.trim(), reason }];
    reason = line;
    return [];
  });
}

export const kindOf = ({ reason }: Entry): string => reason.split(':', 1)[0] ?? '';

export const nameOf = ({ owner, method, run }: Result): string => `${owner}.${method}#${run}`;

const sourceOf = (pattern: string): string => pattern.replaceAll(/[.$]/g, '\\$&').replaceAll('*', '[\\w$]*');

/** A pattern covers what it names, and everything within that. */
export function covers(pattern: string, name: string): boolean {
  return new RegExp(`^${sourceOf(pattern)}($|[/.#])`).test(name);
}

/** Returns a regular expression for the methods of a class that are wanted and not left out, or null for none. */
export function methodsToRun(owner: string, wanted: readonly string[], notRun: readonly Entry[]): string | null {
  const methodsOf = (patterns: readonly string[]): string[] =>
    patterns.flatMap((pattern) => {
      const [classes = '', methods = '*'] = pattern.split(/[.#]/);
      return covers(classes, owner) ? [methods] : [];
    });
  const included = methodsOf(wanted);
  const excluded = methodsOf(notRun.map(({ pattern }) => pattern));
  if (included.length === 0 || excluded.includes('*')) return null;
  return `(?!(${excluded.map(sourceOf).join('|')})$)(${included.map(sourceOf).join('|')})`;
}

export interface Verdict {
  readonly passed: number;
  /** The number of expected failures for each kind of reason. */
  readonly excused: Readonly<Record<string, number>>;
  readonly unexpected: readonly Result[];
  /** The entries whose tests have all passed. They must leave the list. */
  readonly outdated: readonly Entry[];
}

export function check(results: readonly Result[], expected: readonly Entry[]): Verdict {
  const failed = results.filter(({ failure }) => failure !== '');
  const excused: Record<string, number> = {};
  const unexpected = failed.filter((result) => {
    const entry = expected.find(({ pattern }) => covers(pattern, nameOf(result)));
    if (entry === undefined) return true;
    excused[kindOf(entry)] = (excused[kindOf(entry)] ?? 0) + 1;
    return false;
  });
  const isAmong = (all: readonly Result[], { pattern }: Entry): boolean =>
    all.some((result) => covers(pattern, nameOf(result)));
  const outdated = expected.filter((entry) => isAmong(results, entry) && !isAmong(failed, entry));
  return { passed: results.length - failed.length, excused, unexpected, outdated };
}
