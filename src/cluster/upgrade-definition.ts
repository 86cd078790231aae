/** Puts the version of a user's definition in force: at the start of a cluster, and for `upgrade()` on etcd. */
import { toClusterError } from '../errors/errors.js';
import type { Actor } from '../runtime/actor-system.js';
import type { CallOptions } from '../store/options.js';
import type { Proposer } from '../store/proposer.js';
import { MAX_DELAY_MS } from '../store/start-options.js';
import type { ClusterActors } from './hosts/cluster-actors.js';

/**
 * `store` must have applied every acknowledged write, since it tries the migration. `isShared`: other processes write
 * to the log too. Resolves with whether an entry was needed, once it is applied.
 */
export async function proposeUpgrade(
  store: Actor<ClusterActors['metadata-store']>,
  proposer: Proposer,
  isShared: boolean,
  options?: CallOptions,
): Promise<boolean> {
  const prepared = await store.within(MAX_DELAY_MS).prepareUpgrade(isShared);
  if ('error' in prepared) throw toClusterError(prepared.error);
  if (prepared.entry !== null) await proposer.propose(prepared.entry, options);
  return prepared.entry !== null;
}
