/**
 * Runs the test file that its argument names, with stack traces that name the TypeScript. Node's own flag would also
 * apply to every thread of the file, and each takes a quarter longer to start with it.
 */
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { must } from '../../src/assert.js';

process.setSourceMapsEnabled(true);
process.argv.splice(1, 1);
const file = must(process.argv[1], 'a test file');
// Every run tries the same cases of each property. Only files that use fast-check take the time to load it.
if (readFileSync(file, 'utf8').includes("from 'fast-check'")) (await import('fast-check')).configureGlobal({ seed: 1 });
await import(pathToFileURL(file).href);
