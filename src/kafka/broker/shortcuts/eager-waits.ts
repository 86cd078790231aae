/**
 * How long a fetch waits for messages, and a member for its next heartbeat. An eager broker shortens both where that
 * changes no result: a client that fetches only once takes an empty response for a timeout, and some derive deadlines
 * from the heartbeat interval. It follows the connections only if it is eager.
 */
import type { RequestOf } from '../../protocol/api.ts';
import type { Request, RequestHeader } from '../../protocol/frames.ts';
import { apiVersions } from '../../protocol/schemas/cluster.ts';
import { leaveGroup } from '../../protocol/schemas/groups.ts';
import { fetch } from '../../protocol/schemas/records.ts';
import { shareFetch } from '../../protocol/schemas/share-records.ts';
import type { Deadlines } from '../deadlines.ts';
import { isIncremental } from '../fetch-sessions.ts';
import { nameClient, type Findings } from '../findings/findings.ts';
import { MemberConnections, type MemberConnection, type MembersBroker } from './member-connections.ts';
import { groupSetting, isGroupSettingGiven } from '../settings/group-settings.ts';

const SHORTEST_MS = 10;
/** The longest shortened wait. Idle consumers poll at this interval, which determines their cost. */
const LONGEST_MS = 500;
/** A request that is queued behind a fetch for at most this long stays within the usual timeouts. */
const HARMLESS_MS = 1_000;
/**
 * The Java client and franz-go merely sleep for the heartbeat interval. librdkafka uses it as the timeout of its next
 * heartbeat.
 */
const PATIENT_SOFTWARE: readonly string[] = ['apache-kafka-java', 'kgo'];
const FETCH_KEYS: readonly number[] = [fetch.key, shareFetch.key];

interface Broker extends MembersBroker {
  readonly deadlines: Deadlines;
  readonly findings: Findings;
}

interface Connection {
  readonly isClosed: boolean;
  readonly queuedApiKey?: number | null | undefined;
}

interface Fetch {
  readonly minBytes: number;
  readonly maxWaitMs: number;
  readonly sessionEpoch?: number;
}

interface Asked<Fields> {
  readonly header: RequestHeader;
  readonly request: Fields;
  readonly connection?: Connection | undefined;
}

interface Backoff {
  /** When the connection last got messages or an assignment. */
  changedAt: number;
  /**
   * The previous fetch already ended early for another fetch. Two fetches that kept yielding to each other would spin.
   */
  holdsOut: boolean;
}

export class EagerWaits {
  readonly members: MemberConnections;
  readonly #broker: Broker;
  readonly #paces = new WeakMap<Connection, Backoff>();
  readonly #patient = new WeakSet<Connection>();
  /** The delayed fetches, by connection. Each has at most one. */
  readonly #waiting = new Map<Connection, { readonly clientId: string | null; readonly end: () => void }>();

  constructor(broker: Broker) {
    this.#broker = broker;
    this.members = new MemberConnections(broker);
  }

  /** Calls `end` at the deadline at the latest, but not during this call. Returns a function that cancels that. */
  endFetchBy({ connection, header, request }: Asked<Fetch>, deadline: number, end: () => void): () => void {
    const { deadlines, options, shell } = this.#broker;
    if (options.eager !== true || connection === undefined || !this.#mayEndEarly(connection, header, request))
      return deadlines.add(deadline, end);
    const waitMs = this.#makesWay(connection) ? 0 : this.#patienceMs(connection);
    const cancel = (): void => {
      stopClock();
      this.#waiting.delete(connection);
    };
    const finish = deadlines.guard(() => {
      cancel();
      this.#noteOvertaking(connection, header, deadline);
      end();
    });
    const stopClock = deadlines.add(Math.min(deadline, shell.now() + waitMs), () => {
      if (waitMs > 0) this.#backoffOf(connection).holdsOut = false;
      finish();
    });
    if (waitMs > 0) this.#waiting.set(connection, { clientId: header.clientId, end: finish });
    return cancel;
  }

  /** `hasChanges`: the response has an assignment, so that more changes may follow. */
  heartbeatMs(
    { connection, request }: Asked<{ readonly groupId: string }>,
    type: 'consumer' | 'share' | 'streams',
    hasChanges: boolean,
  ): number {
    const name = `${type}.heartbeat.interval.ms` as const;
    const broker = this.#broker;
    if (
      connection === undefined ||
      !this.#patient.has(connection) ||
      isGroupSettingGiven(broker, request.groupId, name)
    )
      return groupSetting(broker, request.groupId, name);
    if (hasChanges) this.#recordChange(connection);
    return this.#patienceMs(connection);
  }

  #mayEndEarly(connection: Connection, { apiKey }: RequestHeader, request: Fetch): boolean {
    const { minBytes, maxWaitMs, sessionEpoch = 0 } = request;
    if (minBytes > 1) return false;
    if (apiKey === shareFetch.key) return true;
    const timeoutMs = this.members.timeoutOf(connection);
    if (timeoutMs === undefined) return isIncremental({ sessionEpoch }) && maxWaitMs <= LONGEST_MS;
    // kafkajs sends heartbeats only between fetches, so a longer wait can get it removed from its group.
    return maxWaitMs <= timeoutMs / 2;
  }

