/** The registry without its sockets: it responds to requests, and makes their changes one after the other. */
import { KafkaClient, KafkaError, MissingTopic, type Transport } from '../client/client.ts';
import type { Outcome, RegistryContext } from './call.ts';
import { RegistryError } from './errors.ts';
import { SCHEMAS_TOPIC, type Change } from './records.ts';
import { decide, type RegistryRequest } from './routes.ts';
import { RegistryState } from './state.ts';
import { SchemasTopic } from './topic.ts';

/**
 * How long a request waits for records that others have written to the topic. It is then served from the registry's
 * state, if that is complete.
 */
const REFRESH_MS = 250;
/**
 * The longer wait after a lookup has failed, since the missing item may be in the topic and the brokers may be slow.
 */
const SEARCH_MS = 5_000;
const RETRY_MS = 20;
const NOT_FOUND = 404;

export interface RegistryShell
  extends Pick<Transport, 'exchange'>, Pick<RegistryContext, 'isStrict' | 'report' | 'validateNewSchemas'> {
  /** How long a change may take. */
  readonly timeoutMs: number;
  now(): number;
  unixMs(): number;
  sleep(ms: number): Promise<void>;
  /** A request has changed the topic, or may have. */
  changed?(): void;
}

export class Registry {
  readonly #shell: RegistryShell;
  readonly #state = new RegistryState();
  readonly #topic = new SchemasTopic(this.#state);
  /** The most recently queued operation on the topic. Never rejects. */
  #last: Promise<unknown> = Promise.resolve();
  /** A read of the topic that has not begun yet. All requests until then share it. */
  #refresh: Promise<unknown> | null = null;
  /** False: the last request did not wait for the end of its read. */
  #isCurrent = true;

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
    return this.#whenWhole(REFRESH_MS, () => this.#state.describe());
  }

  /** Resolves with the JSON of the response. Rejects with a `RegistryError`. */
  async respond(request: RegistryRequest): Promise<string> {
    const { timeoutMs, isStrict, report, validateNewSchemas } = this.#shell;
    const consider = (): Outcome & { readonly revision: number } => {
      const around = {
        clusterId: this.#topic.clusterId,
        now: this.#shell.unixMs(),
        isStrict,
        report,
        validateNewSchemas,
      };
      return { ...decide({ state: this.#state, ...around }, request), revision: this.#state.revision };
    };
    const first = await this.#whenWhole(REFRESH_MS, consider).catch((error: unknown) => {
      if (!(error instanceof RegistryError) || error.status !== NOT_FOUND || this.#isCurrent) throw error;
      return this.#whenWhole(Math.min(timeoutMs, SEARCH_MS), consider);
    });
    if (first.changes.length === 0) return first.json;
    return this.#inTurn(timeoutMs, async (client) => {
      await this.#topic.prepare(client);
      const { json, changes } = this.#state.revision === first.revision ? first : consider();
      await this.#topic.write(client, changes).finally(() => this.#shell.changed?.());
      return json;
    });
  }

  /** Reads new records for up to `patienceMs`, and then for as long as a read in progress keeps advancing. */
  async #whenWhole<Result>(patienceMs: number, look: () => Result): Promise<Result> {
    const shell = this.#shell;
    let revision = -1;
    let endsAt = 0;
    for (let waitMs = patienceMs; ; waitMs = REFRESH_MS) {
      this.#refresh ??= this.#inTurn(REFRESH_MS, (client) => {
        this.#refresh = null;
        return this.#topic.read(client);
      }).catch(() => shell.sleep(RETRY_MS));
      this.#isCurrent = await Promise.race([this.#refresh.then(() => true), shell.sleep(waitMs).then(() => false)]);
      if (!this.#topic.isHalfRead) return look();
      if (revision !== this.#state.revision) {
        revision = this.#state.revision;
        endsAt = shell.now() + shell.timeoutMs;
      } else if (shell.now() > endsAt)
        throw new RegistryError('TIMEOUT', `The registry has not read all of the topic ${SCHEMAS_TOPIC} yet.`);
    }
  }

  /** Runs work after all earlier work. The timeout includes that wait. */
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
