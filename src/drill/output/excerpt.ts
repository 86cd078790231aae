/** The part of a test's output that a report shows. */
import { stripVTControlCharacters } from 'node:util';

const MAX_LINES = 25;
const MAX_LINE_LENGTH = 400;
/** The first line of an error in JavaScript, Python or Java, such as `AssertionError: …`. */
const ERROR = /(Error|Exception)( \[\w+\])?: /;
const ERROR_LINES = 5;
/** In node:test's TAP output, the error follows the failure type. Suites and cancelled tests have no own error. */
const TAP_OWN_FAILURE = /^ +failureType: '(?!subtestsFailed|cancelledByParent)/;
const TAP_ERROR = /^ +error: (?!'test failed')/;
/** Leaves room for the diff, or for the expected and the actual value. */
const TAP_ERROR_LINES = 14;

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

/** A long diff or stack trace may follow the test's error, so the beginning of that error is kept too. */
function endOf(lines: readonly string[]): string[] {
  const { at, length } = findError(lines);
  if (at === -1 || at >= lines.length - MAX_LINES) return lines.slice(-MAX_LINES);
  return [...lines.slice(at, at + length), '…', ...lines.slice(length + 1 - MAX_LINES)];
}

/** Prefers a failed test's own error, since clients may log further errors after it. */
function findError(lines: readonly string[]): { at: number; length: number } {
  const tapAt = lines.findLastIndex((line, at) => TAP_ERROR.test(line) && TAP_OWN_FAILURE.test(lines[at - 1] ?? ''));
  if (tapAt !== -1) return { at: tapAt, length: TAP_ERROR_LINES };
  const assertionAt = lines.findLastIndex((line) => ERROR.test(line) && line.includes('Assertion'));
  return {
    at: assertionAt === -1 ? lines.findLastIndex((line) => ERROR.test(line)) : assertionAt,
    length: ERROR_LINES,
  };
}

/** Whether an excerpt would show all of `text`. */
export function isWhole(text: string): boolean {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines.length <= MAX_LINES && lines.every(({ length }) => length <= MAX_LINE_LENGTH);
}
