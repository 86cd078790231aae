/** Limits the length of client-supplied strings that a broker retains. */

const MAX_LENGTH = 255;

/** Truncates and copies a long string, since a slice would keep the whole string in memory. */
export function truncateString(text: string): string {
  return text.length <= MAX_LENGTH ? text : `${Buffer.from(text.slice(0, MAX_LENGTH - 1)).toString()}…`;
}
