/** Puts the version of a user's definition in force: at the start of a cluster, and for `upgrade()` on etcd. */
import { toClusterError } from '../errors/errors.js';
import type { Actor } from '../runtime/actor-system.js';
import type { CallOptions } from '../store/options.js';
import type { Proposer } from '../store/proposer.js';
import { MAX_DELAY_MS } from '../store/start-options.js';
import type { StartDeadline } from '../store/waiting.js';
import type { ClusterActors } from './hosts/cluster-actors.js';

type Store = Actor<ClusterActors['metadata-store']>;

/** A store runs `migrate` this often before the upgrade is logged. */
const TRIALS = 2;

/**
 * `store` must have applied every acknowledged write, since it tries the migration. `isShared`: other processes write
 * to the log too. Resolves with whether an entry was needed, once it is applied.
 */
export async function proposeUpgrade(
  store: Store,
  proposer: Proposer,
  isShared: boolean,
  options?: CallOptions,
): Promise<boolean> {
  const entry = await prepareEntry(store, isShared);
  if (entry !== null) await proposer.propose(entry, options);
  return entry !== null;
}

/** Like `proposeUpgrade`, in the start of a cluster. Each run of `migrate` gets the time of one step. */
export async function upgradeAtStart(store: Store, proposer: Proposer, deadline: StartDeadline): Promise<void> {
  deadline.advance('the state machine to switch its version', TRIALS);
  const entry = await prepareEntry(store, false);
  deadline.advance();
  if (entry !== null) await proposer.propose(entry, { timeoutMs: MAX_DELAY_MS });
  deadline.advance();
}

async function prepareEntry(store: Store, isShared: boolean): Promise<Uint8Array | null> {
  const prepared = await store.within(MAX_DELAY_MS).prepareUpgrade(isShared);
  if ('error' in prepared) throw toClusterError(prepared.error);
  return prepared.entry;
}
