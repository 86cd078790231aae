/** The phrases that the causes and the report share. */
import type { ClientError, ClientInfo } from '../../broker/clients/client-info.js';

const MAX_LISTED = 4;

export function listed(names: readonly string[]): string {
  const more = names.length - MAX_LISTED;
  return more > 0 ? `${names.slice(0, MAX_LISTED).join(', ')} and ${more} more` : names.join(', ');
}

export function nameOf({ clientId }: Pick<ClientInfo, 'clientId'>): string {
  return clientId === null || clientId === '' ? 'a client without an id' : `client ${clientId}`;
}

export function refusalText(client: ClientInfo, refusal: ClientError): string {
  const { kind, api, error, message, topic, group, count } = refusal;
  const times = count > 1 ? ` (${count} times)` : '';
  if (kind === 'closed') return `the connection of ${nameOf(client)} was closed${times}: ${message ?? ''}`;
  const subject = topic === null ? group && ` for group ${group}` : ` for topic ${topic}`;
  const what = kind === 'login' ? 'the login' : `${api ?? ''}${subject ?? ''}`;
  return `${what} of ${nameOf(client)} was refused with ${error ?? ''}${times}${message ? `: ${message}` : ''}`;
}

/** Counted from the beginning of the test. */
export function timeOf({ beganAt }: { readonly beganAt: number }, unixMs: number): string {
  return `${Math.max(0, unixMs - beganAt).toLocaleString('en-US')} ms`;
}
