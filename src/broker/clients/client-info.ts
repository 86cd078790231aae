/**
 * What is known about the Kafka clients of a cluster. Kafka's protocol has no identity of a client, so connections
 * count as one client if they have the same client id, host, listener, principal and software.
 */
import { compareCodeUnits } from '../../metadata/code-units.js';
import { setNewest } from '../../collections/recent-map.js';

export interface ClientError {
  /** When it last happened, in milliseconds since 1970. */
  readonly at: number;
  /** The broker at which it last happened. */
  readonly broker: number;
  /** `refused`: a response had the error. `login`: a login failed. `closed`: the broker closed the connection. */
  readonly kind: 'refused' | 'login' | 'closed';
  /** Kafka's name, such as `Produce`. Null for a closed connection. */
  readonly api: string | null;
  /** Kafka's name, such as `NOT_ENOUGH_REPLICAS`. Null for a closed connection. */
  readonly error: string | null;
  /** The text in the response, or why the login failed or the connection was closed. */
  readonly message: string | null;
  readonly topic: string | null;
  readonly partition: number | null;
  readonly group: string | null;
  readonly count: number;
}

/** `member`: of a group. `transactional`: it has a transactional id. */
type ClientRole = 'consumer' | 'member' | 'producer' | 'transactional';

export interface ClientInfo {
  /** Null: the client has not named itself. */
  readonly clientId: string | null;
  /** '' if it has disconnected during the TLS handshake. */
  readonly host: string;
  readonly listener: string;
  /** Such as `User:alice`. Null: it has not logged in. */
  readonly principal: string | null;
  /** What it has named in ApiVersions. Null: nothing, like kafkajs. */
  readonly software: { readonly name: string; readonly version: string } | null;
  /** Its open connections, sorted by broker. Empty if it has left. */
  readonly connections: readonly { readonly broker: number; readonly count: number }[];
  /** When its oldest open connection began, or its first one if it has left. Times are in milliseconds since 1970. */
  readonly connectedAt: number;
  /** Null: it is connected. */
  readonly leftAt: number | null;
  /** Null: no request of it could be read. */
  readonly lastRequest: { readonly api: string; readonly at: number } | null;
  /** The topics that it has written and read, and the groups that it has joined or committed for. Sorted. */
  readonly writes: readonly string[];
  readonly reads: readonly string[];
  readonly groups: readonly string[];
  /** The newest first. Repetitions are counted. */
  readonly errors: readonly ClientError[];
  /** What its open connections have done, also before a reset. Sorted. */
  readonly roles: readonly ClientRole[];
}

/** For each client: of the topics that it writes, of those that it reads, and of its groups. */
export const MAX_NAMES = 100;
const MAX_ERRORS = 20;
export const MAX_LEFT_CLIENTS = 200;

export function keyOfClient({ clientId, host, listener, principal, software }: ClientInfo): string {
  return JSON.stringify([clientId, host, listener, principal, software?.name, software?.version]);
}

/** The latest errors of a client, with repetitions counted. */
export class RecentErrors {
  readonly #known = new Map<string, ClientError>();

  add(added: ClientError): void {
    const { kind, api, error, topic, partition, group, message } = added;
    // The text of a response may name an offset or an epoch that changes each time.
    const key = JSON.stringify([kind, api, error, topic, partition, group, kind === 'refused' || message]);
    const count = added.count + (this.#known.get(key)?.count ?? 0);
    setNewest(this.#known, key, { ...added, count }, MAX_ERRORS);
  }

  /** The newest first. */
  list(): ClientError[] {
    return [...this.#known.values()].reverse();
  }
}

/** Merges two parts of the same client. */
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
  // Some clients send ApiVersions only on their first connection. The others belong to it, unless that is ambiguous.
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
