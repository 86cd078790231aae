/** Commands in Wine that must succeed. */
import * as assert from 'uvu/assert';
import { CONCLAVE, runNode, toWindowsPath, type WineOptions, type WineResult } from './wine.ts';

/** Returns what the program has written to stdout. */
export async function succeeded(running: Promise<WineResult>): Promise<string> {
  const { status, stdout, stderr } = await running;
  assert.is(status, 0, `the exit code is ${status}:\n${stdout}${stderr}`);
  return stdout;
}

/** The folder is also the user's home and temporary folder, so tests do not find each other's clusters. */
export function conclaveIn(folder: string): (line: string, options?: Partial<WineOptions>) => Promise<string> {
  const own = toWindowsPath(folder);
  // Wine sets these variables itself, whatever it inherits.
  const setting = `for (const name of ['USERPROFILE', 'TEMP', 'TMP']) process.env[name] = ${JSON.stringify(own)};`;
  const preload = `--import=data:text/javascript,${encodeURIComponent(setting)}`;
  return (line, options) => succeeded(runNode([preload, CONCLAVE, ...line.split(' ')], { cwd: folder, ...options }));
}
