/** Puts the version of a user's definition in force: at the start of a cluster, and for `upgrade()` on etcd. */
import { toClusterError } from '../base/errors/errors.ts';
import type { Actor } from '../runtime/actor-system.ts';
import type { CallOptions } from '../consensus/client/options.ts';
import { uncounted } from '../consensus/client/uncounted.ts';
import type { Proposer } from '../consensus/client/proposer.ts';
import { MAX_DELAY_MS } from '../consensus/client/start-options.ts';
import { checkDeadline, type StartDeadline } from '../consensus/client/waiting.ts';
import type { Upgrade } from '../definitions/versions/versions.ts';
import type { ClusterActors } from './hosts/cluster-actors.ts';

type Store = Actor<ClusterActors['metadata-store']>;

/** Gets the warnings of the trials of `migrate`, even if they fail. */
export type OnTrialWarnings = (warnings: readonly string[]) => void;

/** A store runs `migrate` this often before the upgrade is logged. */
const TRIALS = 2;

/**
 * For a log to which other processes write too. `store` must have applied every acknowledged write, since it tries the
 * migration. Resolves with whether an entry was needed, once it is applied.
 */
export async function proposeUpgrade(
  store: Store,
  proposer: Proposer,
  options?: CallOptions,
  onWarnings?: OnTrialWarnings,
): Promise<boolean> {
  const entry = await prepareEntry(store, true, onWarnings);
  if (entry !== null) await proposer.propose(entry, uncounted(options));
  return entry !== null;
}

/**
 * Like `proposeUpgrade`, in the start of a cluster. Each run of `migrate` gets the time of one step. `backUp` runs
 * after the trials, if the entry raises the version of a stored state, and its time does not count.
 */
export async function upgradeAtStart(
  store: Store,
  proposer: Proposer,
  deadline: StartDeadline,
  backUp: ((version: number) => Promise<unknown>) | null,
): Promise<void> {
  deadline.advance('the state machine to switch its version', TRIALS);
  const entry = await prepareEntry(store, false);
  deadline.advance();
  if (entry === null) return;
  if (backUp !== null) {
    const { from, to } = await decodeUpgrade(entry);
    if (from !== null && from < to) await deadline.pauseDuring(backUp(to));
  }
  // An aborted backup must not be followed by the upgrade.
  checkDeadline(deadline);
  await proposer.propose(entry, uncounted({ timeoutMs: MAX_DELAY_MS }));
  deadline.advance();
}

async function decodeUpgrade(entry: Uint8Array): Promise<Upgrade> {
  // A static import would load the serializer of definitions with the public API.
  const { decodeRecord } = await import('../definitions/format.ts');
  return decodeRecord(entry).values[1] as Upgrade;
}

/** Runs the trials, and changes nothing. Null if no entry is needed. `isShared`: other processes write too. */
export async function prepareEntry(
  store: Store,
  isShared: boolean,
  onWarnings?: OnTrialWarnings,
): Promise<Uint8Array | null> {
  const prepared = await store.within(MAX_DELAY_MS).prepareUpgrade(isShared);
  onWarnings?.(prepared.warnings);
  if ('error' in prepared) throw toClusterError(prepared.error);
  return prepared.entry;
}
