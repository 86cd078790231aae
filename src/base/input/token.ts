/** Whether a header can carry this text as a bearer token. */
export function isToken(text: string): boolean {
  return /^[\x21-\x7e]*$/.test(text);
}
