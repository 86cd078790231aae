/** What stands between a user's calls and the router, while calls are disturbed or observed. */
import type { ClusterError } from '../../base/errors/errors.ts';
import type { CallArguments } from './options.ts';
import type { Writer } from './write.ts';

/** A user's call whose arguments were checked and copied, so that it can be sent at any later time. */
export interface InterceptedCall {
  readonly options: CallArguments;
  /** As the user has passed them, without the options. */
  readonly args: readonly unknown[];
  readonly kind: 'write' | 'read';
  /** Its writes take effect in the order of their calls. */
  readonly writer: Writer;
  readonly send: (options: CallArguments) => Promise<unknown>;
}

/** The arguments may follow a method's name, as in "getTopic(name)". */
export function nameOfCall({ method = '' }: CallArguments): string {
  return method.replace(/\(.*/s, '');
}

/** A user's call, or one run of a watched query, that has ended. */
export interface ObservedCall {
  readonly name: string;
  readonly isWatched: boolean;
  readonly hasFailed: boolean;
  readonly latencyMs: number;
}

export interface CallInterceptor {
  /** Only while calls are observed. */
  readonly onCall?: (call: ObservedCall) => void;
  /** Takes the place of `call.send(call.options)`. */
  intercept(call: InterceptedCall): Promise<unknown>;
  /** Called before a watch begins. Returns the error that ends it, if any. */
  checkWatchStart(store: object, fromIndex: number | undefined): ClusterError | null;
  /** Called before a watch delivers the item at `index`. Returns the error that takes its place, if any. */
  checkWatchItem(store: object, lastIndex: number, index: number): ClusterError | null;
}
