/** The part of a test's output that a report shows. */
import { stripVTControlCharacters } from 'node:util';

const MAX_LINES = 25;
const MAX_LINE_LENGTH = 400;
/** The first line of an error in JavaScript, Python or Java, such as `AssertionError: …`. */
const ERROR = /(Error|Exception)( \[\w+\])?: /;
const ERROR_LINES = 5;

/** `side` is the end to keep: an error is most informative at its start, and a program's output at its end. */
export function excerptOf(text: string, side: 'start' | 'end'): string {
  const lines = stripVTControlCharacters(text)
    .split('\n')
    // Of a line that was redrawn, only the last state counts.
    .map((line) => line.trimEnd().split('\r').at(-1)?.replaceAll('\t', '    ') ?? '')
    .filter((line) => line !== '');
  return (side === 'end' ? endOf(lines) : lines.slice(0, MAX_LINES))
    .map((line) => (line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)}…` : line))
    .join('\n');
}

/** A long diff or stack trace may follow the last error, so the beginning of that error is kept too. */
function endOf(lines: readonly string[]): string[] {
  const errorAt = lines.findLastIndex((line) => ERROR.test(line));
  if (errorAt === -1 || errorAt >= lines.length - MAX_LINES) return lines.slice(-MAX_LINES);
  return [...lines.slice(errorAt, errorAt + ERROR_LINES), '…', ...lines.slice(ERROR_LINES + 1 - MAX_LINES)];
}

/** Whether an excerpt would show all of `text`. */
export function isWhole(text: string): boolean {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines.length <= MAX_LINES && lines.every(({ length }) => length <= MAX_LINE_LENGTH);
}
