/** Writes command lines that a user can paste: for `sh`, and on Windows for cmd.exe. */
import { onWindows } from './system.ts';

export const SHELL_EXAMPLE: string = onWindows ? 'cmd /c "COMMAND"' : "sh -c 'COMMAND'";

export function commandLine(words: readonly string[], isForWindows: boolean = onWindows): string {
  return words.map(isForWindows ? quotedForWindows : quotedForSh).join(' ');
}

function quotedForSh(word: string): string {
  return /^[\w%+,./:@-][\w%+,./:=@-]*$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/**
 * Quotes a word for cmd.exe. A program reads `""` as a quote, and halves the backslashes before one. cmd.exe replaces
 * `%NAME%` even between quotes, but not if quotes surround the name.
 */
function quotedForWindows(word: string): string {
  if (/^[\w+./:\\-]+$/.test(word)) return word;
  const escaped = word.replace(/(\\+)("|$)/g, '$1$1$2').replaceAll('"', '""');
  return `"${escaped.replace(/(?<=%)\w+(?=%)/g, '"$&"')}"`;
}
