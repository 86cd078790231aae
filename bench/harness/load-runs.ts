/** Runs one load on one cluster: its set-up once, and its hooks around each closed loop. */
import { ClusterError, invalid } from '../../src/errors/errors.js';
import type { Cluster, MetadataStore } from '../../src/index.js';
import { runClosedLoop, type LoopResult } from '../load/closed-loop.js';
import type { Load, LoadContext } from './types.js';

/** How long the last operations of a run may take. A call of the cluster ends sooner, by its own deadline. */
const GRACE_MS = 120_000;

/** `around` wraps only the measured part. */
export type LoadRun = (
  clients: number,
  durationMs: number,
  around?: (loop: () => Promise<LoopResult>) => Promise<LoopResult>,
) => Promise<LoopResult>;

/** All loads on a cluster share one store, so their calls take effect in order. */
const stores = new WeakMap<Cluster, MetadataStore>();

export async function prepareLoad<State>(load: Load<State>, cluster: Cluster): Promise<LoadRun> {
  const context = createContext(cluster, (await load.setup?.(createContext(cluster, undefined))) as State);
  const options = { countsFailures: true, maxCalls: load.maxOperations ?? Number.POSITIVE_INFINITY };
  let sequence = 0;
  return async (clients, durationMs, around = (loop) => loop()) => {
    await load.beforeRun?.(context);
    const refusal = new AbortController();
    const call = (): PromiseLike<unknown> => {
      const result = load.operation(context, sequence++);
      if (typeof (result as Partial<PromiseLike<unknown>> | null)?.then === 'function') return result;
      // The loop would count operations that have only begun. This client stops, and the run is rejected.
      refusal.abort(invalid(`The operation of "${load.name}" must return the promise of its call.`));
      return new Promise(() => undefined);
    };
    const late = new ClusterError(
      'Timeout',
      `An operation of "${load.name}" has not ended ${GRACE_MS} ms after its run.`,
    );
    const timer = setTimeout(() => refusal.abort(late), durationMs + GRACE_MS);
    const refused = new Promise<never>(
      (_, reject) => (refusal.signal.onabort = () => reject(refusal.signal.reason as Error)),
    );
    const loop = (): Promise<LoopResult> => Promise.race([runClosedLoop(clients, durationMs, call, options), refused]);
    const result = await around(loop).finally(() => clearTimeout(timer));
    await load.afterRun?.(context);
    return result;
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
