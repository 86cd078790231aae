/** Removes what surrounds a file that was pasted from a page or a terminal. */

const FENCE = /^\s*(?:```|~~~)\w*\s*$/;
/** kcat begins its own messages with `%`. */
const COMMENT = /^\s*(?:$|#|\/\/|%[ \d]|\/\*.*\*\/\s*$)/;
const JSON_START = /^\s*[[{]/;

/** Blanks a Markdown fence around the text, and the comments before JSON. Each line keeps its number. */
export function withoutWrapping(text: string): string {
  if (JSON_START.test(text)) return text;
  const lines = text.split('\n');
  const first = lines.findIndex((line) => !COMMENT.test(line) && !FENCE.test(line));
  if (first <= 0) return text;
  const opening = lines.slice(0, first).findLastIndex((line) => FENCE.test(line));
  lines.fill('', 0, JSON_START.test(lines[first] ?? '') ? first : opening + 1);
  const last = lines.findLastIndex((line) => line.trim() !== '');
  if (opening !== -1 && FENCE.test(lines[last] ?? '')) lines[last] = '';
  return lines.join('\n');
}
