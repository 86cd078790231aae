/** Keeps the token while this tab is open. */

const KEY = 'conclave-token';

export function readToken(): string | null {
  return sessionStorage.getItem(KEY);
}

/** Null: forgets the token. */
export function keepToken(token: string | null): void {
  if (token === null) sessionStorage.removeItem(KEY);
  else sessionStorage.setItem(KEY, token);
}

export function authorization(): Record<string, string> {
  const token = readToken();
  return token === null ? {} : { Authorization: `Bearer ${token}` };
}
