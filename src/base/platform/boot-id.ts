/** Identifies the current boot of the machine. */
import { readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { onLinux } from './system.ts';

const SECONDS_APART = 60;

/**
 * Linux has an id for each boot. On other systems the minute of the boot replaces it, which a change of the clock can
 * shift.
 */
export const BOOT_ID: string = readBootId() ?? `${Math.round((Date.now() / 1_000 - uptime()) / SECONDS_APART)}`;

export function readBootId(): string | null {
  if (!onLinux) return null;
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return null;
  }
}
