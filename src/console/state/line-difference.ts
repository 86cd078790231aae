/** Compares two texts line by line. */
import { diffArrays } from 'diff';
import { plural } from './numbers.ts';

export interface Line {
  /** Added, removed, unchanged, or a note in the place of unchanged lines. */
  readonly sign: '+' | '-' | ' ' | '…';
  readonly text: string;
}

/**
 * With more changed lines than this, all lines count as replaced, since the time grows with the square of their number.
 */
const MAX_CHANGES = 2_000;
const CONTEXT_LINES = 8;

/** Keeps a longest common subsequence. A comma at the end does not count, since JSON gets one when a field follows. */
export function compareLines(older: readonly string[], newer: readonly string[]): Line[] {
  const bare = (lines: readonly string[]): string[] => lines.map((line) => line.replace(/,$/, ''));
  const changes = diffArrays(bare(older), bare(newer), { maxEditLength: MAX_CHANGES });
  const signs =
    changes?.map(({ added, removed, count }) => (added ? '+' : removed ? '-' : ' ').repeat(count)).join('') ??
    '-'.repeat(older.length) + '+'.repeat(newer.length);
  let inOlder = 0;
  let inNewer = 0;
  return Array.from(signs, (sign) => {
    const text = sign === '-' ? older[inOlder] : newer[inNewer];
    inOlder += Number(sign !== '+');
    inNewer += Number(sign !== '-');
    return { sign: sign as Line['sign'], text: text ?? '' };
  });
}

/** Replaces the lines that are far from every change by their number. */
export function folded(lines: readonly Line[]): Line[] {
  const isNear = (index: number): boolean =>
    lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1).some(({ sign }) => sign !== ' ');
  let hidden = 0;
  return lines.flatMap((line, index): Line[] => {
    if (isNear(index)) return [line];
    hidden += 1;
    if (index + 1 < lines.length && !isNear(index + 1)) return [];
    const note: Line = hidden === 1 ? line : { sign: '…', text: plural(hidden, 'unchanged line') };
    hidden = 0;
    return [note];
  });
}
