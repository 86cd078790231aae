/**
 * A broker's fetch sessions (KIP-227). In a session, a consumer sends only the partitions whose position has changed,
 * and receives only those with new data. An unchanged partition is parked until its log changes, so the cost of a fetch
 * is proportional to the changes.
 */
import { crc32 } from 'node:zlib';
import type { RequestOf } from '../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../protocol/error-codes.ts';
import { NO_UUID } from '../protocol/fields.ts';
import type { fetch } from '../protocol/schemas/records.ts';
import type { PartitionKey } from './log/partition-state.ts';

type Request = RequestOf<typeof fetch>;

/** Kafka's `max.incremental.fetch.session.cache.slots`, and how long a session is safe from eviction there. */
const MAX_SESSIONS = 1_000;
const EVICTION_MS = 120_000;
/** The partitions of all sessions together. */
const MAX_PARTITIONS = 100_000;
/** No topic has a longer name, so a session need not keep one. */
const MAX_NAME_LENGTH = 249;
const MAX_INT32 = 0x7fff_ffff;
export const NO_SESSION = 0;
export const OPENING_EPOCH = 0;
export const CLOSING_EPOCH = -1;

export interface WantedPartition {
  readonly topic: { readonly name: string; readonly topicId: string };
  request: Request['topics'][number]['partitions'][number];
  /** The name that the topic's id had when it was first read. */
  knownName?: string | undefined;
}

export interface SessionPartition extends WantedPartition {
  readonly session: FetchSession;
  /** The partition's position in the read order. */
  turn: number;
  /** The value last sent to the consumer. */
  highWatermark: number;
  logStartOffset: number;
  /** The log on which the partition is parked. Null if it is in `awake`. */
  isIdleOn: PartitionKey | null;
}

export class FetchSession {
  readonly id: number;
  readonly usesIds: boolean;
  readonly partitions = new Map<string, SessionPartition>();
  /** The partitions that may have changed since the last response. */
  readonly awake = new Set<SessionPartition>();
  /** The epoch of the next request. */
  epoch = 1;
  usedAt = 0;
  turns = 0;
  /** Set by a request that waits. */
  onWake: ((key: PartitionKey) => void) | null = null;

  constructor(id: number, usesIds: boolean) {
    this.id = id;
    this.usesIds = usesIds;
  }
}

export class FetchSessions {
  readonly #seed: string;
  /** The sessions by id, least recently used first. */
  readonly #sessions = new Map<number, FetchSession>();
  readonly #idle = new Map<PartitionKey, Set<SessionPartition>>();
  #partitionCount = 0;
  #opened = 0;

  /** `seed`: differs between the runs of a broker, so that a consumer does not get into the session of another. */
  constructor(seed: string) {
    this.#seed = seed;
  }

  find(id: number): FetchSession | undefined {
    return this.#sessions.get(id);
  }

  /** Null: there is no room, so the consumer must go on with full requests. */
  open(wanted: readonly WantedPartition[], usesIds: boolean, now: number): FetchSession | null {
    const hasRoom = (): boolean => this.#sessions.size < MAX_SESSIONS && this.#hasRoomFor(wanted);
    for (const { id, usedAt } of this.#sessions.values()) {
      if (hasRoom() || now - usedAt <= EVICTION_MS) break;
      this.close(id);
    }
    if (!hasRoom()) return null;
    let id = NO_SESSION;
    while (id === NO_SESSION || this.#sessions.has(id)) id = crc32(`${this.#seed} ${(this.#opened += 1)}`) & MAX_INT32;
    const session = new FetchSession(id, usesIds);
    this.#add(session, wanted, now);
    return session;
  }

  /** Applies an incremental fetch request. Returns null if no partition remains, which closes the session. */
  resume(request: Request, usesIds: boolean, now: number): FetchSession | ErrorNumber | null {
    const session = this.#sessions.get(request.sessionId);
    if (session === undefined) return ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
    if (session.epoch !== request.sessionEpoch) return ErrorCode.INVALID_FETCH_SESSION_EPOCH;
    if (session.usesIds !== usesIds) return ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR;
    const wanted = wantedIn(request);
    if (
      !this.#hasRoomFor(
        wanted.filter(({ topic, request }) => !session.partitions.has(nameOf(topic, request.partition))),
      )
    ) {
      this.close(session.id);
      return ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
    }
    this.#add(session, wanted, now);
    for (const { topic: name, topicId, partitions } of request.forgottenTopicsData) {
      for (const partition of partitions) this.#forget(session, nameOf({ name, topicId }, partition));
    }
    session.epoch = (session.epoch % MAX_INT32) + 1;
    if (session.partitions.size > 0) return session;
    this.close(session.id);
    return null;
  }

