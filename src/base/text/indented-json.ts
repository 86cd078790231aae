/** Lays out JSON for people, on the page and in the terminal. */
import { JSON_TOKEN } from './json-token.ts';

export interface Shown {
  readonly text: string;
  /** Whether there is more than `most` characters. */
  readonly hasMore: boolean;
}

/** Deeper parts are not indented further. */
const MAX_LEVELS = 40;

/** Keeps every character but the spaces, since parsing could lose a number's digits or an object's repeated fields. */
export function indentJson(text: string, most: number, visible: (token: string) => string): Shown {
  let shown = '';
  let level = 0;
  let before = '';
  const line = (): string => `\n${'  '.repeat(Math.min(level, MAX_LEVELS))}`;
  for (const [token] of text.matchAll(JSON_TOKEN)) {
    if (shown.length > most) return { text: shown.slice(0, most), hasMore: true };
    const isEnd = token === ']' || token === '}';
    const isBegun = before === '[' || before === '{';
    if (isEnd) level -= 1;
    if (isEnd ? !isBegun : isBegun || before === ',') shown += line();
    shown += token === ':' ? ': ' : visible(token);
    if (token === '[' || token === '{') level += 1;
    before = token;
  }
  return { text: shown.slice(0, most), hasMore: shown.length > most };
}
