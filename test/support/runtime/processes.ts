/** Looks at other processes, for tests of what a command leaves behind. */
import { spawnSync } from 'node:child_process';

/** A process that has ended is listed as a zombie until its parent has read its exit code. */
export function isRunning(pid: string | number): boolean {
  return /^\s*[^Z\s]/.test(spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout);
}
