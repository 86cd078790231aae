/** The life cycle of one load on one cluster: its set-up, its hooks around each run, and its teardown. */
import { inspect } from 'node:util';
import { isPromise } from 'node:util/types';
import { ClusterError, invalid } from '../../src/base/errors/errors.ts';
import { warn } from '../../src/base/errors/warn.ts';
import type { Cluster, MetadataStore } from '../../src/index.ts';
import { runArrivals } from '../load/arrivals.ts';
import { realClock } from '../load/clock.ts';
import { readStateBytes } from '../load/growth.ts';
import { runClosedLoop, type LoopResult } from '../load/closed-loop.ts';
import type { ErrorCounter } from '../load/error-counts.ts';
import type { Timeline } from '../load/timeline.ts';
import { delayLinks, keepDelay } from './link-delays.ts';
import type { BenchmarkOptions, Load, LoadContext } from './types.ts';
import { UnfinishedCalls } from './unfinished-calls.ts';

/** The defaults of `timeoutMs`. A call of the cluster ends sooner than `operation` says, by its own deadline. */
const TIMEOUTS_MS = { setup: 600_000, beforeRun: 600_000, operation: 120_000, afterRun: 600_000, teardown: 30_000 };
/** After a run at a fixed rate, overdue operations may still begin for this long. */
const DRAIN_MS = 5_000;
/** The shortest warm-up that takes over an operation from the check, so that every client gets to make a call. */
const TAKE_OVER_MS = 250;

interface Run {
  readonly clients: number;
  readonly rate?: number;
  readonly linkDelayMs?: number;
  readonly durationMs: number;
  readonly isWarmUp?: boolean;
  readonly errors: ErrorCounter;
  readonly timeline?: Timeline;
  /** Wraps only the measured part. */
  readonly around?: ((loop: () => Promise<LoopResult>) => Promise<LoopResult>) | undefined;
}

export interface PreparedLoad {
  /** Set unless the load is repeatable. Its `setup` may then have prepared the data for only a few runs. */
  readonly maxOperations: number | undefined;
  /** Null if the load is repeatable, and so keeps its state small. */
  readonly readStateBytes: (() => Promise<number>) | null;
  run(run: Run): Promise<LoopResult>;
  teardown(): Promise<unknown>;
}

/** All loads on a cluster share one store, so their writes take effect in order. */
const stores = new WeakMap<Cluster, MetadataStore>();

