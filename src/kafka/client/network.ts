/**
 * Reaches a cluster's brokers over the network. Each in-flight request has its own connection, so requests for
 * different partitions do not wait for one another.
 */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../base/errors/errors.ts';
import { apiVersions, metadata } from '../protocol/schemas/cluster.ts';
import { consumerGroupDescribe } from '../protocol/schemas/groups.ts';
import { alterShareGroupOffsets } from '../protocol/schemas/share-records.ts';
import { streamsGroupDescribe } from '../protocol/schemas/streams-groups.ts';
import { authenticate, type Credentials } from './authentication.ts';
import { KafkaError, type BrokerAddress, type Transport } from './client.ts';
import { Connection, ConnectionLost, type TlsOptions } from './connection.ts';
import { findUnknown } from './versions.ts';

export interface Security {
  readonly tls: TlsOptions | null;
  readonly credentials: Credentials | null;
}

export interface NetworkOptions extends Security {
  /** The bootstrap servers, as `host:port`. */
  readonly servers: readonly string[];
  /** Aborts all waiting. Brokers get a few seconds to respond to the last requests. */
  readonly signal: AbortSignal;
}

const BETWEEN_ATTEMPTS_MS = 200;
/** How long brokers may take to respond after the abort signal. */
const LAST_RESPONSES_MS = 3_000;
/** The longest time to keep retrying for the same reason. */
const LONGEST_WAIT_MS = 60_000;
/** A retry reason that has not recurred for this long counts as resolved. */
const PASSED_MS = 5_000;
/** Further requests wait, so that a topic with many partitions does not need as many connections. */
const MAX_EXCHANGES = 64;
const OLDEST_VERSION = 0;
const BROKERS_VERSION = 1;

export class Network implements Transport {
  /** Whether the brokers have the consumer protocol (KIP-848). Known after `check`. */
  knowsConsumerGroups = false;
  knowsShareGroups = false;
  knowsStreamsGroups = false;
  readonly #options: NetworkOptions;
  readonly #addresses = new Map<number, string>();
  readonly #idle = new Map<string, Connection[]>();
  readonly #waits = new Map<string, { readonly beganMs: number; lastMs: number }>();
  readonly #ended = new AbortController();
  /** The server that responded to the last request that any broker could handle. */
  #preferred: string | null = null;
  /** Why the last request got no response. */
  #problem = '';
  #exchanges = 0;
  readonly #queue: (() => void)[] = [];

  constructor(options: NetworkOptions) {
    this.#options = options;
    setMaxListeners(0, this.#ended.signal);
    const endSoon = (): void => {
      setTimeout(() => this.#ended.abort(), LAST_RESPONSES_MS).unref();
    };
    options.signal.addEventListener('abort', endSoon, { once: true });
  }

  get isClosed(): boolean {
    return this.#ended.signal.aborted;
  }

  /** Rejects with what prevents the use of the cluster, and does not try again. */
  async check(): Promise<void> {
    const connection = await this.#openAny();
    try {
      const known = await checkVersions(connection);
      this.knowsConsumerGroups = known.includes(consumerGroupDescribe.key);
      this.knowsShareGroups = known.includes(alterShareGroupOffsets.key);
      this.knowsStreamsGroups = known.includes(streamsGroupDescribe.key);
      const { brokers } = await connection.ask(metadata, { topics: [] }, BROKERS_VERSION).catch((error: unknown) => {
        const isOpen = this.#options.credentials !== null;
        if (!(error instanceof ConnectionLost) || error.failure !== 'closed' || isOpen) throw error;
        throw new KafkaError(
          'SASL_AUTHENTICATION_FAILED',
          `${connection.address} requires a user name and a password.`,
        );
      });
      this.update(brokers);
    } finally {
      connection.close();
    }
    for (const [id, address] of this.#addresses) {
      const named = await this.#open(address).catch((error: unknown) => {
        if (!(error instanceof ConnectionLost)) throw error;
        const advice = 'clients must be able to reach its advertised.listeners';
        throw new ConnectionLost(
          error.failure,
          `broker ${id} of the cluster: ${error.message}; ${advice}`,
          error.cause,
        );
      });
      this.#release(named);
    }
  }

