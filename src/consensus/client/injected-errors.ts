/** What the router asks before it sends a user's call, once a test has disturbed calls. Types only. */
import type { ClusterError, ErrorValue } from '../../base/errors/errors.js';

export interface DisturbableCall {
  /** The method's name. Its arguments may follow, as in "getTopic(name)". */
  readonly method: string;
  readonly kind: 'write' | 'read';
  /** False for a local read, and for a write to a named node. Neither waits for a leader. */
  readonly needsLeader: boolean;
  readonly requestId: string | undefined;
}

export interface InjectedError {
  readonly error: ErrorValue;
  /** If set, the write is sent with this request id, and the error replaces its result. */
  readonly sendWithId?: string;
}

export interface ErrorInjector {
  /** Null: the call is not hit. */
  hitCall(call: DisturbableCall): InjectedError | null;
  /** Called before a watch delivers an item. `lastIndex`: that of the item before. */
  hitWatch(lastIndex: number): ClusterError | null;
}
