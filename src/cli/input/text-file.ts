/** Reads a text file that an option names. */
import { readFile } from 'node:fs/promises';
import { decodeText } from '../../text-input.js';
import { usageError } from '../errors.js';

/** Takes UTF-8, UTF-16 and Latin-1, which Java and older editors write. Rejects with a usage `CommandError`. */
export async function readTextFile(path: string): Promise<string> {
  const bytes = await readFile(path).catch((error: unknown) => {
    throw usageError(`cannot read ${path}: ${String((error as NodeJS.ErrnoException).code)}`);
  });
  try {
    return decodeText(bytes);
  } catch {
    const text = bytes.toString('latin1');
    if (/\w/.test(text) && !/[^\s\P{Cc}]/u.test(text.replace(/[\x80-\x9f]/g, ''))) return text;
    throw usageError(`cannot read ${path}: it is not a text`);
  }
}
