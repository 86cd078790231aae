/** The names under which a user passes stdin in the place of a file. */
import { onWindows } from './system.ts';

const AS_FILE = ['/dev/stdin', '/dev/fd/0', '/proc/self/fd/0'];

/**
 * True if no such file can be opened, and stdin is meant. Windows takes the names of Linux too, so scripts run on both.
 */
export function standsForStdin(path: string): boolean {
  return path === '-' || (onWindows && AS_FILE.includes(path));
}
