/**
 * Notes who is connected to one broker, what each connection does, and which errors it gets. It runs for every request,
 * so it only updates fields then. Clients are put together when someone asks, or a connection ends.
 */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode, errorName } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import { apiVersions } from '../../kafka/protocol/schemas/cluster.js';
import { offsetCommit } from '../../kafka/protocol/schemas/groups.js';
import { fetch, produce } from '../../kafka/protocol/schemas/records.js';
import { shareFetch } from '../../kafka/protocol/schemas/share-records.js';
import { compareCodeUnits } from '../../metadata/code-units.js';
import { setNewest } from '../../collections/recent-map.js';
import type { Broker } from '../broker.js';
import {
  keyOfClient,
  MAX_LEFT_CLIENTS,
  MAX_NAMES,
  mergeClient,
  mergeClients,
  RecentErrors,
  type ClientError,
  type ClientInfo,
} from './client-info.js';
import { keptText } from '../findings/kept-text.js';
import type { ReceivedRequest } from '../connection/dispatch.js';
import type { Connection, ConnectionObserver } from '../connection/observer.js';
import { findErrors } from './response-errors.js';

/** The APIs by which a client takes part in a group. Others only read one. */
const OF_MEMBERS: ReadonlySet<string> = new Set([
  'JoinGroup',
  'Heartbeat',
  'StreamsGroupHeartbeat',
  'ConsumerGroupHeartbeat',
  'ShareGroupHeartbeat',
  'TxnOffsetCommit',
]);
const ROLES: ReadonlyMap<string, Role> = new Map([
  ['Produce', 'producer'],
  ['Fetch', 'consumer'],
  ['ShareFetch', 'consumer'],
  ...Array.from(OF_MEMBERS, (api) => [api, api === 'TxnOffsetCommit' ? 'transactional' : 'member'] as const),
  ['EndTxn', 'transactional'],
]);
const NO_SUBJECT = { topic: null, partition: null, group: null };

type Role = ClientInfo['roles'][number];
type Origin = Pick<Connection, 'host' | 'session'> & { readonly entrance: { readonly listener: string } };

/** Tells the host that this life of a broker has had a client. */
export interface FirstClient {
  readonly kind: 'firstClient';
}

export class ClientWatch implements ConnectionObserver {
  /** Is called once, at the first request or refusal. */
  onFirst: ((notice: FirstClient) => void) | null = null;
  readonly #broker: Broker;
  readonly #open = new Map<Origin, WatchedConnection>();
  /** The closed connections of each client, beginning with the client that left first. */
  readonly #closed = new Map<string, ClientInfo>();

  constructor(broker: Broker) {
    this.#broker = broker;
  }

  opened(connection: Origin): void {
    this.#open.set(connection, new WatchedConnection(this.#broker, connection));
  }

  received(request: ReceivedRequest, connection: Origin): void {
    this.#noteClient();
    this.#open.get(connection)?.received(request);
  }

  responded(request: ReceivedRequest, response: object, connection: Origin): void {
    this.#open.get(connection)?.responded(request, response);
  }

  refused(connection: Origin, reason: string, loginError?: number): void {
    this.#noteClient();
    this.#open.get(connection)?.refused(reason, loginError);
  }

