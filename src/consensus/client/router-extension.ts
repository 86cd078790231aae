/** What the client of one state machine adds to a router, and what the router offers it. Types only. */
import type { ClusterError } from '../../base/errors/errors.js';
import type { ListedResults, PackedResults, SubscriptionMessage } from '../ports/messages.js';
import type { AttachedNode } from './attached-node.js';
import type { AbortWatch } from './call.js';
import type { ResultCollector } from './reads.js';

export interface RouterExtension {
  isControllerRequest(request: unknown): boolean;
  /** Whether this read can make the controller write. */
  mayWrite(request: unknown): boolean;
  collectResult(): ResultCollector;
  unpack(results: PackedResults): ListedResults;
  received(message: SubscriptionMessage): void;
  /** The leader has changed, or a node has ended. */
  reroute(): void;
  /** Ends its calls whose deadline has passed, and returns the earliest deadline of the others. */
  endDue(now: number): number;
  /** A majority is lost for good. */
  failAll(error: ClusterError): void;
  stop(): void;
}

export interface ExtensionHost {
  readonly aborts: AbortWatch;
  readonly leader: () => AttachedNode | null;
  readonly links: () => Iterable<AttachedNode>;
  readonly checkNotLost: () => void;
  /** Resolves with the current index. No write is sent until it is known, so that later writes have a higher index. */
  readonly now: (signal: AbortSignal | undefined) => Promise<number>;
  /** Has `endDue` called at this time. */
  readonly watchDeadline: (deadline: number) => void;
}
