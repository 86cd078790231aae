/** Keeps a `ConnectionState` for each connection of a broker, and builds views of them. It never changes a response. */
import { setNewest } from '../../../base/collections/recent-map.ts';
import type { ResponseOf } from '../../protocol/api.ts';
import { listOffsets } from '../../protocol/schemas/records.ts';
import { compareCodeUnits } from '../../../metadata/code-units.ts';
import type { Broker } from '../broker.ts';
import type { ReceivedRequest } from '../connection/dispatch.ts';
import type { ConnectionObserver } from '../connection/observer.ts';
import { truncateString } from '../findings/truncate-string.ts';
import type { Activity, ConnectionRecord, LastFetch, Membership } from './activity.ts';
import { keyOfClient, MAX_LEFT_CLIENTS, mergeClient, mergeClients, type ClientInfo } from './client-info.ts';
import { ConnectionState, type Origin, type Recorder } from './connection-state.ts';
import { ConsumerStarts } from './consumer-starts.ts';
import { describeFetch } from './fetch-positions.ts';
import type { PartitionKey } from '../log/partition-state.ts';
import type { ReadPosition } from '../shortcuts/former-topics.ts';
import { BACK_OFF_MS } from '../wait-durations.ts';
import type { RefusalCause } from '../connection/connection.ts';

/**
 * A connection that closes after this much silence counts as idle: franz-go and kafka-go close one after 20 to 30 idle
 * seconds, and reconnect when needed.
 */
const IDLE_MS = 15_000;
const MAX_CLOSED_CONNECTIONS = 1_000;
const NONE = Object.freeze([]);

export class Connections implements ConnectionObserver {
  readonly #broker: Broker;
  readonly #recorder: Recorder;
  /** Includes closed connections, since their requests may still be pending. */
  readonly #states = new WeakMap<Origin, ConnectionState>();
  readonly #open = new Set<ConnectionState>();
  /** The version of each open connection's record that the host has. */
  readonly #reported = new Map<ConnectionState, number>();
  /**
   * Records of the closed connections that were used, by id, in closing order. Keeping their states would retain their
   * buffers.
   */
  readonly #closed = new Map<string, ConnectionRecord>();
  /** The closed connections of each client, merged, since a client may open one for each message. */
  readonly #left = new Map<string, ClientInfo>();
  /** By client id: when this broker last closed one of its connections, in Unix ms. */
  readonly #refusedAt = new Map<string, number>();
  #hasHadClient = false;
  #completeSince: number;

  constructor(broker: Broker, notify: Recorder['notify']) {
    this.#broker = broker;
    this.#completeSince = broker.options.isFirstIncarnation === true ? 0 : broker.shell.unixMs();
    this.#recorder = { broker, notify, starts: new ConsumerStarts() };
  }

  opened(origin: Origin): void {
    const state = new ConnectionState(this.#recorder, origin);
    this.#states.set(origin, state);
    this.#open.add(state);
  }

  received(request: ReceivedRequest, origin: Origin): void {
    this.#noteClient();
    this.#states.get(origin)?.received(request);
  }

  responded(request: ReceivedRequest, response: object, origin: Origin): void {
    if (request.api.key === listOffsets.key)
      this.#recorder.starts.listed(request, response as ResponseOf<typeof listOffsets>);
    const state = this.#states.get(origin);
    if (state === undefined) return;
    state.responded(request, response);
    if (state.closedAt === null) this.#reportChange(state);
  }

  /** Sends the record to the host only after a new error, topic, group or login, so most requests send nothing. */
  #reportChange(state: ConnectionState): void {
    const { errors, names, origin } = state;
    const logins = Number((origin.session?.user ?? null) !== null);
    const version = (errors?.additions ?? 0) + names.writes.size + names.reads.size + names.groups.size + logins;
    if (this.#reported.get(state) === version) return;
    this.#reported.set(state, version);
    this.#report(state, this.#clientOf(state));
  }

  #report({ origin }: ConnectionState, client: ClientInfo): void {
    this.#recorder.notify({ kind: 'clientRecord', broker: this.#broker.options.id, connection: origin.id, client });
  }

