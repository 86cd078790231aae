/** Decides whether a failed request is the token's fault. */

/**
 * Returns what is wrong with the token, '' if one is needed and none was given, and null if the failure has another
 * cause. `code` is undefined if there was no response.
 */
export function findTokenProblem(token: string | null, code: string | undefined): string | null {
  if (token === null) return code === 'Unauthorized' ? '' : null;
  const [foreign] = /[^ -~\u00a0-\u00ff]/u.exec(token) ?? [];
  if (foreign !== undefined) return `This token is wrong: it contains "${foreign}", which an HTTP header cannot carry.`;
  if (code === 'Forbidden')
    return 'This token does not open the console. Enter the value of --token, not the call token.';
  return ['Unauthorized', 'HTTP 400', 'HTTP 431'].includes(code ?? '') ? 'This token is wrong.' : null;
}
