/** The part of a test's output that a report shows. */
import { stripVTControlCharacters } from 'node:util';

const MAX_LINES = 25;
const MAX_LINE_LENGTH = 400;

/** `side` is the end to keep: an error is most informative at its start, and a program's output at its end. */
export function excerptOf(text: string, side: 'start' | 'end'): string {
  const lines = stripVTControlCharacters(text)
    .split('\n')
    // Of a line that was redrawn, only the last state counts.
    .map((line) => line.trimEnd().split('\r').at(-1)?.replaceAll('\t', '    ') ?? '')
    .filter((line) => line !== '');
  return (side === 'end' ? lines.slice(-MAX_LINES) : lines.slice(0, MAX_LINES))
    .map((line) => (line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)}…` : line))
    .join('\n');
}

/** Whether an excerpt would show all of `text`. */
export function isWhole(text: string): boolean {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines.length <= MAX_LINES && lines.every(({ length }) => length <= MAX_LINE_LENGTH);
}
