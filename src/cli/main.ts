#!/usr/bin/env node
/**
 * Starts the `conclave` command from its bundle, which loads several times faster than its hundreds of modules.
 * A Node that is too old must be able to read this file, so it has no static import of code and no `await`.
 */
import type { main } from './command.ts';

// Node has this method since version 26. Deno and Bun have it too, whatever version of Node they report.
if (Reflect.has(Map.prototype, 'getOrInsert')) {
  // A command that ends without a result has failed.
  process.exitCode = 1;
  void import('../runtime/load-library.ts')
    .then(({ loadLibrary }) => (loadLibrary('command') as { main: typeof main }).main())
    .then((exitCode) => (process.exitCode = exitCode));
} else {
  const found = `${process.execPath} is Node ${process.versions.node}`;
  process.stderr.write(`conclave: Conclave requires Node 26 or later, but ${found}.\n`);
  process.exitCode = 1;
}
