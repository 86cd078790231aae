/** The connections of one run to one cluster. Operations send all their requests through it. */
import { must } from '../../src/base/errors/assert.ts';
import { authenticate } from '../../src/kafka/client/authentication.ts';
import { Connection, ConnectionLost } from '../../src/kafka/client/connection.ts';
import type { Api, RequestOf } from '../../src/kafka/protocol/api.ts';
import { NO_UUID, type Draft, type Fields, type Message } from '../../src/kafka/protocol/fields.ts';
import { readResponse, writeRequest } from '../../src/kafka/protocol/frames.ts';
import { releaseOf } from '../../src/kafka/protocol/releases.ts';
import type { createTopics } from '../../src/kafka/protocol/schemas/administration.ts';
import { apiVersions, metadata } from '../../src/kafka/protocol/schemas/cluster.ts';
import { findCoordinator } from '../../src/kafka/protocol/schemas/groups.ts';
import { alterClientQuotas, describeClientQuotas } from '../../src/kafka/protocol/schemas/quotas.ts';
import { pause, within } from '../support/runtime/pause.ts';
import { Names, PASSWORD } from './names.ts';
import { messagesIn, Normaliser } from './normaliser.ts';
import { STOPPED_ID, type Outages, type Participant } from './outages.ts';
import { Transcript } from './transcript.ts';

export const BROKER_IDS = [1, 2, 3] as const;

/** Only catches a hang. */
const RESPONSE_TIMEOUT_MS = 30_000;
const IDLE_TIMEOUT_MS = 600_000;
const MAX_POLL_MS = 50;
/** After these, the next request waits until every broker knows the change. */
const CHANGES_METADATA = /^(Create|Alter|IncrementalAlter|Elect|DeleteTopics|DeleteAcls)/;

export interface Route<Response = never> {
  /** Default: 1. */
  readonly broker?: number;
  /**
   * `admin`, who may do everything, `%alice` or `%bob`. Null: the connection does not authenticate. Default: `admin`.
   */
  readonly user?: string | null;
  /** The client id. Each has connections of its own. Default: `client`. */
  readonly client?: string;
  /** Removes more of what Kafka does not repeat, such as the broker that it has chosen as a coordinator. */
  readonly normalise?: (response: Response) => unknown;
}

/** A request to which the broker may respond only after later steps. */
export interface Pending<Response> {
  /**
   * Records whether the broker has responded by now. Null: it has closed the connection.
   * `mayWait` tells a request that waits from one that a slow Kafka has yet to respond to.
   */
  poll(mayWait?: () => Promise<boolean>): Promise<Response | 'waiting' | null>;
  /** Waits for the response, and records it. */
  finish(): Promise<Response | null>;
  close(): void;
}

export interface ClientsTerms {
  readonly addresses: readonly string[];
  readonly outages?: Outages | undefined;
  readonly lane: number;
  readonly transcript?: Transcript;
  /** How long Kafka may take before a request counts as waiting. */
  readonly patienceMs?: number;
  /** The release of both clusters. A request in a version that it does not have is sent in its newest one. */
  readonly kafkaVersion?: string | undefined;
}

type Outcome<Response> = Response | 'closed' | 'waiting';

export class Clients {
  readonly names: Names;
  /** The names in this run's CreateTopics requests. Listing all topics is slow while many runs share the cluster. */
  readonly createdTopics = new Set<string>();
  readonly #terms: Required<ClientsTerms>;
  readonly #normaliser: Normaliser;
  /** The connections that carry no request now. */
  readonly #idle = new Map<string, Connection>();
  readonly #all = new Set<Connection>();
  /** Coordinators move only when a broker stops or starts. */
  readonly #coordinators = new Map<string, number>();
  #marks = 0;
  #participant: Participant | null = null;
  #isDegraded = false;

