/** Compares two texts line by line. */
import { plural } from './numbers.js';

export interface Line {
  /** Added, removed, unchanged, or a note in the place of unchanged lines. */
  readonly sign: '+' | '-' | ' ' | '…';
  readonly text: string;
}

/** With more pairs of lines between the first and the last change, all of those lines count as replaced. */
const MAX_PAIRS = 16_000_000;
const CONTEXT_LINES = 8;

/** Keeps a longest common subsequence. A comma at the end does not count, since JSON gets one when a member follows. */
export function compareLines(older: readonly string[], newer: readonly string[]): Line[] {
  const [before = [], after = []] = [older, newer].map((lines) => lines.map((line) => line.replace(/,$/, '')));
  let start = 0;
  let end = 0;
  const most = Math.min(before.length, after.length);
  while (start < most && before[start] === after[start]) start += 1;
  while (start + end < most && before.at(-1 - end) === after.at(-1 - end)) end += 1;
  const signs = signsOf(before.slice(start, before.length - end), after.slice(start, after.length - end));
  let inOlder = 0;
  let inNewer = 0;
  return Array.from(' '.repeat(start) + signs + ' '.repeat(end), (sign) => {
    const text = sign === '-' ? older[inOlder] : newer[inNewer];
    inOlder += Number(sign !== '+');
    inNewer += Number(sign !== '-');
    return { sign: sign as Line['sign'], text: text ?? '' };
  });
}

function signsOf(before: readonly string[], after: readonly string[]): string {
  if (before.length * after.length > MAX_PAIRS) return '-'.repeat(before.length) + '+'.repeat(after.length);
  const width = after.length + 1;
  const lengths = new Uint16Array((before.length + 1) * width);
  const common = (row: number, column: number): number => lengths[row * width + column] ?? 0;
  for (let row = before.length - 1; row >= 0; row -= 1) {
    for (let column = after.length - 1; column >= 0; column -= 1) {
      const skipping = Math.max(common(row + 1, column), common(row, column + 1));
      lengths[row * width + column] = before[row] === after[column] ? common(row + 1, column + 1) + 1 : skipping;
    }
  }
  let signs = '';
  let row = 0;
  let column = 0;
  while (row < before.length && column < after.length) {
    const sign = before[row] === after[column] ? ' ' : common(row + 1, column) >= common(row, column + 1) ? '-' : '+';
    signs += sign;
    row += Number(sign !== '+');
    column += Number(sign !== '-');
  }
  return signs + '-'.repeat(before.length - row) + '+'.repeat(after.length - column);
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
