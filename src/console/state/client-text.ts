/** Finds Kafka clients, and puts their errors into one list. */
import type { ClientError, ClientInfo } from '../../index.ts';

export function isFound(clientId: string | null, find: string): boolean {
  return (clientId ?? '').toLowerCase().includes(find.toLowerCase());
}

/** A key that identifies a client. The client id alone is not enough, since several clients may share it. */
export function keyOfClient({ clientId, host, listener, principal, software }: ClientInfo): string {
  return JSON.stringify([clientId, host, listener, principal, software]);
}

export interface ListedError extends ClientError {
  readonly key: string;
  readonly clientId: string | null;
}

/** The newest first. */
export function errorsOf(clients: readonly ClientInfo[]): ListedError[] {
  const errors = clients.flatMap((client) =>
    client.errors.map((error, index) => ({
      ...error,
      clientId: client.clientId,
      key: `${keyOfClient(client)}${index}`,
    })),
  );
  return errors.sort((one, other) => other.at - one.at);
}

/** What the error was about, such as `Produce, topic orders, partition 2, broker 1`. */
export function circumstancesOf({ api, topic, partition, group, broker }: ClientError): string {
  const parts = Object.entries({ topic, partition, group, broker }).filter(([, value]) => value !== null);
  return [...(api === null ? [] : [api]), ...parts.map((part) => part.join(' '))].join(', ');
}
