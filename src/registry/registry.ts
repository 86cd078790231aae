/** The registry without its sockets: it responds to requests, and makes their changes one after the other. */
import { KafkaClient, KafkaError, MissingTopic, type Transport } from '../kafka/client/client.js';
import type { Outcome } from './call.js';
import { RegistryError } from './errors.js';
import { SCHEMAS_TOPIC, type Change } from './records.js';
import { decide, type RegistryRequest } from './routes.js';
import { RegistryState } from './state.js';
import { SchemasTopic } from './topic.js';

/** A request waits this long for what others have written to the topic. Then it gets what the registry knows. */
const REFRESH_MS = 250;
const RETRY_MS = 20;

export interface RegistryShell extends Pick<Transport, 'exchange'> {
  /** How long a change may take. */
  readonly timeoutMs: number;
  now(): number;
  sleep(ms: number): Promise<void>;
}

export class Registry {
  readonly #shell: RegistryShell;
  readonly #state = new RegistryState();
  readonly #topic = new SchemasTopic(this.#state);
  /** The last work on the topic. Never rejects. */
  #last: Promise<unknown> = Promise.resolve();
  /** A read of the topic that has not begun yet. All requests until then share it. */
  #refresh: Promise<unknown> | null = null;

  constructor(shell: RegistryShell) {
    this.#shell = shell;
  }

  /** Creates and reads the topic, at the start and after a reset. Rejects with a `RegistryError`. */
  async open(timeoutMs: number): Promise<void> {
    await this.#inTurn(timeoutMs, (client) => this.#topic.prepare(client));
    this.#topic.baseline = [];
  }

  expectReset(baseline: readonly Change[]): void {
    this.#topic.baseline = baseline;
  }

  async describe(): Promise<Change[]> {
    await this.#catchUp();
    return this.#state.describe();
  }

  /** Resolves with the JSON of the response. Rejects with a `RegistryError`. */
  async respond(request: RegistryRequest): Promise<string> {
    await this.#catchUp();
    const { revision } = this.#state;
    const first = decide(this.#state, request);
    if (first.changes.length === 0) return first.json;
    return this.#inTurn(this.#shell.timeoutMs, async (client) => {
      await this.#topic.prepare(client);
      const { json, changes }: Outcome = this.#state.revision === revision ? first : decide(this.#state, request);
      await this.#topic.write(client, changes);
      return json;
    });
  }

  #catchUp(): Promise<unknown> {
    this.#refresh ??= this.#inTurn(REFRESH_MS, (client) => {
      this.#refresh = null;
      return this.#topic.read(client);
    }).catch(() => undefined);
    return Promise.race([this.#refresh, this.#shell.sleep(REFRESH_MS)]);
  }

  /** The time includes the wait for earlier work. */
  #inTurn<Result>(timeoutMs: number, work: (client: KafkaClient) => Promise<Result>): Promise<Result> {
    const shell = this.#shell;
    const endsAt = shell.now() + timeoutMs;
    const client = new KafkaClient({
      exchange: (broker, request) => shell.exchange(broker, request),
      async pause(reason) {
        if (shell.now() < endsAt) return shell.sleep(RETRY_MS);
        throw new RegistryError('TIMEOUT', `The brokers did not store the change in time, but still may: ${reason}.`);
      },
    });
    const done = this.#last.then(() => work(client)).catch(explain);
    this.#last = done.catch(() => undefined);
    return done;
  }
}

function explain(error: unknown): never {
  if (error instanceof MissingTopic) {
    throw new RegistryError(
      'STORE_FAILED',
      `The topic ${SCHEMAS_TOPIC} was deleted meanwhile. Send the request again.`,
    );
  }
  if (!(error instanceof KafkaError)) throw error;
  const code = error.code === 'MESSAGE_TOO_LARGE' ? 'SCHEMA_TOO_LARGE' : 'STORE_FAILED';
  throw new RegistryError(code, `The brokers refuse to store it in the topic ${SCHEMAS_TOPIC}: ${error.message}.`);
}