  close(id: number): void {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    for (const name of session.partitions.keys()) this.#forget(session, name);
    this.#sessions.delete(id);
  }

  /** Parks the partition until its log changes. */
  rest(partition: SessionPartition, key: PartitionKey): void {
    if (!partition.session.awake.delete(partition)) return;
    partition.isIdleOn = key;
    this.#idle.set(key, (this.#idle.get(key) ?? new Set()).add(partition));
  }

  /** Must be called whenever a log's start, end, high watermark or leader changes. */
  moved(key: PartitionKey): void {
    for (const partition of this.#idle.get(key) ?? []) {
      this.wake(partition);
      partition.session.onWake?.(key);
    }
  }

  wake(partition: SessionPartition): void {
    const { isIdleOn, session } = partition;
    session.awake.add(partition);
    if (isIdleOn === null) return;
    partition.isIdleOn = null;
    const others = this.#idle.get(isIdleOn);
    others?.delete(partition);
    if (others?.size === 0) this.#idle.delete(isIdleOn);
  }

  reset(): void {
    for (const id of this.#sessions.keys()) this.close(id);
  }

  #hasRoomFor(added: readonly WantedPartition[]): boolean {
    const fits = this.#partitionCount + added.length <= MAX_PARTITIONS;
    return fits && added.every(({ topic }) => topic.name.length <= MAX_NAME_LENGTH);
  }

  #add(session: FetchSession, wanted: readonly WantedPartition[], now: number): void {
    session.usedAt = now;
    this.#sessions.delete(session.id);
    this.#sessions.set(session.id, session);
    for (const { topic, request, knownName } of wanted) {
      const name = nameOf(topic, request.partition);
      let partition = session.partitions.get(name);
      if (partition === undefined) {
        partition = {
          topic,
          request,
          knownName,
          session,
          turn: (session.turns += 1),
          highWatermark: -1,
          logStartOffset: -1,
          isIdleOn: null,
        };
        session.partitions.set(name, partition);
        this.#partitionCount += 1;
      }
      partition.request = request;
      this.wake(partition);
    }
  }

  #forget(session: FetchSession, name: string): void {
    const partition = session.partitions.get(name);
    if (partition === undefined) return;
    this.wake(partition);
    session.awake.delete(partition);
    session.partitions.delete(name);
    this.#partitionCount -= 1;
  }
}

export function isIncremental({ sessionEpoch }: Pick<Request, 'sessionEpoch'>): boolean {
  return sessionEpoch !== OPENING_EPOCH && sessionEpoch !== CLOSING_EPOCH;
}

/** As in Kafka, a repeated partition has the position of its first entry and the values of its last. */
export function wantedIn({ topics }: Pick<Request, 'topics'>): WantedPartition[] {
  const wanted = new Map<string, WantedPartition>();
  const numbers = new Map<string, number>();
  for (const { topic: name, topicId, partitions } of topics) {
    const topic = { name, topicId };
    // A name may be long, so it is not copied for each partition.
    const number = numbers.getOrInsert(name || topicId, numbers.size);
    for (const request of partitions) wanted.set(`${number} ${request.partition}`, { topic, request });
  }
  return [...wanted.values()];
}

function nameOf({ name, topicId }: WantedPartition['topic'], partition: number): string {
  return `${partition} ${topicId === NO_UUID ? name.slice(0, MAX_NAME_LENGTH + 1) : topicId}`;
}
