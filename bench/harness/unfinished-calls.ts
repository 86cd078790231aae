/**
 * Finds operations that resolve before their calls to the cluster have ended. The first operations of a load run one at
 * a time, while the methods of its cluster, stores, clients and topics are wrapped. The measured runs call the plain
 * methods.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isPromise } from 'node:util/types';
import { invalid } from '../../src/base/errors/errors.ts';
import { captureSite, firstUserFrame } from '../../src/base/errors/user-frames.ts';
import type { Cluster, MetadataStore } from '../../src/index.ts';
import type { ErrorCounter } from '../load/error-counts.ts';

type Method = (...args: unknown[]) => unknown;

const MAX_OPERATIONS = 200;
const MAX_MS = 250;
/** An operation that takes longer may be waiting for those of other clients, as in a batch. */
const ALONE_MS = 1_000;
/** A single operation may start background work, such as a lazy connection. */
const REFUSED_OPERATIONS = 2;
/** Not the faults and the waits, which an operation may leave running on purpose. */
const CLUSTER_CALLS: readonly (keyof Cluster & string)[] = [
  'propose',
  'query',
  'status',
  'metrics',
  'clients',
  'consumerGroups',
  'countMessages',
  'resetOffsets',
];

interface Check {
  readonly loadName: string;
  readonly maxCalls: number;
  readonly errors: ErrorCounter;
  readonly signal: AbortSignal;
}

interface Checked {
  /** The number of operations that have ended. */
  readonly ended: number;
  /** The operation that has not ended alone, if any. A client of the run must take it over. */
  readonly waiting: Promise<void>[];
}

export class UnfinishedCalls {
  readonly #restorers: (() => void)[] = [];
  /** The stacks of the pending calls of the operation that is being checked. */
  #pending: Set<Error> | null = null;

  /** Create it before `setup`, which may keep stores and clients. `shared`: the store of earlier loads. */
  constructor(cluster: Cluster, shared: MetadataStore | undefined) {
    this.#wrap(cluster, CLUSTER_CALLS, (result) => this.#noteCall(result));
    this.#wrap(cluster, ['client', 'topic'], (handle) => this.#watch(handle as object));
    this.#wrap(cluster, ['store'], (store) => this.#watchStore(store as MetadataStore));
    if (shared !== undefined) this.#watchStore(shared);
  }

  /** Throws `InvalidArgument` if the operations leave calls behind. */
  async check(operation: () => PromiseLike<unknown>, { loadName, maxCalls, errors, signal }: Check): Promise<Checked> {
    const endsAt = performance.now() + MAX_MS;
    const unfinished: Error[] = [];
    let made = 0;
    for (; made < Math.min(maxCalls, MAX_OPERATIONS) && !signal.aborted; made += 1) {
      if (unfinished.length === 0 && performance.now() > endsAt) break;
      const pending = (this.#pending = new Set());
      const waiting = checkedOperation(operation);
      const ending = waiting.then(
        () => unfinished.push(...[...pending].slice(0, 1)),
        (error: unknown) => this.#pending === pending && errors.add(error),
      );
      if ((await Promise.race([ending, sleep(ALONE_MS, 'late', { ref: false })])) === 'late')
        return { ended: made, waiting: [waiting] };
      if (unfinished.length >= REFUSED_OPERATIONS) throw refusal(loadName, firstUserFrame(unfinished.at(-1)));
    }
    return { ended: made, waiting: [] };
  }

  /** Puts the plain methods back. */
  end(): void {
    this.#pending = null;
    for (const restore of this.#restorers.splice(0)) restore();
  }

  #watchStore(store: MetadataStore): void {
    this.#watch(store);
    this.#watch(store.groups);
  }

  #watch(handle: object): void {
    const prototype = Object.getPrototypeOf(handle) as object;
    const names = Object.getOwnPropertyNames(prototype === Object.prototype ? handle : prototype);
    const methods = names.filter((name) => name !== 'constructor' && typeof Reflect.get(handle, name) === 'function');
    this.#wrap(handle, methods, (result) => this.#noteCall(result));
  }

  #wrap(handle: object, names: readonly string[], onResult: (result: unknown) => void): void {
    const methods = handle as Record<string, Method>;
    for (const name of names) {
      const plain = Reflect.get(handle, name) as Method;
      const wrapped: Method = (...args) => {
        const result = plain.apply(handle, args);
        // A load may have kept the wrapped method itself.
        if (this.#restorers.length > 0) onResult(result);
        return result;
      };
      methods[name] = wrapped;
      this.#restorers.push(() => {
        if (methods[name] === wrapped) methods[name] = plain;
      });
    }
  }

  /** V8's stacks include the functions that await the caller, which tells an operation's call from background work. */
  #noteCall(result: unknown): void {
    const pending = this.#pending;
    if (pending === null || !isPromise(result)) return;
    const site = captureSite();
    if (site.stack?.includes(checkedOperation.name) !== true) return;
    pending.add(site);
    const remove = (): boolean => pending.delete(site);
    result.then(remove, remove);
  }
}

async function checkedOperation(operation: () => PromiseLike<unknown>): Promise<void> {
  await operation();
}

function refusal(loadName: string, frame: string | undefined): Error {
  return invalid(
    `The operation of "${loadName}" resolves before its call${frame === undefined ? '' : ` at ${frame}`} has ended, ` +
      'so the benchmark would count calls that have only begun. Await or return every call in operation(). To ' +
      'leave calls running on purpose, begin them in setup(), in beforeRun() or in a callback of setImmediate().',
  );
}
