/** Random bytes from the system's device, which is quicker than loading `node:crypto`. */
import { closeSync, openSync, readSync } from 'node:fs';
import { onWindows } from './system.js';

/** Null: the system has none, or this process may not read it. */
export function readRandomDevice(count: number): Buffer | null {
  if (onWindows) return null;
  try {
    const device = openSync('/dev/urandom', 'r');
    const bytes = Buffer.alloc(count);
    const length = readSync(device, bytes);
    closeSync(device);
    return length === count ? bytes : null;
  } catch {
    return null;
  }
}