  refused(origin: Origin, reason: string, cause?: RefusalCause): void {
    this.#noteClient();
    const state = this.#states.get(origin);
    if (state === undefined) return;
    state.refused(reason, cause);
    if (state.clientId !== null)
      setNewest(this.#refusedAt, truncateString(state.clientId), this.#broker.shell.unixMs(), MAX_LEFT_CLIENTS);
  }

  closed(origin: Origin): void {
    const state = this.#states.get(origin);
    if (state === undefined || !this.#open.delete(state) || state.isSilent) return;
    const leftAt = (state.closedAt = this.#broker.shell.unixMs());
    const part = { ...this.#clientOf(state), connections: [], roles: [], leftAt };
    const known = this.#left.get(keyOfClient(part));
    const left = known === undefined ? part : mergeClient(known, part);
    setNewest(this.#left, keyOfClient(part), left, MAX_LEFT_CLIENTS);
    this.#reported.delete(state);
    this.#report(state, left);
    if (state.uses !== null) this.#keepClosed(state, leftAt);
  }

  #keepClosed(state: ConnectionState, leftAt: number): void {
    const { origin } = state;
    const [oldest] = this.#closed.values();
    if (this.#closed.size === MAX_CLOSED_CONNECTIONS) this.#completeSince = 1 + (oldest?.closedAt ?? leftAt);
    setNewest(this.#closed, origin.id, this.#recordOf(state), MAX_CLOSED_CONNECTIONS);
    const { notify } = this.#recorder;
    this.#broker.activityTracker.note(leftAt);
    // A client may close the connection only to look for the coordinator.
    const left = state.seeksCoordinator ? [] : this.#membershipsOf(state).filter((each) => each.state !== 'misplaced');
    const mayReconnect =
      leftAt - (this.#refusedAt.get(truncateString(state.clientId ?? '')) ?? -Infinity) < BACK_OFF_MS;
    for (const each of left)
      notify({ kind: 'disconnection', membership: { ...each, state: 'disconnected', at: leftAt, mayReconnect } });
    const client = leftAt - state.lastAt > IDLE_MS ? 'idleClient' : 'client';
    notify({ kind: 'closed', connection: origin.id, by: state.isRefused ? 'broker' : client });
  }

  /** Records a client that was refused by the TLS handshake or a connection limit. */
  recordRefusal(host: string, listener: string, reason: string): void {
    const origin = { id: '', host, listenerInfo: { listener }, session: null, isClosed: true };
    this.opened(origin);
    this.refused(origin, reason);
    this.closed(origin);
  }

  /** Forgets the closed connections, and the recorded traffic of the open ones. */
  reset(): void {
    for (const part of [this.#closed, this.#left, this.#reported]) part.clear();
    this.#recorder.notify({ kind: 'clientsReset', broker: this.#broker.options.id });
    for (const part of [...this.#open, this.#recorder.starts]) part.reset();
  }

  forgetGroups(): void {
    for (const state of this.#open) state.forgetGroups();
  }

  // ------------------------------------------------------------ views

  clients(): ClientInfo[] {
    const open = [...this.#open].filter(({ isSilent }) => !isSilent);
    return mergeClients([...this.#left.values(), ...open.map((state) => this.#clientOf(state))]);
  }

  activity(withClosed: boolean): Activity {
    const open = [...this.#open].filter(({ uses }) => uses !== null).map((state) => this.#recordOf(state));
    return this.#activityOf(withClosed ? [...this.#closedRecords(), ...open] : open);
  }

  /** Like those of open connections, they leave out deleted topics, whose names and offsets may be in use again. */
  #closedRecords(): ConnectionRecord[] {
    return Array.from(this.#closed.values(), (record) => ({
      ...record,
      partitions: record.partitions.filter(({ topicId }) => this.#broker.findTopicById(topicId) !== undefined),
    }));
  }

  /**
   * A reduced activity record. If a connection only fetches partitions for which `isIdleAt` is true, its fetch or the
   * whole connection is omitted.
   */
  outline(isIdleAt: (key: PartitionKey) => boolean): Activity {
    const records: ConnectionRecord[] = [];
    const since = this.#broker.shell.unixMs() - BACK_OFF_MS;
    for (const state of this.#open) {
      const { memberships, lastWrite, lastLookUp, partitions } = state;
      const isRecent = (lastLookUp?.at ?? 0) > since;
      if (!partitions.isIdle(isIdleAt)) records.push(this.#recordOf(state));
      else if (memberships.size > 0 || lastWrite !== null || isRecent || state.partialSubscription !== null)
        records.push(this.#bareRecordOf(state));
    }
    return this.#activityOf(records);
  }

  #activityOf(connections: readonly ConnectionRecord[]): Activity {
    const unixMs = this.#broker.shell.unixMs();
    const fetchedAt = new Map<string, number>();
    for (const { clientId, lastFetch } of this.#open)
      if (lastFetch !== null)
        fetchedAt.set(clientId ?? '', Math.max(lastFetch.answeredAt ?? unixMs, fetchedAt.get(clientId ?? '') ?? 0));
    return {
      connections,
      completeSince: this.#completeSince,
      lateStarts: this.#recorder.starts.list(),
      fetchedAt: [...fetchedAt],
      written: [...this.#broker.traffic.byTopic],
    };
  }

  /** The read positions of each open connection that has fetched. */
  positions(): Map<object, readonly ReadPosition[]> {
    return new Map(Array.from(this.#open, (state) => [state.origin, this.#positionsOf(state)]));
  }

  /** Positions in deleted topics come first. */
  #positionsOf(state: ConnectionState): ReadPosition[] {
    const broker = this.#broker;
    const at = state.lastFetch?.answeredAt ?? broker.shell.unixMs();
    const lost = state.partitions.lostEntries.flatMap(({ topic, partition, topicId, asked, receivedTo }) =>
      asked === null
        ? []
        : { topic, partition, topicId, from: asked.offset, to: Math.max(asked.offset, receivedTo), at },
    );
    const present = (this.#fetchOf(state)?.positions ?? []).flatMap(({ offset: from, ...position }) => {
      const info = broker.image.findTopic(position.topic)?.info;
      const replica = info && broker.replicaOf(info, position.partition);
      return replica === undefined
        ? []
        : { ...position, topicId: replica.state.topicId, from, to: replica.log.endOffset };
    });
    return [...lost, ...present];
  }

  #recordOf(state: ConnectionState): ConnectionRecord {
    const record = {
      ...this.#bareRecordOf(state),
      missedTopics: [...state.missedTopics],
      partitions: state.partitions.describe(),
    };
    return state.closedAt === null
      ? { ...record, lastFetch: this.#fetchOf(state) }
      : { ...record, memberships: [], lastWrite: null };
  }

  /** The connection's record without any topic data. */
  #bareRecordOf(state: ConnectionState): ConnectionRecord {
    const { origin, clientId, closedAt, transactionalId, lastMembership, lastSync, lastWrite, lastLookUp } = state;
    return {
      id: origin.id,
      clientId: clientId ?? '',
      closedAt,
      transactionalId,
      memberships: this.#membershipsOf(state),
      lastMembership,
      lastSync,
      lastFetch: null,
      lastWrite,
      lastLookUp,
      partialSubscription: state.partialSubscription,
      missedTopics: NONE,
      partitions: NONE,
    };
  }

  #fetchOf({ lastFetch, partitions }: ConnectionState): LastFetch | null {
    return lastFetch && describeFetch(this.#broker, lastFetch, partitions.entries);
  }

  #membershipsOf({ memberships }: ConnectionState): Membership[] {
    const { coordinators, options } = this.#broker;
    return Array.from(memberships.values(), (known) => {
      const id = coordinators.find('group', known.groupId)?.id ?? options.id;
      const refuses = id !== options.id && (options.strict || id === coordinators.chosenId('group', known.groupId));
      const isExpected = known.state === 'accepted' || known.state === 'evicted';
      return isExpected && refuses ? { ...known, state: 'misplaced' } : known;
    });
  }

  #clientOf(state: ConnectionState): ClientInfo {
    const { origin, clientId, names, lastApi } = state;
    const user = origin.session?.user ?? null;
    const principal = user === null ? state.principal : `User:${user}`;
    return {
      clientId: clientId && truncateString(clientId),
      host: origin.host,
      listener: origin.listenerInfo.listener,
      principal: principal && truncateString(principal),
      software: state.software,
      connections: [{ broker: this.#broker.options.id, count: 1 }],
      connectedAt: state.connectedAt,
      leftAt: null,
      lastRequest: lastApi === null ? null : { api: lastApi, at: state.lastAt },
      writes: sorted(names.writes),
      reads: sorted(names.reads),
      groups: sorted(names.groups),
      errors: state.errors?.list() ?? [],
      roles: sorted(state.roles),
    };
  }

  #noteClient(): void {
    if (!this.#hasHadClient) this.#recorder.notify({ kind: 'firstClient' });
    this.#hasHadClient = true;
  }
}

function sorted<Name extends string>(names: ReadonlySet<Name>): Name[] {
  return [...names].sort(compareCodeUnits);
}
