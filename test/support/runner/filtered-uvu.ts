/**
 * uvu cannot select tests by name. With `--name`, test files import this module in its place, which registers only the
 * matching tests. It also registers the module hook that makes them do so.
 */
import { registerHooks } from 'node:module';
import * as uvu from 'uvu';
import { NAME_FILTER } from './test-process.ts';

const wanted = (process.env[NAME_FILTER] ?? '').toLowerCase();

registerHooks({
  resolve: (specifier, context, next) =>
    next(specifier === 'uvu' && context.parentURL !== import.meta.url ? import.meta.url : specifier, context),
});

export function suite(suiteName = '', state?: uvu.Context): uvu.Test {
  const unfiltered = uvu.suite(suiteName, state);
  let hasMatch = false;
  const add = (name: string, handler: uvu.Callback): void => {
    if (!`${suiteName} ${name}`.toLowerCase().includes(wanted)) return;
    hasMatch = true;
    unfiltered(name, handler);
  };
  // Without a matching test, the suite's hooks must not run either.
  return Object.assign(add, unfiltered, { run: () => (hasMatch ? unfiltered : uvu.suite()).run() });
}

export const test = suite();
