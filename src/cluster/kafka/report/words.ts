/** The phrases that the causes and the report share. */
import type { ClientError, ClientInfo } from '../../../kafka/broker/clients/client-info.ts';

const MAX_LISTED = 4;

export function listed(names: readonly string[]): string {
  const more = names.length - MAX_LISTED;
  return more > 0 ? `${names.slice(0, MAX_LISTED).join(', ')} and ${more} more` : names.join(', ');
}

export function nameOf({ clientId }: Pick<ClientInfo, 'clientId'>): string {
  return clientId === null || clientId === '' ? 'a client without an id' : `client ${clientId}`;
}

/** The brokers count errors per partition. This merges those counts into one sentence. */
export function refusalTexts(client: ClientInfo, errors = client.errors): string[] {
  const alike = Map.groupBy(errors, ({ kind, api, error, topic, group, message }) =>
    JSON.stringify([kind, api, error, topic, group, kind === 'refused' || message]),
  );
  return Array.from(alike.values(), (refusals) => refusalText(client, refusals));
}

function refusalText(client: ClientInfo, refusals: readonly ClientError[]): string {
  const { kind, api, error, message, topic, group } = refusals[0] as ClientError;
  const count = refusals.reduce((sum, each) => sum + each.count, 0);
  const spread = refusals.length > 1 ? `, in ${refusals.length} partitions` : '';
  const times = count > 1 ? ` (${count} times${spread})` : '';
  if (kind === 'closed') return `the connection of ${nameOf(client)} was closed${times}: ${message ?? ''}`;
  const subject = topic === null ? group && ` for group ${group}` : ` for topic ${topic}`;
  const what = kind === 'login' ? 'the login' : `${api ?? ''}${subject ?? ''}`;
  return `${what} of ${nameOf(client)} was refused with ${error ?? ''}${times}${message ? `: ${message}` : ''}`;
}

/** Formats a time relative to the beginning of the test. */
export function timeOf({ beganAt }: { readonly beganAt: number }, unixMs: number): string {
  return `${Math.max(0, unixMs - beganAt).toLocaleString('en-US')} ms`;
}
