/** Limits the texts of clients that a broker remembers. */

const MAX_LENGTH = 255;

/** A long text is cut and copied, since a slice would keep the whole text in memory. */
export function keptText(text: string): string {
  return text.length <= MAX_LENGTH ? text : `${Buffer.from(text.slice(0, MAX_LENGTH - 1)).toString()}…`;
}
