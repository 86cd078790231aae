/**
 * Runs the test files that its arguments name, one after the other, and prints the CPU time of each. Source maps
 * stay off: with them, no thread of a cluster uses the code cache. The runner translates the stack traces of a failure
 * instead.
 */
import { existsSync, readFileSync } from 'node:fs';
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { NAME_FILTER, PACKAGES } from './test-process.ts';

/** Only Linux also shows the time of the child processes that have ended, in hundredths of a second. */
function usedCpuMs(): number {
  const { user, system } = process.cpuUsage();
  const fields = existsSync('/proc/self/stat') ? readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1) : undefined;
  const [childrenUser = 0, childrenSystem = 0] = fields?.split(' ').slice(13, 15).map(Number) ?? [];
  return Math.round((user + system) / 1000) + 10 * (childrenUser + childrenSystem);
}

let printedCpuMs = 0;

function printCpuMs(): void {
  const used = usedCpuMs();
  process.stdout.write(`\n  CPU ms: ${used - printedCpuMs}\n`);
  printedCpuMs = used;
}

// Node's cache spares each process the stripping of types. It makes coverage less precise.
if (!process.env['NODE_V8_COVERAGE']) {
  enableCompileCache(join(import.meta.dirname, '../../../node_modules/.cache/compiled-tests'));
  // Threads and child processes also load temporary files, so their cache ends with the run.
  const { [PACKAGES]: folderOfRun } = process.env;
  if (folderOfRun !== undefined) process.env['NODE_COMPILE_CACHE'] = join(folderOfRun, 'compiled');
}

process.on('exit', printCpuMs);
// As in uvu's own command, `run()` only adds to the queue. Its first entry is the name that uvu prints.
const queue: unknown[][] = [];
Object.assign(globalThis, { UVU_DEFER: true, UVU_QUEUE: queue });
const { exec } = await import('uvu');
if (process.env[NAME_FILTER] !== undefined) {
  await import('./filtered-uvu.ts');
  // The filter must not reach the test runners that a test starts.
  Reflect.deleteProperty(process.env, NAME_FILTER);
}

/** Every run tries the same cases of each property. uvu prints no `cause`, so the error goes into the report. */
async function configureProperties(): Promise<void> {
  const fc = await import('fast-check');
  fc.configureGlobal({ seed: 1 });
  fc.installGlobalPlugin(fc.defaultReporter({ includeErrorInReport: true }));
}

let configured: Promise<void> | undefined;
let hasFailed = false;
for (const file of process.argv.splice(2)) {
  // Only files that use fast-check take the time to load it.
  if (readFileSync(file, 'utf8').includes("from 'fast-check'")) await (configured ??= configureProperties());
  const suites: unknown[] = [file];
  queue[0] = suites;
  await import(pathToFileURL(file).href);
  if (suites.length === 1) throw new Error(`${file} has no test: does it call run()?`);
  await exec();
  printCpuMs();
  hasFailed ||= process.exitCode !== 0;
}
process.exitCode = hasFailed ? 1 : 0;
// A failed test may have left a child process or a port, which would keep this process until its watchdog.
if (hasFailed) setTimeout(() => process.exit(), 5000).unref();
