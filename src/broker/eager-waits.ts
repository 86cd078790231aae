/**
 * How long a fetch waits for messages, and a member for its next heartbeat. An eager broker shortens both where a
 * client would wait in vain. It follows the connections only if it is eager.
 */
import type { Request, RequestHeader } from '../kafka/protocol/frames.js';
import { leaveGroup } from '../kafka/protocol/schemas/groups.js';
import { fetch } from '../kafka/protocol/schemas/records.js';
import { shareFetch } from '../kafka/protocol/schemas/share-records.js';
import type { ViewImage } from '../metadata/watching/view-image.js';
import type { Deadlines } from './deadlines.js';
import { groupSetting, isGroupSettingGiven } from './settings/group-settings.js';
import type { SettingsInForce } from './settings/in-force.js';
import type { BrokerOptions, BrokerShell } from './shell.js';

const SHORTEST_MS = 10;
/** Idle consumers ask at this interval, which decides what they cost. */
const LONGEST_MS = 500;
const FETCH_KEYS: readonly number[] = [fetch.key, shareFetch.key];

interface Broker {
  readonly options: BrokerOptions;
  readonly shell: BrokerShell;
  readonly deadlines: Deadlines;
  readonly image: ViewImage;
  readonly settings: SettingsInForce;
  readonly runningIds: ReadonlySet<number>;
}

interface Connection {
  readonly isClosed: boolean;
  readonly queuedApiKey?: number | null | undefined;
}

interface Asked<Fields> {
  readonly header: RequestHeader;
  readonly request: Fields;
  readonly connection?: Connection | undefined;
}

interface Pace {
  /** When the connection last got messages or an assignment. */
  newsAt: number;
  /** The fetch before this one made way for a fetch. Two that took turns would never rest. */
  holdsOut: boolean;
}

export class EagerWaits {
  readonly #broker: Broker;
  readonly #paces = new WeakMap<Connection, Pace>();
  /** A connection has at most one fetch that waits. */
  readonly #waiting = new Map<Connection, { readonly clientId: string | null; readonly end: () => void }>();

  constructor(broker: Broker) {
    this.#broker = broker;
  }

  /** Calls `end` at the deadline at the latest, but not during this call. Returns a function that cancels that. */
  endFetchBy(
    { connection, header, request }: Asked<{ readonly minBytes: number }>,
    deadline: number,
    end: () => void,
  ): () => void {
    const { deadlines, options, shell } = this.#broker;
    if (options.eager !== true || connection === undefined || request.minBytes > 1) return deadlines.add(deadline, end);
    const waitMs = this.#makesWay(connection) ? 0 : this.#patienceMs(connection);
    const cancel = (): void => {
      stopClock();
      this.#waiting.delete(connection);
    };
    const finish = deadlines.guard(() => {
      cancel();
      end();
    });
    const stopClock = deadlines.add(Math.min(deadline, shell.now() + waitMs), () => {
      if (waitMs > 0) this.#paceOf(connection).holdsOut = false;
      finish();
    });
    if (waitMs > 0) this.#waiting.set(connection, { clientId: header.clientId, end: finish });
    return cancel;
  }

  /** `hasNews`: the response has an assignment, so that more changes may follow. */
  heartbeatMs(
    { connection, request }: Asked<{ readonly groupId: string }>,
    type: 'consumer' | 'share' | 'streams',
    hasNews: boolean,
  ): number {
    const name = `${type}.heartbeat.interval.ms` as const;
    const broker = this.#broker;
    if (broker.options.eager !== true || connection === undefined || isGroupSettingGiven(broker, request.groupId, name))
      return groupSetting(broker, request.groupId, name);
    if (hasNews) this.#noteNews(connection);
    return this.#patienceMs(connection);
  }

  queued(connection: Connection): void {
    const waiting = this.#waiting.get(connection);
    if (waiting !== undefined && this.#makesWay(connection)) waiting.end();
  }

  responded({ api, header }: Request, response: object, connection: Connection): void {
    const { errorCode = 0, memberEpoch = 0 } = response as { errorCode?: number; memberEpoch?: number };
    if (FETCH_KEYS.includes(api.key) && hasMessages(response)) this.#noteNews(connection);
    else if (errorCode === 0 && (api.key === leaveGroup.key || memberEpoch < 0)) {
      const { options, runningIds, shell } = this.#broker;
      this.endFetchesOf(header.clientId);
      for (const id of runningIds)
        if (id !== options.id) shell.sendToBroker(id, { kind: 'left', clientId: header.clientId });
    }
  }

  /** A client with this id has left its group. It may fetch once more before it closes. */
  endFetchesOf(clientId: string | null): void {
    for (const [connection, waiting] of [...this.#waiting]) {
      if (waiting.clientId !== clientId) continue;
      this.#noteNews(connection);
      waiting.end();
    }
  }

  /** Decides whether the connection's fetch ends for the request behind it. */
  #makesWay(connection: Connection): boolean {
    const { queuedApiKey } = connection;
    if (queuedApiKey === undefined) return false;
    const pace = this.#paceOf(connection);
    const isFetch = queuedApiKey === null || FETCH_KEYS.includes(queuedApiKey);
    if (isFetch && pace.holdsOut) return false;
    pace.holdsOut = isFetch;
    return true;
  }

  /** A test goes on soon after its last message, so the wait grows with the time since then. */
  #patienceMs(connection: Connection): number {
    const quietMs = this.#broker.shell.now() - this.#paceOf(connection).newsAt;
    return Math.round(Math.min(Math.max(SHORTEST_MS, quietMs / 2), LONGEST_MS));
  }

  #noteNews(connection: Connection): void {
    this.#paces.set(connection, { newsAt: this.#broker.shell.now(), holdsOut: false });
  }

  #paceOf(connection: Connection): Pace {
    if (!this.#paces.has(connection)) this.#noteNews(connection);
    return this.#paces.get(connection) as Pace;
  }
}

function hasMessages(response: object): boolean {
  const { responses = [] } = response as { responses?: { partitions: { records?: Uint8Array | null }[] }[] };
  return responses.some(({ partitions }) => partitions.some(({ records }) => (records?.length ?? 0) > 0));
}
