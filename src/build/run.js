/**
 * Runs the program of an npm script in this process: `node run.js PROGRAM [ARGUMENT]...`.
 * npm passes SIGTERM only to the shell that it has started. Some shells then end and leave the program running, and
 * `exec`, which prevents that, does not exist on Windows. So the program gets the signal when its parent has ended.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import './node-version.js';

const WATCH_INTERVAL_MS = 100;

const parent = process.ppid;
const watch = setInterval(() => {
  if (process.ppid === parent) return;
  clearInterval(watch);
  process.kill(process.pid, 'SIGTERM');
}, WATCH_INTERVAL_MS).unref();

const program = resolve(process.argv[2] ?? '');
process.argv.splice(1, 2, program);
await import(pathToFileURL(program).href);
