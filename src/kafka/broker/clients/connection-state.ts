/**
 * The state of one connection: its client, group memberships, transaction, traffic and errors. It is updated on every
 * request, so updates only set fields. `connections.ts` builds the views.
 */
import { setNewest } from '../../../base/collections/recent-map.ts';
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { EPOCH_HEARTBEATS, JOINING_APIS, MEMBER_APIS } from '../../protocol/member-apis.ts';
import type { apiVersions, metadata } from '../../protocol/schemas/cluster.ts';
import type { offsetCommit, syncGroup } from '../../protocol/schemas/groups.ts';
import type { fetch, produce } from '../../protocol/schemas/records.ts';
import type { Broker } from '../broker.ts';
import type { ReceivedRequest } from '../connection/dispatch.ts';
import type { Connection } from '../connection/observer.ts';
import { truncateString } from '../findings/truncate-string.ts';
import type { LastWrite, LookUp, Membership, PartialSubscription, Sync } from './activity.ts';
import { MAX_NAMES, RecentErrors, type RecordedError, type ClientInfo } from './client-info.ts';
import type { ClientNotice, UseKind } from './client-notices.ts';
import type { ConsumerStarts } from './consumer-starts.ts';
import type { ReceivedFetch } from './fetch-positions.ts';
import { infoOf, PartitionRecords, type NamedTopic } from './partition-records.ts';
import { findErrors } from './response-errors.ts';
import type { RefusalCause } from '../connection/connection.ts';

const MAX_GROUPS = 1_000;
const MAX_USED_NAMES = 100_000;
const NO_SUBJECT = { topic: null, partition: null, group: null };
/** APIs that use a group, in addition to the membership APIs. */
const GROUP_APIS: ReadonlySet<string> = new Set(['ShareFetch', 'OffsetCommit', 'TxnOffsetCommit', 'AddOffsetsToTxn']);
/** The errors after which a producer sends the same messages again. */
const REPEATED: readonly number[] = [
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.KAFKA_STORAGE_ERROR,
];
/** The errors by which a member learns that it was removed from its group. */
const REMOVED: readonly number[] = [ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.FENCED_MEMBER_EPOCH];
/** APIs that an idle consumer also sends. They count as activity only if they change something. */
const ROUTINE_APIS: ReadonlySet<string> = new Set([
  'Fetch',
  'ShareFetch',
  'Heartbeat',
  'ShareGroupHeartbeat',
  ...EPOCH_HEARTBEATS,
]);
const ROLES: ReadonlyMap<string, Role> = new Map([
  ['Produce', 'producer'],
  ['Fetch', 'consumer'],
  ['ShareFetch', 'consumer'],
  ...Array.from(JOINING_APIS, (api) => [api, 'member'] as const),
  ['TxnOffsetCommit', 'transactional'],
  ['EndTxn', 'transactional'],
]);

type Role = ClientInfo['roles'][number];

export interface Origin extends Pick<Connection, 'id' | 'host' | 'session' | 'isClosed'> {
  readonly listenerInfo: { readonly listener: string };
}

/** What the connections of a broker share. */
export interface Recorder {
  readonly broker: Broker;
  readonly starts: ConsumerStarts;
  readonly notify: (notice: ClientNotice) => void;
}

/** The fields by which requests of any API name what they use. */
interface Naming {
  readonly topicData?: readonly NamedTopic[];
  readonly topics?: readonly NamedTopic[];
  readonly groupId?: string | null;
  readonly transactionalId?: string | null;
}

interface Outcome {
  readonly errorCode?: number | undefined;
}

