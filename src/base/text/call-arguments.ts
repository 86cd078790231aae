/** The arguments of a call to a definition, as users type them in the command or the console, and send them as JSON. */

/** An argument in a definition's `args`. */
export interface DeclaredArgument {
  readonly name: string;
  readonly optional: boolean;
  /** Its JSON Schema, if its library gives one. */
  readonly schema?: object;
  /** The types that this schema allows, such as `string`, if it names them. */
  readonly types?: readonly string[];
}

/** By command or query. */
export type DeclaredArguments = Readonly<Record<string, readonly DeclaredArgument[]>>;

/** Undefined if the call declares none. */
export function declaredFor(call: string, all: DeclaredArguments = {}): readonly DeclaredArgument[] | undefined {
  return Object.hasOwn(all, call) ? all[call] : undefined;
}

/** As in TypeScript: `note?: string | null`. */
export function labelOf({ name, optional, types }: DeclaredArgument): string {
  return `${name}${optional ? '?' : ''}${types === undefined ? '' : `: ${types.join(' | ')}`}`;
}

export function jsonTypeOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

/** Like `readArgument`, but a word for a string stays text unless its JSON has one of the declared types. */
export function readArguments(words: readonly string[], declared: readonly DeclaredArgument[] = []): unknown[] {
  return words.map((word, position) => {
    const value = readArgument(word);
    const types = declared[position]?.types ?? [];
    const fits = types.includes(jsonTypeOf(value)) || (Number.isInteger(value) && types.includes('integer'));
    return types.includes('string') && !fits ? word : value;
  });
}

/** Returns the refusal of a bare number of undeclared type whose spelling would change, or null. It may be an id. */
export function findRespelledWord(words: readonly string[], declared: readonly DeclaredArgument[] = []): string | null {
  for (const [position, word] of words.entries()) {
    const value = readArgument(word);
    if (typeof value !== 'number' || declared[position]?.types !== undefined || JSON.stringify(value) === word.trim())
      continue;
    return `Argument ${position + 1} is ${word.trim()}, which would be sent as the number ${JSON.stringify(value)}. Write it like that, or for a string in both kinds of quotes: '"${word.trim()}"'`;
  }
  return null;
}

/** A sentence for each word with a number that is sent in another spelling, since it may mean something else. */
export function listRespelledNumbers(words: readonly string[], declared: readonly DeclaredArgument[] = []): string[] {
  const values = readArguments(words, declared);
  return words.flatMap((word, position) => {
    const type = typeof values[position];
    const types = declared[position]?.types;
    if (type === 'number' && mayHaveThousands(word, types))
      return `Argument ${position + 1} is ${word.trim()}, which is sent as the integer ${Number(word)}. If the dot separates thousands, write ${word.trim().replace('.', '')}.`;
    if (type === 'string' || (type === 'number' && types?.includes('string') === false)) return [];
    const respell = (number: string): string => JSON.stringify(Number(number));
    const numbers = word.replaceAll(/"(?:[^"\\]|\\.)*"/g, '').match(/-?\d[\d.e+-]*/gi);
    const number = numbers?.find((each) => respell(each) !== each);
    if (number === undefined) return [];
    return `Argument ${position + 1} has ${number}, which is sent as the number ${respell(number)}. For text, pass the JSON string "${number}", and keep its quotes from the shell.`;
  });
}

/** Such a word gets no refusal, since a script may print an integer with three decimals. */
function mayHaveThousands(word: string, types: readonly string[] = []): boolean {
  return types.includes('integer') && !types.includes('number') && /^-?[1-9]\d{0,2}\.000$/.test(word.trim());
}

/** JSON, or else the text itself. */
export function readArgument(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Returns a clause about the first word that begins like an object or an array but is not JSON, or null. */
export function findBrokenJson(words: readonly string[], declared: readonly DeclaredArgument[] = []): string | null {
  const position = words.findIndex((word, at) => {
    const types = declared[at]?.types ?? [];
    const isText = types.includes('string') && !(types.includes('array') && types.includes('object'));
    return !isText && /^\s*[[{]/.test(word) && readArgument(word) === word;
  });
  return position === -1 ? null : `Argument ${position + 1} begins like JSON, but is not valid JSON`;
}

/** Returns the refusal of a number that parsing may have rounded, or null. It does not recurse, so any depth works. */
export function findUnsafeNumber(args: readonly unknown[]): string | null {
  for (const [position, argument] of args.entries()) {
    const pending = [argument];
    while (pending.length > 0) {
      const value = pending.pop();
      if (typeof value === 'object' && value !== null) for (const child of Object.values(value)) pending.push(child);
      if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER)
        return `Argument ${position + 1} has a number beyond ±${Number.MAX_SAFE_INTEGER}, which is no safe integer and would be rounded. Pass it as a JSON string.`;
    }
  }
  return null;
}
