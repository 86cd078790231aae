/**
 * Reports to the host which topics, groups and transactional ids each connection uses. The host keeps that, since it
 * must outlive the broker. Requests that only describe or administer something do not use it.
 */
import type { Request } from '../../kafka/protocol/frames.js';
import { findTopic } from '../apis/shared/topics.js';
import type { Broker } from '../broker.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import { MEMBER_APIS } from './member-requests.js';
import type { Connection, ConnectionObserver } from '../connection/observer.js';

export type UseKind = 'topic' | 'group' | 'transactionalId';

export type UseNotice = { readonly connection: string } & (
  | { readonly kind: 'connected'; readonly broker: number; readonly clientId: string }
  | { readonly kind: 'used'; readonly what: UseKind; readonly name: string }
  | { readonly kind: 'closed'; readonly by: 'client' | 'idleClient' | 'broker' }
);

/**
 * franz-go and kafka-go close a connection that has been idle for 20 to 30 seconds, and open another when they need it.
 */
const IDLE_MS = 15_000;
const MAX_NAMES_PER_CONNECTION = 100_000;
const GROUP_APIS: readonly string[] = ['ShareFetch', 'OffsetCommit', 'TxnOffsetCommit', 'AddOffsetsToTxn'];

interface NamedTopic {
  readonly name?: string;
  readonly topic?: string;
  readonly topicId?: string;
}

interface UsingRequest {
  readonly topicData?: readonly NamedTopic[];
  readonly topics?: readonly NamedTopic[];
  readonly groupId?: string;
  readonly transactionalId?: string | null;
}

interface Watched extends Record<UseKind, Set<string>> {
  lastAt: number;
  isRefused: boolean;
}

export class UseWatch implements ConnectionObserver {
  readonly #broker: Broker;
  readonly #post: (notice: UseNotice) => void;
  readonly #open = new Map<Connection, Watched>();

  constructor(broker: Broker, post: (notice: UseNotice) => void) {
    this.#broker = broker;
    this.#post = post;
  }

  received(request: Request, connection: Connection): void {
    if (connection.isClosed || request.message === null) return;
    const watched = this.#open.get(connection) ?? this.#begin(connection, request.header.clientId ?? '');
    watched.lastAt = this.#broker.shell.now();
    const { name: api } = request.api;
    const { topicData, topics, groupId, transactionalId } = request.message as UsingRequest;
    if (api === 'Produce') this.#useTopics(connection, topicData);
    else if (api === 'Fetch' || api === 'ShareFetch') this.#useTopics(connection, topics);
    if (MEMBER_APIS.has(api) || GROUP_APIS.includes(api)) this.#use(connection, 'group', groupId);
    this.#use(connection, 'transactionalId', transactionalId);
  }

  refused(connection: Connection): void {
    const watched = this.#open.get(connection);
    if (watched !== undefined) watched.isRefused = true;
  }

  closed(connection: Connection): void {
    const watched = this.#open.get(connection);
    if (watched === undefined) return;
    this.#open.delete(connection);
    const client = this.#broker.shell.now() - watched.lastAt > IDLE_MS ? 'idleClient' : 'client';
    this.#post({ kind: 'closed', connection: connection.id, by: watched.isRefused ? 'broker' : client });
  }

  #begin(connection: Connection, clientId: string): Watched {
    const watched: Watched = {
      topic: new Set(),
      group: new Set(),
      transactionalId: new Set(),
      lastAt: 0,
      isRefused: false,
    };
    this.#open.set(connection, watched);
    this.#post({ kind: 'connected', connection: connection.id, broker: this.#broker.options.id, clientId });
    return watched;
  }

  #useTopics(connection: Connection, topics: readonly NamedTopic[] = []): void {
    for (const { name, topic, topicId = NO_UUID } of topics)
      this.#use(connection, 'topic', findTopic(this.#broker, { name: name ?? topic ?? '', topicId })?.info.name);
  }

  #use(connection: Connection, what: UseKind, name: string | null | undefined): void {
    if (typeof name !== 'string') return;
    const known = this.#open.get(connection)?.[what];
    if (known === undefined || known.has(name) || known.size >= MAX_NAMES_PER_CONNECTION) return;
    known.add(name);
    this.#post({ kind: 'used', connection: connection.id, what, name });
  }
}
