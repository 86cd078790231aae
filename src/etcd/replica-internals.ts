/** What the service needs of a state machine on etcd, and its public interface does not offer. */
import type { CallOptions } from '../consensus/client/options.ts';

type OnWarnings = (warnings: readonly string[]) => void;

/** Both methods report the warnings of the trials of `migrate`, also if they then reject. */
export interface ReplicaInternals {
  upgrade(options: CallOptions, onWarnings: OnWarnings): Promise<unknown>;
  /** Runs only the trials. */
  tryUpgrade(onWarnings: OnWarnings): Promise<void>;
}

const known = new WeakMap<object, ReplicaInternals>();

export function setReplicaInternals(replica: object, internals: ReplicaInternals): void {
  known.set(replica, internals);
}

/** Undefined unless the replica comes from `connectStateMachine`. */
export function replicaInternalsOf(replica: object): ReplicaInternals | undefined {
  return known.get(replica);
}
