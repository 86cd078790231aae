/** The arguments of a call to a definition, as users type them in the command or the console, and send them as JSON. */

/** JSON, or else the text itself. */
export function readArgument(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Returns a clause about the first word that begins like an object or an array but is not JSON, or null. */
export function findBrokenJson(words: readonly string[]): string | null {
  const position = words.findIndex((word) => /^\s*[[{]/.test(word) && readArgument(word) === word);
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
