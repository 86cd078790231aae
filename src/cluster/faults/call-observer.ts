/** Reports the name and the latency of each of a user's calls that succeeds, with the delays of injected faults. */
import type { ClusterError } from '../../base/errors/errors.ts';
import { performance } from '../../base/time/real-time.ts';
import { nameOfCall, type CallInterceptor, type InterceptedCall } from '../../consensus/client/call-interceptor.ts';

export type OnCall = (name: string, latencyMs: number) => void;

export class CallObserver implements CallInterceptor {
  readonly #onCall: OnCall;
  readonly #getInjector: () => CallInterceptor | null;

  constructor(onCall: OnCall, getInjector: () => CallInterceptor | null) {
    this.#onCall = onCall;
    this.#getInjector = getInjector;
  }

  /** The caller gets a further promise, so that an error which it ignores stays an unhandled rejection. */
  async intercept(call: InterceptedCall): Promise<unknown> {
    const result = await (this.#getInjector()?.intercept(call) ?? call.send(call.options));
    this.#onCall(nameOfCall(call.options), performance.now() - call.options.calledAtMs);
    return result;
  }

  checkWatchStart(store: object, fromIndex: number | undefined): ClusterError | null {
    return this.#getInjector()?.checkWatchStart(store, fromIndex) ?? null;
  }

  checkWatchItem(store: object, lastIndex: number, index: number): ClusterError | null {
    return this.#getInjector()?.checkWatchItem(store, lastIndex, index) ?? null;
  }
}