  received({ api, header, message }: Request, connection: Connection): void {
    if (api.key === fetch.key) this.members.fetched(connection, header.clientId, message as RequestOf<typeof fetch>);
    if (api.key !== apiVersions.key || message === null) return;
    const { clientSoftwareName } = message as RequestOf<typeof apiVersions>;
    if (PATIENT_SOFTWARE.includes(clientSoftwareName)) this.#patient.add(connection);
  }

  closed(connection: MemberConnection): void {
    this.members.closed(connection);
  }

  queued(connection: Connection): void {
    const waiting = this.#waiting.get(connection);
    if (waiting !== undefined && this.#makesWay(connection)) waiting.end();
  }

  responded(request: Request, response: object, connection: MemberConnection): void {
    const { api, header, message } = request;
    const { errorCode = 0, memberEpoch = 0 } = response as { errorCode?: number; memberEpoch?: number };
    if (FETCH_KEYS.includes(api.key) && hasMessages(response)) this.#recordChange(connection);
    else if (errorCode === 0 && (api.key === leaveGroup.key || memberEpoch < 0)) {
      const { options, runningIds, shell } = this.#broker;
      this.members.left(connection, (message as RequestOf<typeof leaveGroup>).groupId);
      this.endFetchesOf(header.clientId);
      for (const id of runningIds)
        if (id !== options.id) shell.sendToBroker(id, { kind: 'left', clientId: header.clientId });
    } else if (errorCode === 0) this.members.accepted(request, response, connection);
  }

  /** A client with this id has left its group. It may fetch once more before it closes. */
  endFetchesOf(clientId: string | null): void {
    for (const [connection, waiting] of [...this.#waiting]) {
      if (waiting.clientId !== clientId) continue;
      this.#recordChange(connection);
      waiting.end();
    }
  }

  /**
   * Notes that a queued request has ended a fetch early. In Kafka, it would wait until the fetch's deadline, and might
   * time out.
   */
  #noteOvertaking({ queuedApiKey }: Connection, { clientId }: RequestHeader, deadline: number): void {
    const { findings, options, shell } = this.#broker;
    const savedMs = Math.round(deadline - shell.now());
    const isOther = typeof queuedApiKey === 'number' && !FETCH_KEYS.includes(queuedApiKey);
    if (!options.advice || !isOther || savedMs <= HARMLESS_MS) return;
    const describe = (): string =>
      `${nameClient(clientId)} sent a request behind a fetch that an eager broker ended early; ` +
      `in Apache Kafka it waits up to ${savedMs} ms, and may time out; lower the client's fetch.max.wait.ms`;
    findings.add('request-behind-fetch', clientId, describe);
  }

  /** Decides whether the connection's fetch ends for the request behind it. */
  #makesWay(connection: Connection): boolean {
    const { queuedApiKey } = connection;
    if (queuedApiKey === undefined) return false;
    const backoff = this.#backoffOf(connection);
    const isFetch = queuedApiKey === null || FETCH_KEYS.includes(queuedApiKey);
    if (isFetch && backoff.holdsOut) return false;
    backoff.holdsOut = isFetch;
    return true;
  }

  /**
   * How long a fetch may wait. A test continues soon after its last message, so the wait grows with the time since
   * then.
   */
  #patienceMs(connection: Connection): number {
    const quietMs = this.#broker.shell.now() - this.#backoffOf(connection).changedAt;
    return Math.round(Math.min(Math.max(SHORTEST_MS, quietMs / 2), LONGEST_MS));
  }

  #recordChange(connection: Connection): void {
    this.#paces.set(connection, { changedAt: this.#broker.shell.now(), holdsOut: false });
  }

  #backoffOf(connection: Connection): Backoff {
    if (!this.#paces.has(connection)) this.#recordChange(connection);
    return this.#paces.get(connection) as Backoff;
  }
}

function hasMessages(response: object): boolean {
  const { responses = [] } = response as { responses?: { partitions: { records?: Uint8Array | null }[] }[] };
  return responses.some(({ partitions }) => partitions.some(({ records }) => (records?.length ?? 0) > 0));
}
