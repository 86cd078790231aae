/** What the service, drills and test fixtures need of a running cluster, and its public interface does not offer. */
import type { ClusterError, ErrorCode } from '../base/errors/errors.js';
import type { AskRegistry } from '../kafka/registry/codec.js';
import type { SendToRegistry } from '../kafka/registry/host-messages.js';
import type { RaftCluster } from './cluster.js';
import type { Baseline } from './kafka/cluster.js';

export interface ClusterInternals {
  /** Sentences that are added to the errors of its calls, by their code. */
  readonly advice: Map<ErrorCode, (error: ClusterError) => string | undefined>;
  /** Reaches the schema registry without sockets, which a test's mock of HTTP would catch. */
  readonly registry: { readonly send: SendToRegistry; reach(): AskRegistry; lookupsSince(at: number): number[] };
  baseline(): Baseline | null;
  /** Makes `ids` the members again. A removed node returns like a wiped one: with its id, as a new member. */
  restoreMembers(ids: readonly number[]): Promise<void>;
}

const known = new WeakMap<RaftCluster, ClusterInternals>();

export function setInternals(cluster: RaftCluster, internals: ClusterInternals): void {
  known.set(cluster, internals);
}

/** Undefined for a user's own implementation of `Cluster`. */
export function internalsOf(cluster: RaftCluster): ClusterInternals | undefined {
  return known.get(cluster);
}
