/** The instances of the user's service on one cluster: starts them, waits for the first to connect, and ends them. */
import type { ArrivedRequest } from '../broker/host-messages.js';
import type { Cluster } from '../cluster/cluster.js';
import { Date } from '../real-time.js';
import { sleep } from './sleep.js';
import { seconds } from './words.js';

export const SERVICE_LISTENER = 'CONCLAVE_SERVICE';
const POLL_INTERVAL_MS = 25;
/** A service is ready once it has sent no new kind of request for this time. Without a Fetch, one may still come. */
const SETTLING_MS = { fetching: 100, other: 1_000 };
/** Between SIGTERM and SIGKILL, when the service is no longer needed. */
const LAST_GRACE_MS = 2_000;

/** Whether a request is one of the service. */
export type Owns = (sender: Pick<ArrivedRequest, 'listener' | 'clientId'>) => boolean;

/** One run of the service's command, with all processes that it starts. */
export interface ServiceProcess {
  /** Resolves with words such as "exited with 1" once all are gone. */
  readonly ended: Promise<string>;
  /** The last line of its output that names an error, or else the last of all. */
  lastError(): string;
  signal(signal: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void;
  /** Sends SIGTERM at once, and SIGKILL after this time. */
  end(graceMs: number): void;
}

export interface Instance {
  /** 1, or 2 for one beside it. A successor has the same number. */
  readonly number: number;
  readonly process: ServiceProcess;
  readonly startedAt: number;
  /** `dismissed`: it is meant to end. `spare`: it may end, and needs no successor. */
  state: 'needed' | 'spare' | 'frozen' | 'dismissed';
}

export interface ServiceSetting {
  readonly cluster: Cluster;
  readonly launch: (number: number) => ServiceProcess;
  readonly owns: Owns;
  /** False: it shares the listener with the test. */
  readonly hasListener: boolean;
  readonly connectTimeoutMs: number;
  /** How to lead a client to the brokers. */
  readonly addressAdvice: string;
}

export class Service {
  /** In the order of their start, also those that have ended. */
  readonly instances: Instance[] = [];
  /** Is called if an instance ends by itself. */
  onExit: (instance: Instance, how: string, isNeeded: boolean) => void = (_, how) =>
    this.#fail(
      this.connectMs === null
        ? `the service ${how} before it had connected; it must stay in the foreground, and run until it is stopped`
        : `the service ${how} while the test ran; it must run until it is stopped`,
    );
  /** How long it took to be ready. Null: it is not yet. */
  connectMs: number | null = null;
  readonly #setting: ServiceSetting;
  readonly #failure = new AbortController();
  readonly #stopped = new AbortController();
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(setting: ServiceSetting) {
    this.#setting = setting;
  }

  get owns(): Owns {
    return this.#setting.owns;
  }

  /** Is aborted if the test cannot go on. Its reason is a sentence. */
  get failure(): AbortSignal {
    return this.#failure.signal;
  }

  /** Throws if it has failed. */
  check(errorOf: (problem: string) => Error): void {
    if (this.failure.aborted) throw errorOf(String(this.failure.reason));
  }

  /** Starts the first instance. Resolves with whether it has become ready. */
  async begin(given?: AbortSignal): Promise<boolean> {
    const { connectTimeoutMs, addressAdvice } = this.#setting;
    const signal = AbortSignal.any([this.failure, this.#stopped.signal, ...(given === undefined ? [] : [given])]);
    const { startedAt } = this.start(1);
    this.connectMs = null;
    const isReady = await this.#untilReady(startedAt + connectTimeoutMs, signal).catch(() => false);
    const tookMs = Date.now() - startedAt;
    if (isReady) this.connectMs = tookMs;
    else this.#fail(`the service did not connect to the brokers within ${seconds(tookMs)}; ${addressAdvice}`);
    return isReady;
  }

  /** Returns the instance with this number, which it starts unless one runs. Throws after `stop()`. */
  start(number: number): Instance {
    this.#stopped.signal.throwIfAborted();
    const running = this.instances.find((each) => each.number === number && each.state !== 'dismissed');
    if (running !== undefined) return running;
    const instance: Instance = {
      number,
      startedAt: Date.now(),
      process: this.#setting.launch(number),
      state: 'needed',
    };
    this.instances.push(instance);
    void instance.process.ended.then((how) => {
      const { state } = instance;
      instance.state = 'dismissed';
      if (state !== 'dismissed') this.onExit(instance, how, state === 'needed');
    });
    return instance;
  }

  /** A reset takes the topics, offsets and members from under a running service. So it starts afresh after one. */
  around<Result>(reset: () => Promise<Result>): Promise<Result> {
    const done = this.#lastTurn.then(async () => {
      await this.#endAll();
      try {
        return await reset();
      } finally {
        if (!this.#stopped.signal.aborted) await this.begin();
      }
    });
    this.#lastTurn = done.catch(() => undefined);
    return done;
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#endAll();
  }

  async #endAll(): Promise<void> {
    for (const instance of this.instances) {
      if (instance.state === 'frozen') instance.process.signal('SIGKILL');
      instance.state = 'dismissed';
      instance.process.end(LAST_GRACE_MS);
    }
    await Promise.all(this.instances.map(({ process }) => process.ended));
  }

  #fail(problem: string): void {
    if (!this.#stopped.signal.aborted) this.#failure.abort(problem);
  }

  /** A consumer that begins at the end would miss what is written before it fetches. But one without a topic never fetches. */
  async #untilReady(deadline: number, signal: AbortSignal): Promise<boolean> {
    const { cluster, hasListener } = this.#setting;
    const store = cluster.store();
    const seen = new Set<string>();
    try {
      for (let activeAt = Date.now(), hasFetched = false; ;) {
        const [all, groups] = await Promise.all([cluster.clients(), store.groups.list()]);
        const clients = all.filter(
          (each) =>
            each.leftAt === null && each.lastRequest !== null && (!hasListener || each.listener === SERVICE_LISTENER),
        );
        const before = seen.size;
        for (const { clientId, lastRequest } of clients) seen.add(`${lastRequest?.api} ${clientId}`);
        hasFetched ||= clients.some(({ lastRequest }) => /^(Share)?Fetch$/.test(lastRequest?.api ?? ''));
        if (seen.size > before || groups.some(({ state }) => state !== 'Stable' && state !== 'Empty'))
          activeAt = Date.now();
        const readyAt = Math.min(deadline, activeAt + SETTLING_MS[hasFetched ? 'fetching' : 'other']);
        if (Date.now() >= (clients.length > 0 ? readyAt : deadline)) return clients.length > 0;
        await sleep(POLL_INTERVAL_MS, signal);
      }
    } finally {
      await store.close();
    }
  }
}