export class ConnectionState {
  readonly origin: Origin;
  /** In Unix ms, like all times here. */
  readonly connectedAt: number;
  closedAt: number | null = null;
  /** The broker has closed the connection, so the client will reconnect. */
  isRefused = false;
  /** The last response to this member redirected it to another coordinator. */
  seeksCoordinator = false;
  clientId: string | null = null;
  /** Set only on a listener without SASL. */
  principal: string | null = null;
  software: ClientInfo['software'] = null;
  transactionalId: string | null = null;
  /** Null: no request has been read. */
  lastApi: string | null = null;
  lastAt = 0;
  lastMembership: Pick<Membership, 'groupId' | 'at'> | null = null;
  lastSync: Sync | null = null;
  lastFetch: ReceivedFetch | null = null;
  lastWrite: LastWrite | null = null;
  lastLookUp: LookUp | null = null;
  partialSubscription: PartialSubscription | null = null;
  errors: RecentErrors | null = null;
  /**
   * Requested topics that did not exist. Includes topics that the request auto-created, which are not among the errors.
   */
  readonly missedTopics = new Map<string, number>();
  readonly roles = new Set<Role>();
  /** Memberships by group id. The metadata knows the members, but not how their clients see their state. */
  readonly memberships = new Map<string, Membership>();
  readonly partitions: PartitionRecords;
  /** The topics and groups that the connection has used successfully since the last reset or clear. */
  readonly names = { writes: new Set<string>(), reads: new Set<string>(), groups: new Set<string>() };
  /**
   * Every resource that the connection has requested; groups only since the last reset. Null until the host has been
   * notified of the connection.
   */
  uses: Readonly<Record<UseKind, Set<string>>> | null = null;
  /**
   * By group id: the member id of the last JoinGroup, until the client learns that this member is gone. Other requests
   * may carry stale ids.
   */
  readonly #joinedAs = new Map<string, string>();
  /** The groups that a reset has deleted, and that have not accepted the connection's member since. */
  #resetGroups = new Set<string>();
  readonly #recorder: Recorder;
  /** Whether the connection has had a response or an error since the last reset or clear. */
  #isUsed = false;

  constructor(recorder: Recorder, origin: Origin) {
    this.#recorder = recorder;
    this.origin = origin;
    this.connectedAt = recorder.broker.shell.unixMs();
    this.partitions = new PartitionRecords(recorder.broker);
  }

  /** Whether the connection has sent nothing, as with a port probe. */
  get isSilent(): boolean {
    return this.lastApi === null && this.errors === null;
  }

  received(request: ReceivedRequest): void {
    const { api, header, message, client } = request;
    const at = this.#recorder.broker.shell.unixMs();
    this.clientId = header.clientId;
    this.lastApi = api.name;
    this.lastAt = at;
    this.#recordActivity(api.name, at);
    if (this.origin.session === null) this.principal ??= client?.principal ?? null;
    const role = ROLES.get(api.name);
    if (role !== undefined) this.roles.add(role);
    if (message === null) return;
    this.transactionalId = (message as Naming).transactionalId ?? this.transactionalId;
    if (!this.origin.isClosed) this.#noteUses(api.name, message as Naming);
    switch (api.name) {
      case 'Produce':
        this.lastWrite = { outcome: 'open', at, topics: this.partitions.sent(message as RequestOf<typeof produce>) };
        return;
      case 'Fetch':
        this.#noteFetch({ version: header.version, request: message as RequestOf<typeof fetch>, at, answeredAt: null });
        return;
      case 'JoinGroup':
        this.#noteMembership(request, 'joining', null);
        return;
      case 'InitProducerId':
        if (typeof (message as Naming).transactionalId === 'string') this.roles.add('transactional');
        return;
      case 'ApiVersions': {
        const { clientSoftwareName: name, clientSoftwareVersion: version } = message as RequestOf<typeof apiVersions>;
        if (name !== '') this.software = { name: truncateString(name), version: truncateString(version) };
      }
    }
  }