  constructor(terms: ClientsTerms) {
    this.#terms = {
      transcript: new Transcript(),
      patienceMs: 0,
      kafkaVersion: undefined,
      outages: undefined,
      ...terms,
    };
    this.names = new Names(terms.lane);
    this.#normaliser = new Normaliser(this.names);
  }

  get runningIds(): readonly number[] {
    return BROKER_IDS.filter((id) => !this.#isDegraded || id !== STOPPED_ID);
  }

  /** Waits until all brokers run. They keep running until this run calls `setDegraded` or `leaveOutage`. */
  async joinOutage(): Promise<void> {
    this.#participant = await must(this.#terms.outages, 'a cluster whose broker can be stopped').join();
  }

  /** Stops or restarts the broker, together with the other runs. While it is down, broker 1 gets its requests. */
  async setDegraded(isDegraded: boolean): Promise<void> {
    if (isDegraded === this.#isDegraded) return;
    await must(this.#participant, 'a scenario with stopsBroker').switchBroker();
    this.#isDegraded = isDegraded;
    this.#coordinators.clear();
    for (const key of this.#idle.keys()) if (key.startsWith(`${STOPPED_ID} `)) this.#idle.delete(key);
    await this.settle();
  }

  /** `cleanUp` runs while no broker stops or starts. */
  async leaveOutage(cleanUp: () => Promise<void>): Promise<void> {
    await cleanUp().finally(() => this.#participant?.leave());
  }

  /** Sends a request, and records the response. Null: the broker has closed the connection, or is silent. */
  async ask<Request extends Fields, Response extends Fields>(
    api: Api<Request, Response>,
    version: number,
    request: Draft<Request>,
    route: Route<Message<Response>> = {},
  ): Promise<Message<Response> | null> {
    if (!this.offers(api)) return null;
    const { outcome } = await this.#send(api, version, request, route);
    const response = this.#record(
      `${api.name} ${this.#versionOf(api, version)}`,
      request,
      route,
      await within(outcome, RESPONSE_TIMEOUT_MS, 'waiting'),
    );
    if (api.name === 'CreateTopics') {
      for (const { name } of (request as unknown as RequestOf<typeof createTopics>).topics)
        this.createdTopics.add(name);
    }
    const isTrial = (request as { readonly validateOnly?: boolean }).validateOnly === true;
    if (CHANGES_METADATA.test(api.name) && !isTrial) await this.settle();
    return response === 'waiting' ? null : response;
  }

  /** Sends a request that may wait, such as JoinGroup. Poll it before a step that must come after it. */
  async begin<Request extends Fields, Response extends Fields>(
    api: Api<Request, Response>,
    version: number,
    request: Draft<Request>,
    route: Route<Message<Response>> = {},
  ): Promise<Pending<Message<Response>>> {
    const { outcome, connection } = await this.#send(api, version, request, route);
    const { transcript, patienceMs } = this.#terms;
    const take = async (timeoutMs: number): Promise<Message<Response> | 'waiting' | null> =>
      this.#record(
        `${api.name} ${this.#versionOf(api, version)}`,
        request,
        route,
        await within(outcome, timeoutMs, 'waiting'),
      );
    // The broker has taken the request once it has responded to a later one.
    const passBy = (): Promise<unknown> => this.look(apiVersions, 0, {}, { broker: route.broker ?? 1 });
    return {
      poll: async (mayWait = () => passBy().then(() => true)) => {
        if (transcript.next !== undefined && transcript.next !== 'waiting') return take(RESPONSE_TIMEOUT_MS);
        await Promise.race([outcome, passBy()]);
        if (transcript.next === 'waiting') await this.settle(route.broker);
        else if ((await within(outcome, patienceMs, 'waiting')) === 'waiting' && !(await mayWait()))
          return take(RESPONSE_TIMEOUT_MS);
        return take(0);
      },
      finish: async () => {
        const response = await take(RESPONSE_TIMEOUT_MS);
        return response === 'waiting' ? null : response;
      },
      close: () => {
        for (const [key, idle] of this.#idle) if (idle === connection) this.#idle.delete(key);
        connection.close();
      },
    };
  }

  /** Sends a request without recording it. Rejects if there is no response. */
  async look<Request extends Fields, Response extends Fields>(
    api: Api<Request, Response>,
    version: number,
    request: Draft<Request>,
    route: Route = {},
  ): Promise<Message<Response>> {
    const { outcome } = await this.#send(api, version, request, route);
    const response = await within(outcome, RESPONSE_TIMEOUT_MS, 'waiting');
    if (typeof response === 'string') throw new Error(`${api.name} ${version} has no response: ${response}`);
    return response;
  }

  /** Whether the release has the API. `ask` leaves out a request of one that it lacks. */
  offers(api: Pick<Api, 'name' | 'newest'>): boolean {
    return this.#versionOf(api, 0) >= 0;
  }

  /** Records something that an operation has worked out itself. */
  observe(label: string, value: unknown): void {
    this.#record(label, null, {}, value);
  }

  /** Waits for the condition. If it never holds, the run goes on, and a later response shows the difference. */
  async until(isSo: () => Promise<boolean>, timeoutMs = RESPONSE_TIMEOUT_MS): Promise<boolean> {
    const deadline = performance.now() + timeoutMs;
    for (let pauseMs = 1; !(await isSo()); pauseMs = Math.min(2 * pauseMs, MAX_POLL_MS)) {
      if (performance.now() > deadline) return false;
      await pause(pauseMs);
    }
    return true;
  }

  /**
   * Waits until every broker has applied all earlier changes of the metadata: it writes a mark after them, and looks
   * for it. Kafka shows a change before it has acted on it, so a second mark follows, which removes the first.
   */
  async settle(through = 1): Promise<void> {
    this.#marks += 1;
    const entityType = 'client-id';
    const entityName = `${this.names.hidden}${this.#marks}`;
    const filter = { components: [{ entityType, matchType: 0, match: entityName }], strict: true };
    for (const remove of [false, true]) {
      const entries = [
        { entity: [{ entityType, entityName }], ops: [{ key: 'producer_byte_rate', value: 1e9, remove }] },
      ];
      await this.look(alterClientQuotas, 1, { entries, validateOnly: false }, { broker: through });
      const knows = async (broker: number): Promise<boolean> =>
        (await this.look(describeClientQuotas, 1, filter, { broker })).entries?.length === (remove ? 0 : 1);
      await Promise.all(this.runningIds.map((broker) => this.until(() => knows(broker))));
    }
  }

  /** Broker 1 if the partition has no leader. */
  async leaderOf(name: string, partition: number): Promise<number> {
    const { topics } = await this.look(metadata, 12, {
      topics: [{ name, topicId: NO_UUID }],
      allowAutoTopicCreation: false,
    });
    return Math.max(1, topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId ?? 1);
  }

  async coordinatorOf(kind: 'group' | 'transaction', key: string): Promise<number> {
    const request = { key, keyType: kind === 'group' ? 0 : 1, coordinatorKeys: [] };
    const id = this.#coordinators.get(`${kind} ${key}`) ?? (await this.look(findCoordinator, 3, request)).nodeId;
    if (id > 0) this.#coordinators.set(`${kind} ${key}`, id);
    return Math.max(1, id);
  }

  close(): void {
    for (const connection of this.#all) connection.close();
  }

  /** -1: the release does not have the API. A version that Conclave does not have either is meant, and stays. */
  #versionOf(api: Pick<Api, 'name' | 'newest'>, wanted: number): number {
    const { kafkaVersion } = this.#terms;
    if (kafkaVersion === undefined || wanted > api.newest) return wanted;
    return Math.min(wanted, releaseOf({ kafkaVersion }).newestOf(api));
  }

  async #send<Request extends Fields, Response extends Fields>(
    api: Api<Request, Response>,
    wanted: number,
    request: Draft<Request>,
    { broker: addressed = 1, user = 'admin', client = 'client' }: Omit<Route, 'normalise'>,
  ): Promise<{ readonly connection: Connection; readonly outcome: Promise<Outcome<Message<Response>>> }> {
    const broker = this.#isDegraded && addressed === STOPPED_ID ? 1 : addressed;
    const version = this.#versionOf(api, wanted);
    const frame = withClientId(
      writeRequest(api as unknown as Api<Request>, version, this.names.forCluster(request)),
      this.names.forCluster(client),
    );
    const key = `${broker} ${user ?? ''} ${client}`;
    const idle = this.#idle.get(key);
    this.#idle.delete(key);
    const connection = idle ?? (await this.#connect(broker, user));
    const outcome = connection.exchange(frame).then(
      (bytes) => {
        this.#idle.set(key, connection);
        return this.names.localised(readResponse(api as unknown as Api<Fields, Response>, version, bytes));
      },
      (error: unknown) => {
        if (error instanceof ConnectionLost) return 'closed' as const;
        throw error;
      },
    );
    return { connection, outcome };
  }

  async #connect(broker: number, user: string | null): Promise<Connection> {
    const address = must(this.#terms.addresses[broker - 1], `broker ${broker}`);
    const connection = await Connection.open(address, { limitMs: IDLE_TIMEOUT_MS });
    this.#all.add(connection);
    if (user === null) return connection;
    await authenticate(connection, { mechanism: 'PLAIN', username: this.names.forCluster(user), password: PASSWORD });
    return connection;
  }

  #record<Response>(
    label: string,
    request: unknown,
    route: Route<Response>,
    outcome: Outcome<Response>,
  ): Response | 'waiting' | null {
    const { broker = 1, user = 'admin', client = 'client', normalise = (response: unknown) => response } = route;
    const isResponse = outcome !== 'closed' && outcome !== 'waiting';
    this.#terms.transcript.add({
      label,
      sender: `${client}${user === 'admin' ? '' : ` as ${user ?? 'nobody'}`} to broker ${broker}`,
      request: this.#normaliser.request(request),
      response: this.#normaliser.response(isResponse ? normalise(outcome) : outcome),
      messages: messagesIn(outcome),
    });
    return outcome === 'closed' ? null : outcome;
  }
}

const CLIENT_ID_AT = 12;

/** Returns the frame without its length. */
function withClientId(chunks: readonly Uint8Array[], clientId: string): Uint8Array {
  const frame = Buffer.concat(chunks);
  const id = Buffer.from(clientId);
  frame.writeInt16BE(id.length, CLIENT_ID_AT);
  return Buffer.concat([frame.subarray(4, CLIENT_ID_AT + 2), id, frame.subarray(CLIENT_ID_AT + 2)]);
}
