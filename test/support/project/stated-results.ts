/**
 * The results that an example of the manual states. A comment after `console.log(…);` says what that call prints. In
 * it, `…` stands for any text, and line breaks and the spaces inside brackets do not count.
 */

const STATEMENT = /console\.log\((.*)\); \/\/ (.+)$/;
const MARK = 'result of the example: ';

/** Imports and function declarations are hoisted, so this can follow the example and leave its line numbers alone. */
const PRINTER = `
import { formatWithOptions as formatResult } from 'node:util';
function printResult(line, ...values) {
  console.log('${MARK}' + JSON.stringify([line, formatResult({ depth: null }, ...values)]));
}
`;

/** The same program, in which each call with a stated result also prints the number of its line. */
export function withMarkedResults(code: string): string {
  if (statedResults(code).length === 0) return code;
  const lines = code.split('\n').map((text, at) => text.replace(STATEMENT, `printResult(${at + 1}, $1);`));
  return lines.join('\n') + PRINTER;
}

/** One sentence for each stated result that the marked program did not print, or printed differently. */
export function wrongResults(code: string, stdout: string): string[] {
  const printed = stdout
    .split('\n')
    .filter((text) => text.startsWith(MARK))
    .map((text) => JSON.parse(text.slice(MARK.length)) as [number, string]);
  return statedResults(code).flatMap(({ line, stated }) => {
    const results = printed.filter(([from]) => from === line).map(([, text]) => text);
    if (results.length === 0) return [`line ${line} states ${stated}, but never runs`];
    return results
      .filter((text) => !fits(stated, text))
      .map((text) => `line ${line} states ${stated}, but prints ${text}`);
  });
}

function statedResults(code: string): { line: number; stated: string }[] {
  return code.split('\n').flatMap((text, at) => {
    const stated = STATEMENT.exec(text)?.[2];
    return stated === undefined ? [] : [{ line: at + 1, stated }];
  });
}

function fits(stated: string, printed: string): boolean {
  const parts = withoutLayout(stated)
    .split('…')
    .map((part) => part.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(withoutLayout(printed));
}

function withoutLayout(text: string): string {
  return text
    .trim()
    .replace(/\s+/g, ' ')
    .replace(/(?<=[[{]) | (?=[\]}])/g, '');
}