  responded(request: ReceivedRequest, response: object): void {
    const at = this.#recorder.broker.shell.unixMs();
    this.#isUsed = true;
    this.#recordActivity(request.api.name, at);
    if (this.#noteResponse(request, response, at)) return;
    for (const found of findErrors(this.#recorder.broker, request, response))
      this.#addError({ kind: 'refused', api: request.api.name, ...found });
  }

  refused(reason: string, cause?: RefusalCause): void {
    const refusal =
      typeof cause === 'number'
        ? ({ kind: 'login', api: this.lastApi, error: errorName(cause) } as const)
        : ({
            kind: 'closed',
            api: null,
            error: null,
            ...(cause === 'version' && { isVersionRejected: true }),
          } as const);
    this.#addError({ ...refusal, message: truncateString(reason), ...NO_SUBJECT });
    this.isRefused = true;
    this.memberships.clear();
  }

  /** Forgets what belongs to the test that has ended. */
  reset(): void {
    if (!this.#isUsed) return;
    this.#isUsed = false;
    for (const names of Object.values(this.names)) names.clear();
    this.errors = null;
    this.missedTopics.clear();
    this.partitions.reset();
  }

  /**
   * Forgets the groups that a reset has deleted. Their generations restart, and the host must learn which ones the
   * connection still uses.
   */
  forgetGroups(): void {
    this.lastSync = null;
    this.#resetGroups = new Set(this.memberships.keys());
    for (const [groupId, known] of this.memberships)
      if (known.state === 'evicted') this.memberships.set(groupId, { ...known, state: 'refused' });
    if (this.uses === null || this.uses.group.size === 0) return;
    this.uses.group.clear();
    this.#recorder.notify({ kind: 'groupsReset', connection: this.origin.id });
  }

  #recordActivity(api: string, at: number): void {
    if (!ROUTINE_APIS.has(api)) this.#recorder.broker.activityTracker.note(at);
  }

  #noteUses(api: string, { topicData, topics, groupId, transactionalId }: Naming): void {
    const { broker, notify } = this.#recorder;
    if (this.uses === null) {
      this.uses = {
        topic: new Set(),
        output: new Set(),
        group: new Set(),
        membership: new Set(),
        transactionalId: new Set(),
      };
      notify({
        kind: 'connected',
        connection: this.origin.id,
        broker: broker.options.id,
        clientId: this.clientId ?? '',
      });
    }
    if (api === 'Produce' || api === 'Fetch' || api === 'ShareFetch') this.#useTopics(api, topicData ?? topics);
    if (MEMBER_APIS.has(api) || GROUP_APIS.has(api)) this.#use('group', groupId);
    this.#use('transactionalId', transactionalId);
  }

  #useTopics(api: string, topics: Naming['topics'] = []): void {
    for (const topic of topics) {
      const name = infoOf(this.#recorder.broker, topic)?.info.name;
      this.#use('topic', name);
      if (api === 'Produce') this.#use('output', name);
    }
  }

  #use(what: UseKind, name: string | null | undefined): void {
    const known = this.uses?.[what];
    if (typeof name !== 'string' || known === undefined || known.has(name) || known.size >= MAX_USED_NAMES) return;
    known.add(name);
    this.#recorder.notify({ kind: 'used', connection: this.origin.id, what, name });
  }

  #noteFetch(received: ReceivedFetch): void {
    if (this.origin.isClosed) return;
    const { request, at } = received;
    this.lastFetch = received;
    this.partitions.asked(request, at, ({ topic, partition }, offset) =>
      this.#recorder.starts.began({ clientId: this.clientId ?? '', topic, partition, offset, at }),
    );
  }

