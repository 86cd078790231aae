/** Node leaves the file and line of a syntax error in an ES module out of its stack, unless a script throws it. */
import { causesOf } from '../base/errors/errors.ts';

/** Throws the error again. If its cause is such a syntax error, that stack now begins with its location. */
export function locateSyntaxError(error: unknown): never {
  const cause = causesOf(error).at(-1);
  try {
    if (cause?.name === 'SyntaxError' && /^\s+at .*node:internal/.test(cause.stack?.split('\n')[1] ?? ''))
      process.getBuiltinModule('node:vm').runInNewContext('throw cause', { cause });
  } catch {
    // That was the purpose.
  }
  throw error;
}
