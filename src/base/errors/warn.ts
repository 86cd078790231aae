/** Process warnings, for input that is accepted although it is probably a mistake. */

let reword = (message: string): string => message;

/** For the command, whose users cannot follow advice that names the library's methods and options. */
export function rewordWarningsWith(rewording: typeof reword): void {
  reword = rewording;
}

export function warn(message: string): void {
  process.emitWarning(reword(message), 'ConclaveWarning');
}

const warned = new Set<string>();

/** Warns once for each `kind` of mistake. The kinds are kept for good, so they must contain no values of the caller. */
export function warnOnce(message: string, kind = message): void {
  if (warned.has(kind)) return;
  warned.add(kind);
  warn(message);
}
