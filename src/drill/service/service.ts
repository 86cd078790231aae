/** The instances of the user's service on one cluster: starts them, waits until the first is ready, and ends them. */
import type { ArrivedRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { Date } from '../../base/time/real-time.ts';
import { sleep } from '../../base/time/sleep.ts';
import { seconds } from '../words.ts';

export const SERVICE_LISTENER = 'CONCLAVE_SERVICE';
const POLL_INTERVAL_MS = 25;
/**
 * A service is ready once it has sent no new kind of request for this time. The wait is longer if it has not fetched
 * yet, since it may be about to.
 */
const SETTLING_MS = { fetching: 100, other: 1_000 };
/** Time between SIGTERM and SIGKILL, when the service is no longer needed. */
const LAST_GRACE_MS = 2_000;
/** The port of an instance that has ended may stay open for a moment, as that of a container does. */
const CLOSING_MS = 2_000;
const ASKING_INTERVAL_MS = 100;

/** Whether a request comes from the service. */
export type Owns = (sender: Pick<ArrivedRequest, 'listener' | 'clientId'>) => boolean;

/** One run of the service's command, with all processes that it starts. */
export interface ServiceProcess {
  /** Resolves with a phrase such as "exited with 1" once all of its processes are gone. */
  readonly ended: Promise<string>;
  /** The last line of its output that names an error, or else the last of all. */
  lastError(): string;
  signal(signal: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void;
  /** Sends SIGTERM at once, and SIGKILL after this time. */
  end(graceMs: number): void;
}

export interface Instance {
  /** 1, or 2 for a second, concurrent instance. A successor has the same number. */
  readonly number: number;
  readonly process: ServiceProcess;
  readonly startedAt: number;
  /** `dismissed`: it is meant to end. `spare`: it may end, and needs no successor. */
  state: 'needed' | 'spare' | 'frozen' | 'dismissed';
}

/** A port or URL of the service. */
export interface ReadyCheck {
  readonly name: string;
  /**
   * Resolves with a phrase such as "it responded with 503", or with null if the service is ready. Rejects if aborted.
   */
  ask(signal: AbortSignal): Promise<string | null>;
}

/** Tracks whether the cluster has changed since the service last started. Its promises never reject. */
export interface Freshness {
  noteStart(): Promise<void>;
  noteReady(): Promise<void>;
  /** Whether a reset and another start would lead to the present state. */
  isUntouched(): Promise<boolean>;
}

export interface ServiceSetting {
  readonly cluster: Cluster;
  readonly launch: (number: number) => ServiceProcess;
  readonly owns: Owns;
  /** Whether the service has its own listener, instead of sharing the test's. */
  readonly hasListener: boolean;
  /** Null if the service counts as ready once it has connected. */
  readonly readyCheck: ReadyCheck | null;
  readonly freshness: Freshness;
  readonly connectTimeoutMs: number;
  /** Advice on how to point a client at the brokers. */
  readonly addressAdvice: string;
}

export class Service {
  /** In the order of their start, also those that have ended. */
  readonly instances: Instance[] = [];
  /** Is called if an instance ends by itself. */
  onExit: (instance: Instance, how: string, isNeeded: boolean) => void = (_, how) =>
    this.#fail(
      this.connectMs === null
        ? `The service ${how} before it ${this.#setting.readyCheck === null ? 'had connected' : 'was ready'}. It must stay in the foreground, and run until it is stopped.`
        : `The service ${how} while the test ran. It must run until it is stopped.`,
    );
  /** How long the service took to become ready. Null until then. */
  connectMs: number | null = null;
  readonly #setting: ServiceSetting;
  readonly #failure = new AbortController();
  readonly #stopped = new AbortController();
  /** The instance that the last `begin()` has started. */
  #begun: Instance | null = null;
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(setting: ServiceSetting) {
    this.#setting = setting;
  }

  get starts(): { at: number; number: number }[] {
    return this.instances.map(({ startedAt, number }) => ({ at: startedAt, number }));
  }

  get owns(): Owns {
    return this.#setting.owns;
  }

  /** Is aborted if the test cannot go on. Its reason is a sentence. */
  get failure(): AbortSignal {
    return this.#failure.signal;
  }

  /** Throws if the service has failed. */
  check(errorOf: (problem: string) => Error): void {
    if (this.failure.aborted) throw errorOf(String(this.failure.reason));
  }

  /** Starts the first instance. Resolves with whether it has become ready. */
  async begin(given?: AbortSignal): Promise<boolean> {
    const { connectTimeoutMs, freshness } = this.#setting;
    const signal = AbortSignal.any([this.failure, this.#stopped.signal, ...(given === undefined ? [] : [given])]);
    this.connectMs = null;
    await Promise.all([this.#checkAddressIsFree(signal).catch(() => undefined), freshness.noteStart()]);
    if (this.failure.aborted || this.#stopped.signal.aborted) return false;
    this.#begun = this.start(1);
    const { startedAt } = this.#begun;
    const deadline = startedAt + connectTimeoutMs;
    const refusal = await this.#untilAnswering(deadline, signal);
    const isReady = refusal === null && (await this.#untilSettled(deadline, signal).catch(() => false));
    const tookMs = Date.now() - startedAt;
    if (isReady) this.connectMs = tookMs;
    else this.#fail(this.#whyNotReady(tookMs, refusal));
    if (isReady) await freshness.noteReady();
    return isReady;
  }

  /** Whether the service has a readiness check, and passes it. */
  async answers(signal: AbortSignal): Promise<boolean> {
    return (await this.#setting.readyCheck?.ask(signal)) === null;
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

  /**
   * Restarts the service around a reset, which deletes its topics, offsets and members. If nothing has happened since
   * its start, both reset and restart are skipped, unless `addsParts` is set.
   */
  around(reset: () => Promise<void>, addsParts = false): Promise<void> {
    const done = this.#lastTurn.then(async () => {
      const isAlone = this.#begun?.state === 'needed' && this.instances.at(-1) === this.#begun;
      if (!addsParts && isAlone && (await this.#setting.freshness.isUntouched())) return;
      await this.#endAll();
      try {
        await reset();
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

  #whyNotReady(tookMs: number, refusal: string | null): string {
    const { readyCheck, addressAdvice } = this.#setting;
    const within = `within ${seconds(tookMs)}`;
    if (readyCheck === null)
      return `The service did not connect to the brokers ${within}; ${addressAdvice}. If it connects only on demand, name its own port with --ready.`;
    if (refusal === null) return `The service responded at ${readyCheck.name}, but had not settled ${within}.`;
    return `The service was not ready at ${readyCheck.name} ${within}: ${refusal}. Check --ready, or raise --timeout.`;
  }

  /** Fails if something already responds at the service's address, such as an instance that the user left running. */
  async #checkAddressIsFree(signal: AbortSignal): Promise<void> {
    const deadline = Date.now() + CLOSING_MS;
    while (this.instances.every(({ state }) => state === 'dismissed') && (await this.answers(signal))) {
      if (Date.now() >= deadline) {
        this.#fail(
          `Something responds at ${this.#setting.readyCheck?.name} before the service has started. Stop it, or give the service and --ready another port.`,
        );
        return;
      }
      await sleep(ASKING_INTERVAL_MS, signal);
    }
  }

  /** Polls the readiness check. Resolves with null once it passes, or with the last failure at the deadline. */
  async #untilAnswering(deadline: number, signal: AbortSignal): Promise<string | null> {
    const { readyCheck } = this.#setting;
    if (readyCheck === null) return null;
    let refusal = 'it did not respond';
    while (!signal.aborted && Date.now() < deadline) {
      const response = await readyCheck.ask(signal).catch(() => refusal);
      if (response === null) return null;
      refusal = response;
      await sleep(ASKING_INTERVAL_MS, signal).catch(() => undefined);
    }
    return refusal;
  }

  /**
   * Waits until the service fetches, since a consumer that starts at the log end would miss earlier writes. But a
   * consumer without a topic never fetches. A service that has passed its readiness check gets the same time to
   * connect, and need not do so.
   */
  async #untilSettled(deadline: number, signal: AbortSignal): Promise<boolean> {
    const { cluster, hasListener, readyCheck } = this.#setting;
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
        const isThere = clients.length > 0 || readyCheck !== null;
        if (Date.now() >= (isThere ? readyAt : deadline)) return isThere;
        await sleep(POLL_INTERVAL_MS, signal);
      }
    } finally {
      await store.close();
    }
  }
}
