/** Process warnings, for input that is accepted but probably a mistake. */

export function warn(message: string): void {
  process.emitWarning(message, 'ConclaveWarning');
}