  async exchange(broker: number | null, request: Uint8Array): Promise<Uint8Array> {
    if (this.#exchanges < MAX_EXCHANGES) this.#exchanges += 1;
    else await new Promise<void>((resolve) => this.#queue.push(resolve));
    try {
      return await this.#exchange(broker, request);
    } finally {
      const next = this.#queue.shift();
      if (next === undefined) this.#exchanges -= 1;
      else next();
    }
  }

  async #exchange(broker: number | null, request: Uint8Array): Promise<Uint8Array> {
    const address = (broker === null ? this.#preferred : this.#addresses.get(broker)) ?? null;
    let connection: Connection | undefined;
    try {
      const idle = this.#idle.get(address ?? '')?.pop();
      idle?.setIdle(false);
      connection = idle ?? (address === null ? await this.#openAny() : await this.#open(address));
      const response = await connection.exchange(request);
      this.#release(connection);
      return response;
    } catch (error) {
      connection?.close();
      if (broker === null) this.#preferred = null;
      this.#problem = messageOf(error);
      throw error;
    }
  }

  update(brokers: readonly BrokerAddress[]): void {
    for (const { nodeId, host, port } of brokers) {
      if (host !== '') this.#addresses.set(nodeId, `${host.includes(':') ? `[${host}]` : host}:${port}`);
    }
  }

  async pause(reason: string): Promise<void> {
    const nowMs = performance.now();
    const known = this.#waits.get(reason);
    const wait = known !== undefined && nowMs - known.lastMs < PASSED_MS ? known : { beganMs: nowMs, lastMs: nowMs };
    wait.lastMs = nowMs;
    this.#waits.set(reason, wait);
    if (nowMs - wait.beganMs > LONGEST_WAIT_MS) {
      const problem = this.#problem === '' ? '' : ` (${this.#problem})`;
      throw new KafkaError('REQUEST_TIMED_OUT', `Timed out after ${LONGEST_WAIT_MS} ms: ${reason}${problem}.`);
    }
    await sleep(BETWEEN_ATTEMPTS_MS, undefined, { signal: this.#options.signal });
  }

  /** Also ends the requests in progress. */
  close(): void {
    this.#ended.abort();
    this.#idle.clear();
  }

  #release(connection: Connection): void {
    connection.setIdle(true);
    const others = this.#idle.get(connection.address);
    if (others === undefined) this.#idle.set(connection.address, [connection]);
    else others.push(connection);
  }

  /** Tries the given servers in their order, and then those that the cluster named. */
  async #openAny(): Promise<Connection> {
    let first: unknown;
    for (const address of new Set([...this.#options.servers, ...this.#addresses.values()])) {
      try {
        const connection = await this.#open(address);
        this.#preferred = address;
        return connection;
      } catch (error) {
        first ??= error;
      }
    }
    throw first;
  }

  async #open(address: string): Promise<Connection> {
    const { tls, credentials } = this.#options;
    if (this.isClosed) throw new ConnectionLost('closed', `the connection to ${address} was closed`);
    const connection = await Connection.open(address, { tls, signal: this.#ended.signal });
    try {
      if (credentials !== null) await authenticate(connection, credentials);
      return connection;
    } catch (error) {
      connection.close();
      throw error;
    }
  }
}

/** Brokers respond to ApiVersions even before authentication. Returns the keys of their APIs. */
async function checkVersions(connection: Connection): Promise<number[]> {
  const { apiKeys } = await connection.ask(apiVersions, {}, OLDEST_VERSION);
  const unknown = findUnknown(apiKeys);
  if (unknown !== null) throw new ConnectionLost('outdated', `${connection.address} does not support ${unknown}`);
  return apiKeys.map(({ apiKey }) => apiKey);
}
