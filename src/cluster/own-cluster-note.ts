/**
 * Leaves a marker file when a cluster starts under a drill. A drill sees only its own cluster, and uses the marker to
 * explain why a test did not use it.
 */
import { writeFileSync } from 'node:fs';

/** The path of an empty file that a start creates. Only `conclave drill` sets it. */
export const NOTE_VARIABLE = 'CONCLAVE_START_NOTE';

export function noteStart(): void {
  const path = process.env[NOTE_VARIABLE] ?? '';
  try {
    if (path !== '') writeFileSync(path, '', { flag: 'wx' });
  } catch {
    // An earlier start has left the note, or the folder cannot be written. Neither concerns this start.
  }
}
