/** Process warnings, for input that is accepted although it is probably a mistake. */

export function warn(message: string): void {
  process.emitWarning(message, 'ConclaveWarning');
}
