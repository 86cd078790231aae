/** A schema's regular expressions. They are untrusted, and some were written for Java. */
import { createContext, Script, type Context } from 'node:vm';
import { MAX_PATTERN_TIME_MS } from '../limits.ts';

/** Flags inside a pattern, and the `+` of a possessive quantifier. */
const ONLY_IN_JAVA = /\(\?[a-zA-Z-]+\)|(?<=\(\?)[a-zA-Z-]+(?=:)|(?<=[+*?}])\+/g;

/** Confluent accepts the patterns of Java, so a schema with one can be registered, though it cannot be run here. */
export function isPattern(pattern: string): boolean {
  return compiles(pattern, 'u') || compiles(withoutJava(pattern), '');
}

/**
 * Unlike JavaScript, Java refuses a brace that is not a quantifier, an unknown escape, and a class that is left open.
 */
export function isJavaPattern(pattern: string): boolean {
  const known = pattern.replace(/\\Q[^]*?(\\E|$)|\\[pPxN]\{[\w =]{1,60}\}|\\[^gijlmoqyCFIJKLMOTUY]/g, 'x');
  // Classes can be nested, and one that begins with a bracket contains it.
  const outside = [1, 2, 3].reduce(
    (text) => text.replace(/\[\^?\]?[^[\]]*\]/g, (all) => (/^\[\^?\]$/.test(all) ? '[' : 'x')),
    known,
  );
  const isClean = !known.includes('\\') && !/\[|\{(?!\d+(,\d*)?\})/.test(outside);
  return isClean && (isPattern(pattern) || /\\Q|\\x\{|&&/.test(pattern)) && compiles(withoutJava(outside), '');
}

/** The closest that JavaScript has to a pattern of Java. */
export function toRegExp(pattern: string): RegExp {
  const strict = forUnicodeMode(pattern);
  return compiles(strict, 'u')
    ? new RegExp(strict, 'u')
    : new RegExp(withoutJava(pattern), pattern.startsWith('(?i') ? 'i' : '');
}

function withoutJava(pattern: string): string {
  return pattern.replace(ONLY_IN_JAVA, '').replaceAll('(?>', '(?:');
}

function compiles(pattern: string, flags: string): boolean {
  try {
    new RegExp(pattern, flags);
    return true;
  } catch {
    return false;
  }
}

/** The validator uses the flag `u`, which refuses harmless and common forms such as `\_` and `[\w-.]`. */
export function forUnicodeMode(pattern: string): string {
  if (compiles(pattern, 'u')) return pattern;
  return pattern.replace(/\\[wds]-|\\./gi, (escape) => {
    if (escape.length === 3) return `${escape.slice(0, 2)}\\x2d`;
    return /[a-z\d]/i.test(escape) ? escape : `\\u${escape.charCodeAt(1).toString(16).padStart(4, '0')}`;
  });
}

let runner: { readonly script: Script; readonly context: Context } | undefined;

/**
 * Only the timeout of `node:vm` can stop a running pattern. `fail` makes the error for a reason why `work` could not be
 * finished.
 */
export function runBounded<Result>(work: () => Result, fail: (reason: string) => Error): Result {
  runner ??= { script: new Script('work()'), context: createContext() };
  runner.context['work'] = work;
  try {
    return runner.script.runInContext(runner.context, { timeout: MAX_PATTERN_TIME_MS }) as Result;
  } catch (error) {
    const { code, name, message } = error as NodeJS.ErrnoException;
    if (code === 'ERR_SCRIPT_EXECUTION_TIMEOUT')
      throw fail(`it takes more than ${MAX_PATTERN_TIME_MS} ms, possibly because of a slow pattern`);
    throw ['SyntaxError', 'RangeError', 'URIError'].includes(name) ? fail(message) : error;
  } finally {
    runner.context['work'] = undefined;
  }
}
