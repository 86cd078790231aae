/** Parses text that may be no JSON. */
import { attempt } from '../errors/attempt.ts';

/** Undefined if it is none. */
export function parseJson(text: string): unknown {
  return attempt(() => JSON.parse(text) as unknown);
}
