/**
 * The thread of the schema registry: its HTTP server, and its ports to the brokers. `src/registry` contains the logic.
 */
import { createServer, type Server } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import type { MessagePort } from 'node:worker_threads';
import { listen, type Listening } from '../src/platform/listen.js';
import { RegistryError } from '../src/registry/errors.js';
import type { RegistryConfig, RegistryControl } from '../src/registry/host-messages.js';
import { serveRequest, type HttpOptions } from '../src/registry/http.js';
import type { Change, Members } from '../src/registry/records.js';
import { Registry } from '../src/registry/registry.js';
import { ExchangePorts } from '../src/runtime/exchange-ports.js';
import { serveActor, type ActorContext } from '../src/runtime/serve.js';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.js';

/** Longer than clients keep an idle connection, so that none sends a request into one that is closing. */
const KEEP_ALIVE_MS = 600_000;

export default function schemaRegistry(task: ActorTask): Promise<ActorOutcome> {
  return serveActor<RegistryConfig>(task, (context) => new RegistryActor(context));
}

class RegistryActor implements RegistryControl {
  readonly #config: RegistryConfig;
  readonly #brokers = new ExchangePorts();
  readonly #registry: Registry;
  readonly #server: Server;
  #listening: Listening | null = null;

  constructor(context: ActorContext<RegistryConfig>) {
    const { config, log } = context;
    this.#config = config;
    const findings = context.port('findings');
    this.#registry = new Registry({
      timeoutMs: config.timeoutMs,
      validateNewSchemas: config.validateNewSchemas,
      exchange: (broker, request) => this.#brokers.exchange(broker, request),
      report: config.strict ? null : (finding) => findings.postMessage(finding),
      changed: () => findings.postMessage('changed'),
      unixMs: () => Date.now(),
      now: () => performance.now(),
      sleep: (ms) => setTimeout(ms),
    });
    const options: HttpOptions = {
      ...config,
      respond: (request) => this.#registry.respond(request),
      report: (error) => log('error', 'unexpected exception', { error: error instanceof Error ? error.stack : error }),
    };
    this.#server = createServer({ keepAliveTimeout: KEEP_ALIVE_MS }, (...pair) => void serveRequest(options, ...pair));
    this.#server.on('error', ({ message }) => {
      if (this.#server.listening) log('warn', 'connection not accepted', { reason: message });
    });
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
    return json.then((text) => JSON.parse(text) as Members, messageOf);
  }

  async send(method: string, url: string, body: Members = {}): ReturnType<RegistryControl['send']> {
    try {
      return { status: 200, body: JSON.parse((await this.#registry.respond({ method, url, body })) || 'null') };
    } catch (error) {
      if (error instanceof RegistryError) return { status: error.status, body: { message: error.message } };
      throw error;
    }
  }

  stop(): void {
    void this.#listening?.close();
    this.#server.closeAllConnections();
    this.#brokers.close();
  }
}

function messageOf(error: unknown): string {
  if (error instanceof RegistryError) return error.message;
  throw error;
}
