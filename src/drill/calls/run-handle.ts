/**
 * The cluster as one run of a drill sees it. Once the run has ended, no call settles any more: `Stopped` would crash a
 * worker that the run has left behind, or make it retry for ever.
 */
import { types } from 'node:util';
import type { Cluster } from '../../cluster/cluster.ts';

/** Takes the place of a watch that cannot begin any more. */
const ENDLESS_WATCH: AsyncIterableIterator<never> = {
  next: () => new Promise(() => undefined),
  [Symbol.asyncIterator]: () => ENDLESS_WATCH,
};

export function createRunHandle(cluster: Cluster, hasEnded: () => boolean): Cluster {
  function guard<Target extends object>(target: Target): Target {
    const methods = new WeakMap<object, unknown>();
    return new Proxy(target, {
      get(_, name) {
        const value: unknown = Reflect.get(target, name);
        if (name === 'groups' && typeof value === 'object' && value !== null) return guard(value);
        if (typeof value !== 'function' || name === 'constructor') return value;
        // A spy keeps its own properties behind a proxy.
        const apply = (method: () => unknown, _this: unknown, given: unknown[]): unknown =>
          call(() => Reflect.apply(method, target, given), name, target === cluster);
        if (!methods.has(value)) methods.set(value, new Proxy(value as () => unknown, { apply }));
        return methods.get(value);
      },
    });
  }

  function call(method: () => unknown, name: PropertyKey, isOfCluster: boolean): unknown {
    try {
      const result = method();
      if (types.isPromise(result)) return untilEnd(result);
      // What the cluster returns at once is a list of data, or a handle whose own methods make calls.
      const isHandle = isOfCluster && typeof result === 'object' && result !== null && !Array.isArray(result);
      return isHandle ? guard(result) : guardIfOpen(result);
    } catch (error) {
      if (hasEnded() && name === 'watch') return ENDLESS_WATCH;
      throw error;
    }
  }

  /** Watches, event streams and views make further calls. Everything else is data. */
  function guardIfOpen(value: unknown): unknown {
    const isOpen =
      typeof value === 'object' && value !== null && (Symbol.asyncIterator in value || Symbol.dispose in value);
    return isOpen ? guard(value) : value;
  }

  async function untilEnd(promise: Promise<unknown>): Promise<unknown> {
    try {
      return guardIfOpen(await promise);
    } finally {
      if (hasEnded()) await new Promise(() => undefined);
    }
  }

  return guard(cluster);
}
