/** Resolves a path that a user passed in, and refuses other values. */
import { resolve } from 'node:path';
import { invalid } from '../base/errors/errors.ts';

/** Throws `InvalidArgument`. `name`: the argument's name, for the message. */
export function absolutePath(path: unknown, name: string): string {
  if (typeof path === 'string' && path !== '' && !path.includes('\0')) return resolve(path);
  throw invalid(`${name} must be a path.`);
}
