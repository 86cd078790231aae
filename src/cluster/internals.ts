/** What the service and test fixtures need of a running Raft cluster, and its public interface does not offer. */
import type { Router } from '../consensus/client/router.js';
import type { RaftCluster } from './cluster.js';

export interface ClusterInternals extends Pick<Router, 'advice'> {
  readonly preferredLeaders: readonly number[];
  /** Makes `ids` the members again. A removed node returns like a wiped one: with its id, as a new member. */
  restoreMembers(ids: readonly number[]): Promise<void>;
}

/** It lacks a user's own implementation of `Cluster`. */
export const clusterInternals = new WeakMap<RaftCluster, ClusterInternals>();
