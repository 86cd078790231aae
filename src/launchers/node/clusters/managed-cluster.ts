/** What a fixture needs from its cluster, whether that runs Kafka or a user's state machine. */
import { invalid } from '../../../base/errors/errors.ts';
import type { ConcurrentTests } from '../isolation/concurrent-tests.ts';
import type { Steps } from '../isolation/isolation.ts';

export interface ManagedCluster extends Steps {
  /** Creates an object through which tests use the cluster. */
  createHandle(): object;
  /** Present if the cluster warns of tests that share it. */
  readonly concurrentTests?: ConcurrentTests;
  announceTest?(test: object, name: string): Promise<void> | void;
  announceEnd?(test: object): Promise<void> | void;
  /** Resolves with an error that must fail the test although the test has not seen it. It never rejects. */
  takeFailure?(): Promise<Error | undefined>;
  /** The lines to show with a failed test. It never rejects, since that would hide the test's own error. */
  explain(name: string): Promise<string[]>;
  /** Later calls fail with `reason`. */
  stop(reason: Error): Promise<void>;
}

/** What a cluster needs from its fixture. */
export interface ClusterOwner {
  /** Performs a postponed emptying. Null if there is nothing to wait for. */
  readonly catchUp: () => Promise<void> | null;
  /** Call it whenever the user's code uses the cluster. */
  readonly noteUse: () => void;
  /** The limit for a wait that begins now, and has no timeout of its own. */
  readonly longestWaitMs: () => number;
  /** `keep` adds to the baseline whatever has changed since the start. */
  readonly noteStart: (keep: () => Promise<void>) => void;
  /** Throws the error with the stack of the call to `testCluster`. */
  readonly blame: (error: unknown) => never;
}

export function checkBetweenTests(betweenTests: string): void {
  if (!['clear', 'reset', 'keep'].includes(betweenTests)) throw invalid('betweenTests must be clear, reset or keep.');
}
