/** What the commands `package` and `release` share: how they read a folder's name, and how they report. */
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { oneLine } from '../../base/text/printable.ts';

export const tell = (line: string): boolean => process.stderr.write(`${line}\n`);

/**
 * Resolves a folder against the directory in which npm was called, since npm runs scripts at the top of the checkout.
 * Also expands `~`, which cmd.exe does not.
 */
export function resolveFolder(typed: string): string {
  return resolve(process.env['INIT_CWD'] ?? '.', typed.replace(/^~(?=$|[/\\])/, homedir));
}

/** Ends the process with the usage if `read` throws. */
export function readOrExit<Arguments>(usage: string, read: () => Arguments): Arguments {
  try {
    return read();
  } catch (error) {
    tell(`${oneLine((error as Error).message)}\n${usage}`);
    process.exit(2);
  }
}
