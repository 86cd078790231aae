/** Writes a host in the form that URLs use. */
import { isIP } from 'node:net';

export function bracketed(host: string): string {
  return isIP(host) === 6 ? `[${host}]` : host;
}