  /** Returns true if the response surely has no error. This spares the frequent APIs the general search. */
  #noteResponse(request: ReceivedRequest, response: object, at: number): boolean {
    const { api, message } = request;
    switch (api.name) {
      case 'Produce':
        return this.#noteWrites(message ?? {}, response as ResponseOf<typeof produce>, at);
      case 'Fetch':
        return this.#noteReads(response as ResponseOf<typeof fetch>, at);
      case 'ShareFetch':
        for (const topic of (message as Naming).topics ?? []) this.#noteTopic(this.names.reads, topic, []);
        if (!this.origin.isClosed) this.partitions.acquired((message as Naming).groupId ?? null, response, at);
        return false;
      case 'Metadata':
        this.#noteMissedTopics(message as RequestOf<typeof metadata> | null, response, at);
        return false;
      case 'OffsetCommit':
      case 'TxnOffsetCommit':
        return this.#noteCommits(message as RequestOf<typeof offsetCommit>, response as never, at);
      default:
        if (api.name === 'LeaveGroup' || MEMBER_APIS.has(api.name)) this.#noteMember(request, response, at);
        return false;
    }
  }

  #noteMissedTopics(
    request: RequestOf<typeof metadata> | null,
    { topics = [] }: Partial<ResponseOf<typeof metadata>>,
    at: number,
  ): void {
    if (request?.allowAutoTopicCreation === true) {
      const missed = topics.filter(({ errorCode }) => REPEATED.includes(errorCode)).slice(0, MAX_NAMES);
      this.lastLookUp = { missed: missed.map(({ name }) => truncateString(name ?? '')), at };
    } else if (request?.topics && topics.length > 1 && topics.length <= MAX_NAMES) this.#noteSubscription(topics);
    for (const { name, errorCode } of topics)
      if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && name)
        setNewest(this.missedTopics, truncateString(name), at, MAX_NAMES);
  }

  /** librdkafka's producers allow the creation of topics, so this lookup comes from a consumer. */
  #noteSubscription(topics: ResponseOf<typeof metadata>['topics']): void {
    if (!/rdkafka|^confluent-kafka/.test(this.software?.name ?? '')) return;
    const namesWith = (code: number): string[] =>
      topics.flatMap(({ name, errorCode }) => (errorCode === code && name ? truncateString(name) : []));
    const missed = namesWith(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    if (missed.length > 0) this.partialSubscription = { found: namesWith(ErrorCode.NONE), missed };
    else if (topics.some(({ name }) => this.partialSubscription?.missed.includes(name ?? '')))
      this.partialSubscription = null;
  }

  #noteWrites(request: object, response: ResponseOf<typeof produce>, at: number): boolean {
    let isClean = true;
    let repeated: number | undefined;
    for (const topic of response.responses) {
      if (this.#noteTopic(this.names.writes, topic, topic.partitionResponses)) continue;
      isClean = false;
      repeated ??= topic.partitionResponses.find(({ errorCode }) => REPEATED.includes(errorCode))?.errorCode;
    }
    this.lastWrite = {
      outcome: repeated === undefined ? 'done' : errorName(repeated),
      at,
      topics: this.lastWrite?.topics ?? [],
    };
    this.partitions.acknowledged(request, response, at);
    return isClean;
  }

  #noteReads(response: ResponseOf<typeof fetch>, at: number): boolean {
    if (this.lastFetch !== null) this.lastFetch.answeredAt = at;
    if (!this.origin.isClosed) this.partitions.fetched(response, at);
    let isClean = isGood(response);
    for (const topic of response.responses)
      isClean = this.#noteTopic(this.names.reads, topic, topic.partitions) && isClean;
    return isClean;
  }

  #noteCommits(
    request: RequestOf<typeof offsetCommit>,
    response: ResponseOf<typeof offsetCommit>,
    at: number,
  ): boolean {
    addName(this.names.groups, request.groupId);
    this.partitions.committed(request, response, at);
    return response.topics.every(({ partitions }) => partitions.every(isGood));
  }

  #noteTopic(names: Set<string>, named: NamedTopic, partitions: readonly Outcome[]): boolean {
    const isClean = partitions.every(isGood);
    if (isClean || partitions.some(isGood)) addName(names, infoOf(this.#recorder.broker, named)?.info.name);
    return isClean;
  }

  #noteMember(request: ReceivedRequest, response: object, at: number): void {
    const { name } = request.api;
    const { groupId, memberEpoch = 0 } = request.message as { groupId: string; memberEpoch?: number };
    const { memberId: givenId = null, errorCode = ErrorCode.NONE } = response as Outcome & { memberId?: string | null };
    this.seeksCoordinator = errorName(errorCode).includes('COORDINATOR');
    if (JOINING_APIS.has(name)) addName(this.names.groups, groupId);
    this.lastMembership = { groupId, at };
    if (name === 'LeaveGroup' || memberEpoch < 0) this.#noteLeave(groupId);
    else if (name === 'JoinGroup') this.#noteMembership(request, 'joining', givenId);
    else this.#noteMembership(request, this.#stateAfter(groupId, errorCode), givenId);
    if (errorCode === ErrorCode.NONE) this.#resetGroups.delete(groupId);
    this.#noteEnd(request, errorCode);
    if (name !== 'SyncGroup' || this.origin.isClosed) return;
    const { memberId, generationId: generation } = request.message as RequestOf<typeof syncGroup>;
    this.lastSync = { memberId, generation, at };
  }

  #noteLeave(groupId: string): void {
    this.memberships.delete(groupId);
    this.#recorder.notify({ kind: 'leftGroup', connection: this.origin.id, groupId });
  }

  #stateAfter(groupId: string, errorCode: number): Membership['state'] {
    if (errorCode === ErrorCode.NONE) return 'accepted';
    return REMOVED.includes(errorCode) && !this.#resetGroups.has(groupId) ? 'evicted' : 'refused';
  }

  /** A member does not count as abandoned once its client knows that the membership has ended. */
  #noteEnd({ api, message }: ReceivedRequest, errorCode: number): void {
    const { groupId, memberId } = message as { groupId: string; memberId?: string };
    const isRemoved = errorCode === ErrorCode.UNKNOWN_MEMBER_ID && memberId === this.#joinedAs.get(groupId);
    if (isRemoved || api.name === 'LeaveGroup') this.#joinedAs.delete(groupId);
  }

  #noteMembership({ api, header, message }: ReceivedRequest, state: Membership['state'], givenId: string | null): void {
    if (this.isRefused) return;
    const { groupId, memberId } = message as { groupId: string; memberId: string };
    const at = this.#recorder.broker.shell.unixMs();
    const before = this.memberships.get(groupId);
    const newJoin = state === 'joining' && memberId === '' ? newJoinAfter(before, at) : before?.newJoin;
    const known = { groupId, memberId: givenId || memberId, clientId: header.clientId ?? '', state, at, newJoin };
    if (before?.state !== state) this.#recorder.broker.activityTracker.note(at);
    setNewest(this.memberships, groupId, known, MAX_GROUPS);
    this.#use('membership', groupId);
    if (api.name === 'JoinGroup') this.#noteJoin(known);
  }

  /**
   * A JoinGroup blocks its connection until all members have joined. An earlier member on the same connection therefore
   * cannot rejoin, so its client has abandoned it. This happens in kafkajs, where each broker's fetcher rejoins
   * independently after an error.
   */
  #noteJoin(joining: Membership): void {
    const memberId = this.#joinedAs.get(joining.groupId) ?? '';
    setNewest(this.#joinedAs, joining.groupId, joining.memberId, MAX_GROUPS);
    if (memberId === '' || memberId === joining.memberId) return;
    this.#recorder.notify({ kind: 'disconnection', membership: { ...joining, memberId, state: 'abandoned' } });
  }

  #addError(error: Omit<RecordedError, 'at' | 'broker' | 'count'>): void {
    const { shell, options, activityTracker } = this.#recorder.broker;
    activityTracker.note();
    this.#isUsed = true;
    (this.errors ??= new RecentErrors()).add({ at: shell.unixMs(), broker: options.id, ...error, count: 1 });
  }
}

function newJoinAfter(before: Membership | undefined, at: number): Membership['newJoin'] {
  // The response to a JoinGroup is recorded too.
  if (before?.memberId === '') return before.newJoin;
  return { at, replaces: before?.state === 'evicted' || before?.state === 'joining' ? before.memberId : null };
}

function isGood({ errorCode = ErrorCode.NONE }: Outcome): boolean {
  return errorCode === ErrorCode.NONE;
}

function addName(names: Set<string>, name: string | undefined): void {
  if (name !== undefined && names.size < MAX_NAMES && !names.has(name)) names.add(truncateString(name));
}
