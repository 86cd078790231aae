/** The name that host and metadata-store use for a parked read, as a key for maps. */
import type { ParkedRead } from './engine.js';

export function nameOfParked({ batch, place }: ParkedRead): string {
  return `${batch}:${place}`;
}
