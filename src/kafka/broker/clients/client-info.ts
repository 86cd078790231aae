/**
 * What is known about the Kafka clients of a cluster. Kafka's protocol has no identity of a client, so connections
 * count as one client if they have the same client id, host, listener, principal and software.
 */
import { compareCodeUnits } from '../../../metadata/code-units.ts';
import { setNewest } from '../../../base/collections/recent-map.ts';

export interface ClientError {
  /** When the error last occurred, in milliseconds since the Unix epoch. */
  readonly at: number;
  /** The broker on which the error last occurred. */
  readonly broker: number;
  /** `refused`: a response had the error. `login`: a login failed. `closed`: the broker closed the connection. */
  readonly kind: 'refused' | 'login' | 'closed';
  /** The Kafka API name, such as `Produce`. Null for a closed connection. */
  readonly api: string | null;
  /** The Kafka error name, such as `NOT_ENOUGH_REPLICAS`. Null for a closed connection. */
  readonly error: string | null;
  /** The response's error message, or the reason why the login failed or the connection was closed. */
  readonly message: string | null;
  readonly topic: string | null;
  readonly partition: number | null;
  readonly group: string | null;
  readonly count: number;
}

/** `member`: the client is a group member. `transactional`: it has a transactional id. */
type ClientRole = 'consumer' | 'member' | 'producer' | 'transactional';

export interface ClientInfo {
  /** Null if the client sent no client id. */
  readonly clientId: string | null;
  /** The client's IP address, or '' if it disconnected during the TLS handshake. */
  readonly host: string;
  readonly listener: string;
  /** The principal, such as `User:alice`. Null if the client has not authenticated. */
  readonly principal: string | null;
  /** The client software reported in ApiVersions. Null if the client reports none, as with kafkajs. */
  readonly software: { readonly name: string; readonly version: string } | null;
  /** The client's open connections, sorted by broker. Empty if it has disconnected. */
  readonly connections: readonly { readonly broker: number; readonly count: number }[];
  /**
   * When the client's oldest open connection was opened, or its first connection if it has disconnected. Times are in
   * milliseconds since the Unix epoch.
   */
  readonly connectedAt: number;
  /** When the client disconnected. Null while it is connected. */
  readonly leftAt: number | null;
  /** The client's last request. Null if none of its requests could be parsed. */
  readonly lastRequest: { readonly api: string; readonly at: number } | null;
  /**
   * The topics that the client has written and read, and the groups that it has joined or committed offsets for.
   * Sorted.
   */
  readonly writes: readonly string[];
  readonly reads: readonly string[];
  readonly groups: readonly string[];
  /** The client's recent errors, newest first. Repeated errors are counted in one entry. */
  readonly errors: readonly ClientError[];
  /** The roles in which the client's open connections have acted, including before a reset. Sorted. */
  readonly roles: readonly ClientRole[];
}

/** The limit per client on each of its lists: written topics, read topics and groups. */
export const MAX_NAMES = 100;
const MAX_ERRORS = 20;
export const MAX_LEFT_CLIENTS = 200;

export function keyOfClient({ clientId, host, listener, principal, software }: ClientInfo): string {
  return JSON.stringify([clientId, host, listener, principal, software?.name, software?.version]);
}

/** An error as the brokers report it to the host. */
export interface RecordedError extends ClientError {
  /** The connection was closed because of a request's version. */
  readonly isVersionRejected?: boolean;
}

export function toPublicClient(client: ClientInfo): ClientInfo {
  return { ...client, errors: client.errors.map(({ isVersionRejected: _, ...error }: RecordedError) => error) };
}

/** The latest errors of a client, with repetitions counted. */
export class RecentErrors {
  /** How often `add` was called. */
  additions = 0;
  readonly #known = new Map<string, ClientError>();

  add(added: ClientError): void {
    this.additions += 1;
    const { kind, api, error, topic, partition, group, message } = added;
    // The key omits the error message, which may contain an offset or epoch that changes each time.
    const key = JSON.stringify([kind, api, error, topic, partition, group, kind === 'refused' || message]);
    const count = added.count + (this.#known.get(key)?.count ?? 0);
    setNewest(this.#known, key, { ...added, count }, MAX_ERRORS);
  }

  /** Returns the errors, newest first. */
  list(): ClientError[] {
    return [...this.#known.values()].reverse();
  }
}

/** Merges two partial records of the same client. */
export function mergeClient(one: ClientInfo, other: ClientInfo): ClientInfo {
  const both = [one, other];
  const connected = both.filter(({ leftAt }) => leftAt === null);
  const errors = new RecentErrors();
  for (const error of [...other.errors, ...one.errors].reverse().sort((a, b) => a.at - b.at)) errors.add(error);
  const names = (list: 'writes' | 'reads' | 'groups'): string[] =>
    [...new Set([...one[list], ...other[list]])].sort(compareCodeUnits).slice(0, MAX_NAMES);
  return {
    ...one,
    software: one.software ?? other.software,
    connections: countByBroker([...one.connections, ...other.connections]),
    connectedAt: Math.min(...(connected.length > 0 ? connected : both).map(({ connectedAt }) => connectedAt)),
    leftAt: connected.length > 0 ? null : Math.max(...both.map(({ leftAt }) => leftAt ?? 0)),
    lastRequest: (one.lastRequest?.at ?? 0) > (other.lastRequest?.at ?? 0) ? one.lastRequest : other.lastRequest,
    writes: names('writes'),
    reads: names('reads'),
    groups: names('groups'),
    errors: errors.list(),
    roles: [...new Set([...one.roles, ...other.roles])].sort(compareCodeUnits),
  };
}

function countByBroker(connections: ClientInfo['connections']): ClientInfo['connections'] {
  const counts = new Map<number, number>();
  for (const { broker, count } of connections) counts.set(broker, (counts.get(broker) ?? 0) + count);
  return Array.from(counts, ([broker, count]) => ({ broker, count })).sort((a, b) => a.broker - b.broker);
}

/** Returns one entry for each key. */
export function mergeClients(parts: Iterable<ClientInfo>, keyOf = keyOfClient): ClientInfo[] {
  const clients = new Map<string, ClientInfo>();
  for (const part of parts) {
    const key = keyOf(part);
    const known = clients.get(key);
    clients.set(key, known === undefined ? part : mergeClient(known, part));
  }
  return [...clients.values()];
}

/** Merges what all brokers know. Connected clients come first, sorted by id, and then the others, the newest first. */
export function listClients(parts: readonly ClientInfo[]): ClientInfo[] {
  // Some clients send ApiVersions only on their first connection. Their other connections are merged with it, unless
  // that is ambiguous.
  const withoutSoftware = (client: ClientInfo): string => keyOfClient({ ...client, software: null });
  const merged = mergeClients(parts);
  const kinds = new Map<string, number>();
  for (const key of merged.filter(({ software }) => software !== null).map(withoutSoftware)) {
    kinds.set(key, (kinds.get(key) ?? 0) + 1);
  }
  const clients = mergeClients(merged, (client) =>
    kinds.get(withoutSoftware(client)) === 1 ? withoutSoftware(client) : keyOfClient(client),
  );
  const connected = clients.filter(({ leftAt }) => leftAt === null);
  const left = clients.filter(({ leftAt }) => leftAt !== null);
  return [
    ...connected.sort((a, b) => compareCodeUnits(keyOfClient(a), keyOfClient(b))),
    ...left.sort((a, b) => (b.leftAt ?? 0) - (a.leftAt ?? 0)).slice(0, MAX_LEFT_CLIENTS),
  ];
}