export async function prepareLoad(
  load: Load,
  cluster: Cluster,
  options: BenchmarkOptions,
  clock = realClock,
): Promise<PreparedLoad> {
  const step = stepsOf(load, options);
  let linkDelayMs: number | undefined;
  // Before the set-up, which may keep the handle of a link.
  const stopKeepingDelay = options.linkDelayMs && keepDelay(cluster, () => linkDelayMs ?? 0, options.regions);
  // The check of the first operations takes real time.
  let unchecked = clock === realClock ? new UnfinishedCalls(cluster, stores.get(cluster)) : null;
  const context = createContext(cluster, await step('setup', () => load.setup?.(createContext(cluster, undefined))));
  const maxCalls = load.maxOperations ?? Number.POSITIVE_INFINITY;
  let sequence = 0;
  const setLinkDelay = async (delayMs: number | undefined): Promise<void> => {
    linkDelayMs = delayMs;
    if (delayMs !== undefined) await delayLinks(cluster, delayMs, options.regions);
  };
  const loop = async (run: Run, end: AbortController): Promise<LoopResult> => {
    const { clients, rate, durationMs, isWarmUp = false, errors, timeline } = run;
    const call = (): PromiseLike<unknown> => {
      const result = load.operation(context, sequence++);
      // The loop would count operations that have only begun.
      if (typeof (result as Partial<PromiseLike<unknown>> | null)?.then !== 'function')
        end.abort(invalid(`The operation of "${load.name}" must return the promise of its call.`));
      else if (sequence === 1 && isFulfilled(result))
        warn(`The first operation of "${load.name}" has waited for nothing. If it makes a call, await or return it.`);
      return result;
    };
    const limits = { maxCalls, errors, timeline, signal: end.signal, clock };
    // Without a warm-up, a load with `maxOperations` may have data only for the measured runs.
    const mayCheck = durationMs > 0 || load.maxOperations === undefined;
    const { ended, waiting } =
      mayCheck && unchecked
        ? await unchecked.check(call, { ...limits, loadName: load.name })
        : { ended: 0, waiting: [] };
    unchecked?.end();
    unchecked = null;
    limits.maxCalls -= ended;
    const lengthMs = Math.max(durationMs, waiting.length * TAKE_OVER_MS);
    const next = waiting.length === 0 ? call : (): PromiseLike<unknown> => waiting.pop() ?? call();
    return rate === undefined
      ? runClosedLoop(clients, lengthMs, next, limits)
      : runArrivals(clients, lengthMs, next, { ...limits, rate, drainMs: isWarmUp ? 0 : DRAIN_MS });
  };
  return {
    maxOperations: load.isRepeatable === true ? undefined : load.maxOperations,
    readStateBytes: load.isRepeatable === true ? null : () => readStateBytes(cluster).catch(() => Number.NaN),
    async run(run) {
      await clock.waitUntil(0); // lets a signal in between short runs
      if (run.linkDelayMs !== linkDelayMs) await setLinkDelay(run.linkDelayMs);
      await step('beforeRun', () => load.beforeRun?.(context));
      // A hook may have set another delay.
      if ('beforeRun' in load || 'afterRun' in load) await setLinkDelay(linkDelayMs);
      const plannedMs = run.durationMs + (run.rate === undefined ? 0 : DRAIN_MS);
      const measured = (): Promise<LoopResult> => step('operation', (end) => loop(run, end), plannedMs);
      const result = await (run.around?.(measured) ?? measured());
      await step('afterRun', () => load.afterRun?.(context));
      return result;
    },
    async teardown() {
      // The load is torn down even if its cluster has failed.
      if (linkDelayMs !== undefined) await setLinkDelay(0).catch(() => undefined);
      stopKeepingDelay?.();
      return step('teardown', () => load.teardown?.(context));
    },
  };
}

/** An async function that awaits nothing is fulfilled when it returns. Only `inspect` shows that without waiting. */
function isFulfilled(result: PromiseLike<unknown>): boolean {
  return isPromise(result) && !/<(pending|rejected)>/.test(inspect(result, { depth: 0, colors: false }));
}

type Step = <Result>(
  name: keyof typeof TIMEOUTS_MS,
  work: (end: AbortController) => Result | Promise<Result>,
  plannedMs?: number,
) => Promise<Result>;

/** A step runs the user's code, and stops waiting for it at a timeout or an abort. A teardown ignores the abort. */
function stepsOf(load: Load, options: BenchmarkOptions): Step {
  return async (name, work, plannedMs = 0) => {
    const signal = name === 'teardown' ? undefined : options.signal;
    signal?.throwIfAborted();
    const end = new AbortController();
    const ended = new Promise<never>((_, reject) => (end.signal.onabort = () => reject(end.signal.reason as Error)));
    const timeoutMs = options.timeoutMs ?? TIMEOUTS_MS[name];
    const message = `Timed out after ${timeoutMs} ms waiting for ${name}() of "${load.name}". If it needs longer, set --timeout-ms.`;
    const timer = setTimeout(() => end.abort(new ClusterError('Timeout', message)), plannedMs + timeoutMs);
    const abort = (): void => end.abort(signal?.reason);
    signal?.addEventListener('abort', abort);
    try {
      return await Promise.race([ended, work(end)]);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    }
  };
}

function createContext<State>(cluster: Cluster, state: State): LoadContext<State> {
  let store = stores.get(cluster);
  return {
    cluster,
    state,
    get store() {
      if (store === undefined) stores.set(cluster, (store = stores.get(cluster) ?? cluster.store()));
      return store;
    },
  };
}
