/**
 * Finds the failures of a state machine that its test has not seen. Like a handled rejection, one that has reached
 * the test in a status, an event, the report of `verify()` or the error of a call does not fail it.
 */
import { types } from 'node:util';
import { DIVERGENCE, type MachineFailure } from '../../../cluster/replicas/machine-failures.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import type {
  ClusterEvent,
  ClusterMetrics,
  ClusterStatus,
  NodeHandle,
  NodeStatus,
  VerifyReport,
} from '../../../index.ts';

export class UnseenFailures {
  readonly #list: () => readonly MachineFailure[];
  readonly #seenKeys = new Set<string>();

  constructor(list: () => readonly MachineFailure[]) {
    this.#list = list;
  }

  /** One of the unseen failures. All count as seen afterwards. */
  take(): MachineFailure | undefined {
    const unseen = this.#list().filter(({ key }) => !this.#seenKeys.has(key));
    this.#see(() => true);
    // A crash has a line of code, and may follow from a divergence, which has had its warning.
    return unseen.find(({ node }) => node !== null) ?? unseen[0];
  }

  /** Passes on what a method of the cluster or of a node has returned, and notes the failures that it shows. */
  observe(method: PropertyKey, result: unknown): unknown {
    if (types.isPromise(result)) return result.then((value) => this.observe(method, value), this.#seeError);
    switch (method) {
      case 'node':
      case 'addNode':
      case 'waitForLeader':
        return this.#observeNode(result as NodeHandle);
      case 'events':
        return this.#observeEvents(result as AsyncIterable<ClusterEvent>);
      case 'status':
        this.#seeStatus(result as ClusterStatus | NodeStatus);
        return result;
      case 'verify':
        if ((result as VerifyReport).equal === false) this.#seenKeys.add(DIVERGENCE.key);
        return result;
      case 'metrics':
        for (const { node, up } of (result as ClusterMetrics).nodes) if (!up) this.#seeCrash(node);
        return result;
      default:
        return result;
    }
  }

  #observeNode({ id, ...methods }: NodeHandle): object {
    const observed = Object.entries(methods).map(([name, method]) => {
      return [name, (...given: unknown[]) => this.observe(name, Reflect.apply(method, undefined, given))] as const;
    });
    return { id, ...Object.fromEntries(observed) };
  }

  async *#observeEvents(events: AsyncIterable<ClusterEvent>): AsyncGenerator<ClusterEvent> {
    for await (const event of events) {
      if (event.kind === 'node' && event['change'] === 'stopped') this.#seeCrash(event['node']);
      if (event.kind === 'node' && event['change'] === 'diverged') this.#seenKeys.add(DIVERGENCE.key);
      if (event.kind === 'health') this.#seeReasons(event['reasons'] as ClusterStatus['reasons']);
      yield event;
    }
  }

  #seeStatus(status: ClusterStatus | NodeStatus): void {
    if ('reasons' in status) this.#seeReasons(status.reasons);
    else if (status.role === 'stopped') this.#seeCrash(status.id);
  }

  #seeReasons(reasons: ClusterStatus['reasons']): void {
    for (const { reason, names } of reasons) {
      if (reason === 'divergedNodes') this.#see(({ node }) => node === null);
      if (reason === 'stoppedNodes') for (const name of names) this.#seeCrash(Number(name));
    }
  }

  readonly #seeError = (error: unknown): never => {
    if (!(error instanceof ClusterError)) throw error;
    this.#see(({ isCauseOf }) => isCauseOf(error));
    // A wait that has timed out lists the problems of the last status.
    const { reasons } = error.details;
    if (Array.isArray(reasons)) this.#seeReasons(reasons as ClusterStatus['reasons']);
    throw error;
  };

  #seeCrash(id: unknown): void {
    this.#see(({ node }) => node === id);
  }

  #see(isShown: (failure: MachineFailure) => boolean): void {
    for (const { key } of this.#list().filter(isShown)) this.#seenKeys.add(key);
  }
}
