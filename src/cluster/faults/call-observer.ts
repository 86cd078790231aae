/** Reports the name and the latency of each of a user's calls, with the delays of injected faults. */
import type { ClusterError } from '../../base/errors/errors.ts';
import { performance } from '../../base/time/real-time.ts';
import {
  nameOfCall,
  type CallInterceptor,
  type InterceptedCall,
  type ObservedCall,
} from '../../consensus/client/call-interceptor.ts';

export type OnCall = (call: ObservedCall) => void;

export class CallObserver implements CallInterceptor {
  readonly onCall: OnCall;
  readonly #getInjector: () => CallInterceptor | null;

  constructor(onCall: OnCall, getInjector: () => CallInterceptor | null) {
    this.onCall = onCall;
    this.#getInjector = getInjector;
  }

  /** The caller gets a further promise, so that an error which it ignores stays an unhandled rejection. */
  async intercept(call: InterceptedCall): Promise<unknown> {
    let hasFailed = true;
    try {
      const result = await (this.#getInjector()?.intercept(call) ?? call.send(call.options));
      hasFailed = hasThrown(call, result);
      return result;
    } finally {
      const latencyMs = performance.now() - call.options.calledAtMs;
      this.onCall({ name: nameOfCall(call.options), isWatched: false, hasFailed, latencyMs });
    }
  }

  checkWatchStart(store: object, fromIndex: number | undefined): ClusterError | null {
    return this.#getInjector()?.checkWatchStart(store, fromIndex) ?? null;
  }

  checkWatchItem(store: object, lastIndex: number, index: number): ClusterError | null {
    return this.#getInjector()?.checkWatchItem(store, lastIndex, index) ?? null;
  }
}

/** A definition responds with a string, unless its command or query has thrown. */
function hasThrown({ options, kind }: InterceptedCall, response: unknown): boolean {
  if (options.isWrapped !== true) return false;
  return typeof (kind === 'write' ? (response as { readonly result: unknown }).result : response) !== 'string';
}
