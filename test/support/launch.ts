/**
 * Runs the test file that its argument names, and prints its CPU time at the end. Source maps stay off: with them, no
 * thread of a cluster uses the code cache. The runner translates the stack traces of a failure instead.
 */
import { existsSync, readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { must } from '../../src/assert.js';

/** Only Linux also shows the time of the child processes that have ended, in hundredths of a second. */
function usedCpuMs(): number {
  const { user, system } = process.cpuUsage();
  const fields = existsSync('/proc/self/stat') ? readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1) : undefined;
  const [childrenUser = 0, childrenSystem = 0] = fields?.split(' ').slice(13, 15).map(Number) ?? [];
  return Math.round((user + system) / 1000) + 10 * (childrenUser + childrenSystem);
}

process.on('exit', () => process.stdout.write(`\n  CPU ms: ${usedCpuMs()}\n`));
process.argv.splice(1, 1);
const file = must(process.argv[1], 'a test file');
// Every run tries the same cases of each property. Only files that use fast-check take the time to load it.
if (readFileSync(file, 'utf8').includes("from 'fast-check'")) (await import('fast-check')).configureGlobal({ seed: 1 });
await import(pathToFileURL(file).href);
