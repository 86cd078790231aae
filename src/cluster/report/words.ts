/** The phrases that the causes and the report share. */
import type { ClientError, ClientInfo } from '../../broker/clients/client-info.js';
import type { Written } from '../../broker/control/written-since.js';
import { editDistance } from '../../input/known-names.js';

const MAX_LISTED = 4;
const MAX_COMPARED = 64;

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

export function sumOf(written: readonly Written[], topic: string, kind: 'messages' | 'aborted' | 'undecided'): number {
  return written.reduce((sum, each) => sum + (each.topic === topic ? each[kind] : 0), 0);
}

/** A name that differs by a slip of the keyboard, by case, or by its separators. */
export function findSimilar(name: string, others: readonly string[]): string | undefined {
  const plain = (text: string): string => text.slice(0, MAX_COMPARED).toLowerCase().replace(/[._-]/g, '');
  // Names such as topic-1 and topic-2 differ on purpose.
  const isSibling = (other: string): boolean => other.replace(/\d+/g, '') === name.replace(/\d+/g, '');
  const most = name.length > 5 ? 2 : 1;
  return others.find((other) => !isSibling(other) && editDistance(plain(name), plain(other)) <= most);
}
