/** Process warnings, for input that is accepted although it is probably a mistake. */

let reword = (message: string): string => message;

/** For the command, whose users cannot follow advice that names the library's methods and options. */
export function rewordWarningsWith(rewording: typeof reword): void {
  reword = rewording;
}

export function warn(message: string): void {
  process.emitWarning(reword(message), 'ConclaveWarning');
}
