/** JSON as text. `JSON.parse` would round long numbers, and move the keys that look like numbers to the front. */
import { TOKEN } from '../../exact-json.js';
import { MAX_DECODED_VALUES, MAX_DEPTH } from './limits.js';

/** Returns the limit that the text exceeds, if any. It does not build the values, so it can run before a parser. */
export function findExcess(text: string): string | undefined {
  let [depth, values, isInString] = [0, 1, false];
  for (let index = 0; index < text.length; index += 1) {
    const character = text.charAt(index);
    if (character === '\\') index += 1;
    if (character === '"') isInString = !isInString;
    if (isInString) continue;
    depth += Number('[{'.includes(character)) - Number(']}'.includes(character));
    values += Number('[{,'.includes(character));
    if (depth > MAX_DEPTH) return `is nested deeper than ${MAX_DEPTH} levels`;
    if (values > MAX_DECODED_VALUES) return `has more than ${MAX_DECODED_VALUES} values`;
  }
  return undefined;
}

/** Removes the whitespace from valid JSON. If a key occurs twice, its last value wins. */
export function compact(text: string, order: 'as written' | 'sorted'): string {
  const tokens = (text.match(TOKEN) ?? []).filter((token) => token !== ',' && token !== ':');
  let next = 0;
  const take = (): string => {
    const token = tokens[next++] ?? '';
    if (token !== '[' && token !== '{') return token.startsWith('"') ? JSON.stringify(JSON.parse(token)) : token;
    const members = new Map<string | number, string>();
    while (tokens[next] !== ']' && tokens[next] !== '}') members.set(token === '{' ? take() : members.size, take());
    next += 1;
    if (token === '[') return `[${[...members.values()].join(',')}]`;
    const keys = order === 'sorted' ? [...members.keys()].sort() : [...members.keys()];
    return `{${keys.map((key) => `${key}:${members.get(key) ?? ''}`).join(',')}}`;
  };
  return take();
}
