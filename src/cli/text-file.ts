/** Reads a text file that an option names. */
import { readFile } from 'node:fs/promises';
import { decodeText } from '../text-input.js';
import { usageError } from './errors.js';

/** Throws a usage error, which calls the file `name`. */
export async function readTextFile(path: string, name: string = path): Promise<string> {
  try {
    return decodeText(await readFile(path));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const reason = code === 'ERR_ENCODING_INVALID_ENCODED_DATA' ? 'it is not a text' : String(code);
    throw usageError(`cannot read ${name}: ${reason}`);
  }
}