  #noteClient(): void {
    this.onFirst?.({ kind: 'firstClient' });
    this.onFirst = null;
  }

  closed(origin: Origin): void {
    const connection = this.#open.get(origin);
    this.#open.delete(origin);
    if (connection?.isSilent !== false) return;
    const part = { ...connection.describe(), connections: [], roles: [], leftAt: this.#broker.shell.unixMs() };
    const key = keyOfClient(part);
    const known = this.#closed.get(key);
    setNewest(this.#closed, key, known === undefined ? part : mergeClient(known, part), MAX_LEFT_CLIENTS);
  }

  /** A TLS handshake has failed. */
  turnedAway(host: string, listener: string, reason: string): void {
    const connection = { host, entrance: { listener }, session: null };
    this.opened(connection);
    this.refused(connection, reason);
    this.closed(connection);
  }

  reset(): void {
    this.#closed.clear();
    for (const connection of this.#open.values()) connection.reset();
  }

  describe(): ClientInfo[] {
    const open = [...this.#open.values()].filter(({ isSilent }) => !isSilent);
    return mergeClients([...this.#closed.values(), ...open.map((connection) => connection.describe())]);
  }
}

class WatchedConnection {
  readonly #broker: Broker;
  readonly #origin: Origin;
  readonly #connectedAt: number;
  #clientId: string | null = null;
  #principal: string | null = null;
  #software: ClientInfo['software'] = null;
  /** Null: no request has been read. */
  #lastApi: string | null = null;
  #lastAt = 0;
  readonly #writes = new Names();
  readonly #reads = new Names();
  readonly #groups = new Names();
  readonly #roles = new Set<Role>();
  #errors: RecentErrors | null = null;

  constructor(broker: Broker, origin: Origin) {
    this.#broker = broker;
    this.#origin = origin;
    this.#connectedAt = broker.shell.unixMs();
  }

  /** Such as a check whether the port is open. */
  get isSilent(): boolean {
    return this.#lastApi === null && this.#errors === null;
  }

  received({ api, header, message, client }: ReceivedRequest): void {
    this.#clientId = header.clientId;
    this.#lastApi = api.name;
    this.#lastAt = this.#broker.shell.unixMs();
    if (this.#origin.session === null) this.#principal ??= client?.principal ?? null;
    const role = ROLES.get(api.name);
    if (role !== undefined) this.#roles.add(role);
    if (api.name === 'InitProducerId' && hasTransactionalId(message)) this.#roles.add('transactional');
    if (api.key !== apiVersions.key || message === null) return;
    const { clientSoftwareName: name, clientSoftwareVersion: version } = message as RequestOf<typeof apiVersions>;
    if (name !== '') this.#software = { name: keptText(name), version: keptText(version) };
  }

  responded(request: ReceivedRequest, response: object): void {
    if (this.#noteSuccess(request, response)) return;
    for (const found of findErrors(this.#broker, request, response)) {
      this.#addError({ kind: 'refused', api: request.api.name, ...found });
    }
  }

  refused(reason: string, loginError?: number): void {
    const cause =
      loginError === undefined
        ? ({ kind: 'closed', api: null, error: null } as const)
        : ({ kind: 'login', api: this.#lastApi, error: errorName(loginError) } as const);
    this.#addError({ ...cause, message: keptText(reason), ...NO_SUBJECT });
  }

  reset(): void {
    for (const names of [this.#writes, this.#reads, this.#groups]) names.clear();
    this.#errors = null;
  }

  describe(): ClientInfo {
    const { host, entrance, session } = this.#origin;
    const user = session?.user ?? null;
    const principal = user === null ? this.#principal : `User:${user}`;
    return {
      clientId: this.#clientId === null ? null : keptText(this.#clientId),
      host,
      listener: entrance.listener,
      principal: principal && keptText(principal),
      software: this.#software,
      connections: [{ broker: this.#broker.options.id, count: 1 }],
      connectedAt: this.#connectedAt,
      leftAt: null,
      lastRequest: this.#lastApi === null ? null : { api: this.#lastApi, at: this.#lastAt },
      writes: this.#writes.list(),
      reads: this.#reads.list(),
      groups: this.#groups.list(),
      errors: this.#errors?.list() ?? [],
      roles: [...this.#roles].sort(compareCodeUnits),
    };
  }

  #addError(error: Omit<ClientError, 'at' | 'broker' | 'count'>): void {
    const { shell, options } = this.#broker;
    (this.#errors ??= new RecentErrors()).add({ at: shell.unixMs(), broker: options.id, ...error, count: 1 });
  }

  /** Returns true if the response surely has no error. This spares the frequent APIs the general search. */
  #noteSuccess({ api, message }: ReceivedRequest, response: object): boolean {
    if (api.key === produce.key) return this.#noteWrites(response as ResponseOf<typeof produce>);
    if (api.key === fetch.key) return this.#noteReads(response as ResponseOf<typeof fetch>);
    if (api.key === shareFetch.key) this.#noteSharedReads(message as RequestOf<typeof shareFetch>);
    const isCommit = api.key === offsetCommit.key;
    if (isCommit || OF_MEMBERS.has(api.name)) this.#groups.add((message as { groupId: string }).groupId);
    return (
      isCommit &&
      (response as ResponseOf<typeof offsetCommit>).topics.every(({ partitions }) => partitions.every(isGood))
    );
  }

  #noteWrites({ responses }: ResponseOf<typeof produce>): boolean {
    let isClean = true;
    for (const { name, topicId, partitionResponses } of responses) {
      isClean = this.#noteTopic(this.#writes, { name, topicId }, partitionResponses) && isClean;
    }
    return isClean;
  }

  #noteReads(response: ResponseOf<typeof fetch>): boolean {
    let isClean = isGood(response);
    for (const { topic: name, topicId, partitions } of response.responses) {
      isClean = this.#noteTopic(this.#reads, { name, topicId }, partitions) && isClean;
    }
    return isClean;
  }

  #noteSharedReads({ topics }: RequestOf<typeof shareFetch>): void {
    for (const { topicId } of topics) this.#noteTopic(this.#reads, { name: undefined, topicId }, []);
  }

  #noteTopic(names: Names, { name, topicId = NO_UUID }: NamedTopic, partitions: readonly Outcome[]): boolean {
    const isClean = partitions.every(isGood);
    if (isClean || partitions.some(isGood)) {
      const known = topicId === NO_UUID ? name : this.#broker.findTopicById(topicId)?.info.name;
      if (known !== undefined) names.add(known);
    }
    return isClean;
  }
}

interface NamedTopic {
  readonly name: string | undefined;
  readonly topicId: string | undefined;
}

interface Outcome {
  readonly errorCode?: number | undefined;
}

function hasTransactionalId(message: unknown): boolean {
  return typeof (message as { transactionalId: string | null } | null)?.transactionalId === 'string';
}

function isGood({ errorCode = ErrorCode.NONE }: Outcome): boolean {
  return errorCode === ErrorCode.NONE;
}

/** A limited set of names. Most requests repeat the last one. */
class Names {
  readonly #known = new Set<string>();
  #last: string | null = null;

  add(name: string): void {
    if (name === this.#last) return;
    this.#last = name;
    if (this.#known.size < MAX_NAMES) this.#known.add(keptText(name));
  }

  clear(): void {
    this.#known.clear();
    this.#last = null;
  }

  list(): string[] {
    return [...this.#known].sort(compareCodeUnits);
  }
}
