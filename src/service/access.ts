/** The rules for who may reach the service, which `conclave up` and `serve()` share. Pure. */
import { isIP } from 'node:net';

/** The user's names of the options: flags for the command, and fields for `serve()`. */
export type OptionNames = Readonly<Record<'host' | 'token' | 'callToken' | 'allowedHosts', string>>;

export interface Access {
  readonly host: string;
  readonly token?: string | undefined;
  readonly callToken?: string | undefined;
  readonly allowedHosts?: readonly string[] | undefined;
}

function isLoopback(host: string): boolean {
  return ['localhost', '::1', '[::1]'].includes(host) || (isIP(host) === 4 && host.startsWith('127.'));
}

/** Returns why the service must not start, or null. */
export function findAccessProblem(access: Access, names: OptionNames): string | null {
  const { host, token, callToken, allowedHosts = [] } = access;
  if (token === '') return 'The token is empty.';
  if (callToken === '') return 'The call token is empty.';
  if (token !== undefined)
    return token === callToken
      ? `${names.callToken} must differ from ${names.token}, or it would open every route.`
      : null;
  if (!isLoopback(host)) return `Other machines can reach ${names.host} ${host}, so ${names.token} is required.`;
  if (callToken !== undefined) return `${names.callToken} requires ${names.token}, which protects all other routes.`;
  // Every name below localhost stands for the loopback address (RFC 6761).
  const published = allowedHosts.find((name) => !isLoopback(name) && !name.endsWith('.localhost'));
  if (published === undefined) return null;
  return `Other machines can reach the service under ${names.allowedHosts} ${published}, so ${names.token} is required.`;
}

/** Returns the name in the form of a URL's `hostname`. `refuse` gets the message for a wrong name. */
export function parseAllowedHost(name: string, option: string, refuse: (message: string) => Error): string {
  const url = `http://${name}`;
  if (/^([\w.-]+|\[[\da-f:.]+\])$/i.test(name) && URL.canParse(url)) return new URL(url).hostname;
  throw refuse(
    `${option} takes names such as bank.default.svc, without a scheme, port or wildcard, but got ${JSON.stringify(name)}.`,
  );
}
