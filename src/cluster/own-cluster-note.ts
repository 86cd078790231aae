/**
 * A drill sees only its own cluster. So that it can say why a test has passed it by, it asks for a note of other
 * starts.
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
