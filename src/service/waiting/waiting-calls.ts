/**
 * Long polling: responds to a query once its result differs from the one that the caller has. A call runs an ordinary
 * query, then joins a watch, and at its deadline runs another ordinary query. Only those two have a timeout, and notice
 * what has changed with the time alone.
 */
import { ClusterError } from '../../base/errors/errors.js';
import { clearTimeout, performance, setTimeout } from '../../base/time/real-time.js';
import type { ServiceLimits } from '../limits.js';
import { Refusal, serviceStopping } from '../requests/error-response.js';
import { SharedQueries } from './shared-queries.js';
import { SharedWatch, type Waiter, type Watch } from './shared-watch.js';
import { withTag, type TaggedResult } from './tagged-result.js';
import type { WaitRequest } from './wait-request.js';

export interface WaitedQuery {
  /** Equal for calls with the same name and arguments. */
  readonly key: string;
  readonly run: () => Promise<unknown>;
  readonly watch: Watch;
}

export class WaitingCalls {
  readonly #maxCalls: number;
  readonly #stopping: AbortSignal;
  readonly #queries: SharedQueries<TaggedResult>;
  readonly #watches = new Map<string, SharedWatch>();
  /** For each waiting call, the function that ends it. */
  readonly #calls = new Set<(error: Error) => void>();

  constructor({ waitingCalls, sharedQueryMs }: ServiceLimits, stopping: AbortSignal) {
    this.#maxCalls = waitingCalls;
    this.#stopping = stopping;
    this.#queries = new SharedQueries(sharedQueryMs);
    stopping.addEventListener('abort', () => {
      for (const end of this.#calls) end(serviceStopping());
    });
  }

  async respond(query: WaitedQuery, { waitMs, after, options, signal }: WaitRequest): Promise<TaggedResult> {
    const read = (): Promise<TaggedResult> =>
      this.#queries.run(`${options.timeoutMs} ${query.key}`, async () => withTag(await query.run()));
    if (after === undefined) return await read();
    const deadline = performance.now() + waitMs;
    return await this.#admit(signal, async (ended) => {
      const first = await Promise.race([read(), ended]);
      const leftMs = deadline - performance.now();
      if (first.tag !== after || leftMs <= 0) return first;
      return (await this.#awaitChange(query, after, leftMs, ended)) ?? (await Promise.race([read(), ended]));
    });
  }

  /** `wait` gets a promise that rejects when the caller hangs up, or the service stops. */
  async #admit(signal: AbortSignal, wait: (ended: Promise<never>) => Promise<TaggedResult>): Promise<TaggedResult> {
    if (this.#stopping.aborted) throw serviceStopping();
    if (signal.aborted) throw hungUp();
    if (this.#calls.size >= this.#maxCalls) {
      const message = `${this.#maxCalls} calls are already waiting for a change. Retry later, or use another process.`;
      // Otherwise the refused callers would fill the connections that are left.
      throw new Refusal('Overloaded', message, { headers: { Connection: 'close' } });
    }
    let end!: (error: Error) => void;
    const ended = new Promise<never>((_, reject) => (end = reject));
    const onHangUp = (): void => end(hungUp());
    this.#calls.add(end);
    signal.addEventListener('abort', onHangUp);
    try {
      return await wait(ended);
    } finally {
      this.#calls.delete(end);
      signal.removeEventListener('abort', onHangUp);
    }
  }

  /** Resolves with null if nothing changes in time. */
  async #awaitChange(
    { key, watch }: WaitedQuery,
    after: string,
    waitMs: number,
    ended: Promise<never>,
  ): Promise<TaggedResult | null> {
    const shared = this.#watches.get(key) ?? new SharedWatch(watch, () => this.#watches.delete(key));
    this.#watches.set(key, shared);
    let waiter!: Waiter;
    let timer: NodeJS.Timeout | undefined;
    const changed = new Promise<TaggedResult | null>((resolve, reject) => {
      waiter = { after, resolve, reject };
      timer = setTimeout(() => resolve(null), waitMs);
    });
    shared.join(waiter);
    try {
      return await Promise.race([changed, ended]);
    } finally {
      clearTimeout(timer);
      shared.leave(waiter);
    }
  }
}

function hungUp(): ClusterError {
  return new ClusterError('Aborted', 'The caller has closed the connection.');
}
