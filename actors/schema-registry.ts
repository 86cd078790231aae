/**
 * The thread of the schema registry: its HTTP server, and its ports to the brokers.
 * `src/kafka/registry` contains the logic.
 */
import { setMaxListeners } from 'node:events';
import { createServer, type Server } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import type { MessagePort } from 'node:worker_threads';
import { listen, type Listening } from '../src/base/platform/listen.ts';
import { RegistryError } from '../src/kafka/registry/errors.ts';
import {
  isSelected,
  LOOKUPS,
  takeFault,
  type RegistryCall,
  type RegistryDisturbance,
} from '../src/kafka/registry/faults.ts';
import type { RegistryConfig, RegistryControl, RegistryNotice } from '../src/kafka/registry/host-messages.ts';
import { serveRequest, type HttpOptions } from '../src/kafka/registry/http.ts';
import type { Change, Fields } from '../src/kafka/registry/records.ts';
import { Registry } from '../src/kafka/registry/registry.ts';
import { ExchangePorts } from '../src/kafka/client/exchange-ports.ts';
import { serveActor, type ActorContext } from '../src/runtime/serve.ts';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.ts';
import type { KafkaActors } from '../src/cluster/kafka/hosts/kafka-actors.ts';

/** Longer than clients keep an idle connection, so that none sends a request into one that is closing. */
const KEEP_ALIVE_MS = 600_000;

export default function schemaRegistry(task: ActorTask<KafkaActors['schema-registry']>): Promise<ActorOutcome> {
  return serveActor(task, (context) => new RegistryActor(context));
}

class RegistryActor implements RegistryControl {
  readonly #config: RegistryConfig;
  readonly #brokers = new ExchangePorts();
  readonly #registry: Registry;
  readonly #server: Server;
  readonly #notify: (notice: RegistryNotice) => void;
  #listening: Listening | null = null;
  #faults: readonly RegistryDisturbance[] = [];
  #delays = createDelays();

  constructor(context: ActorContext<KafkaActors['schema-registry']>) {
    const { config, log } = context;
    this.#config = config;
    const findings = context.port('findings');
    this.#notify = (notice) => findings.postMessage(notice);
    this.#registry = new Registry({
      timeoutMs: config.timeoutMs,
      validateNewSchemas: config.validateNewSchemas,
      exchange: (broker, request) => this.#brokers.exchange(broker, request),
      isStrict: config.strict,
      report: (finding) => this.#notify({ kind: 'finding', finding }),
      changed: () => this.#notify({ kind: 'changed' }),
      unixMs: () => Date.now(),
      now: () => performance.now(),
      sleep: (ms) => setTimeout(ms),
    });
    const options: HttpOptions = {
      ...config,
      respond: (request) => this.#registry.respond(request),
      admit: (method, path) => this.#admit({ at: Date.now(), method, path }),
      report: (error) =>
        log('error', 'unexpected exception', { error: error instanceof Error ? error.stack : error, err: error }),
    };
    this.#server = createServer({ keepAliveTimeout: KEEP_ALIVE_MS }, (...pair) => void serveRequest(options, ...pair));
    this.#server.on('error', ({ message }) => {
      if (this.#server.listening) log('warn', 'connection not accepted', { reason: message });
    });
  }

  async #admit(call: RegistryCall): ReturnType<HttpOptions['admit']> {
    if (isSelected(LOOKUPS, call)) this.#notify({ kind: 'lookup', at: call.at });
    const { fault, isFirst } = takeFault(this.#faults, call) ?? {};
    if (fault === undefined) return null;
    if (isFirst === true) this.#notify({ kind: 'firedFirst', fault: fault.id, call });
    const isDropped = await setTimeout(fault.delayMs, false, { signal: this.#delays.signal }).catch(() => true);
    if (isDropped || fault.disconnects) return 'closed';
    return fault.status === null ? null : { status: fault.status };
  }

  disturb(faults: readonly RegistryDisturbance[]): void {
    this.#faults = faults;
  }

  dropDelayed(): void {
    this.#delays.abort();
    this.#delays = createDelays();
  }

  attachBroker(id: number, port: MessagePort): void {
    this.#brokers.attach(id, port);
  }

  open(timeoutMs: number): Promise<string | null> {
    return this.#registry.open(timeoutMs).then(() => null, messageOf);
  }

  describe(): Promise<Change[]> {
    return this.#registry.describe();
  }

  expectReset(baseline: readonly Change[]): void {
    this.#registry.expectReset(baseline);
  }

  async listen(): Promise<number | string> {
    try {
      this.#listening = await listen(this.#server, this.#config);
      return this.#listening.port;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code ?? String(error);
    }
  }

  get(url: string): ReturnType<RegistryControl['get']> {
    const json = this.#registry.respond({ method: 'GET', url, body: {} });
    return json.then((text) => JSON.parse(text) as Fields, messageOf);
  }

  async send(method: string, url: string, body: Fields = {}): ReturnType<RegistryControl['send']> {
    try {
      return { status: 200, body: JSON.parse((await this.#registry.respond({ method, url, body })) || 'null') };
    } catch (error) {
      if (error instanceof RegistryError)
        return {
          status: error.status,
          body: { code: error.code, message: error.message },
          unresolved: error.unresolved,
        };
      throw error;
    }
  }

  stop(): void {
    this.#delays.abort();
    void this.#listening?.close();
    this.#server.closeAllConnections();
    this.#brokers.close();
  }
}

function createDelays(): AbortController {
  const delays = new AbortController();
  setMaxListeners(0, delays.signal);
  return delays;
}

function messageOf(error: unknown): string {
  if (error instanceof RegistryError) return error.message;
  throw error;
}
